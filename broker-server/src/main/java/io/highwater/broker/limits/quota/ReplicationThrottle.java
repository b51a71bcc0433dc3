package io.highwater.broker.limits.quota;

import io.highwater.scheduling.Clock;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Limits the bytes per second for the replication of listed partitions. There is one for the leaders of this broker,
 * and one for its followers. The bytes are counted after they were sent, so one response can exceed the limit, and the
 * next ones wait longer. Any thread.
 */
public final class ReplicationThrottle {
    /** The rate that means none. */
    public static final long UNLIMITED = Long.MAX_VALUE;

    private static final String ALL = "*";

    private final int nodeId;
    private final LongSupplier bytesPerSecond;
    private final Function<String, @Nullable String> listed;
    private final WindowedRate rate;
    private final ThrottledCopies copies;
    private final WindowedRate copyRate;

    /** The parsed lists by their text. An entry goes when the metadata no longer hold that text. */
    private final Map<String, Set<Integer>> parsed = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Creates a throttle.
     *
     * @param bytesPerSecond the current limit, or {@link #UNLIMITED}
     * @param listed returns the current list of {@code partition:broker} of a topic, or null
     * @param copies those of the balancer, which have a limit of their own
     * @param windows how many windows a rate is measured over
     * @param windowMs how long each is
     */
    public ReplicationThrottle(
            int nodeId,
            LongSupplier bytesPerSecond,
            Function<String, @Nullable String> listed,
            ThrottledCopies copies,
            int windows,
            long windowMs,
            Clock clock) {
        this.nodeId = nodeId;
        this.bytesPerSecond = bytesPerSecond;
        this.listed = listed;
        this.rate = new WindowedRate(windows, windowMs, clock);
        this.copies = copies;
        this.copyRate = new WindowedRate(windows, windowMs, clock);
    }

    /** Whether a follower that is behind gets no records of the partition for now. */
    public boolean holdsBack(TopicPartition partition, int follower) {
        return (appliesTo(partition) && isExceeded())
                || (copies.includes(partition, follower) && copyRate.bytesPerSecond() > copies.bytesPerSecond());
    }

    /** The same for the follower on this broker. */
    public boolean holdsBack(TopicPartition partition) {
        return holdsBack(partition, nodeId);
    }

    /** Counts what a follower has got, towards the limits that apply to it. */
    public void record(TopicPartition partition, int follower, long bytes) {
        if (appliesTo(partition)) {
            record(bytes);
        }
        if (copies.includes(partition, follower)) {
            copyRate.record(bytes);
        }
    }

    /** The same for the follower on this broker. */
    public void record(TopicPartition partition, long bytes) {
        record(partition, nodeId, bytes);
    }

    /** Whether the limit applies to this broker's replica of the partition. */
    boolean appliesTo(TopicPartition partition) {
        if (bytesPerSecond.getAsLong() == UNLIMITED) {
            return false;
        }
        String text = listed.apply(partition.topic());
        if (text == null || text.isBlank()) {
            return false;
        }
        if (text.trim().equals(ALL)) {
            return true;
        }
        return parsed.computeIfAbsent(text, this::parse).contains(partition.partition());
    }

    /** Whether the limit is exceeded. */
    boolean isExceeded() {
        return rate.bytesPerSecond() > bytesPerSecond.getAsLong();
    }

    /** Counts bytes of replicas that the limit applies to. */
    void record(long bytes) {
        rate.record(bytes);
    }

    private Set<Integer> parse(String text) {
        Set<Integer> partitions = new HashSet<>();
        for (String entry : Arrays.asList(text.split(",", -1))) {
            String[] parts = entry.trim().split(":", -1);
            if (parts.length == 2 && parts[1].trim().equals(Integer.toString(nodeId))) {
                addIfNumber(partitions, parts[0].trim());
            }
        }
        return partitions;
    }

    /** The list may contain a number with too many digits: no partition has it. */
    private static void addIfNumber(Set<Integer> partitions, String text) {
        try {
            partitions.add(Integer.valueOf(text));
        } catch (NumberFormatException e) {
            // The rest of the list is valid.
        }
    }
}
