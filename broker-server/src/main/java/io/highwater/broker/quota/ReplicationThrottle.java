package io.highwater.broker.quota;

import io.highwater.broker.time.Clock;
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

    /** The parsed lists by their text. An entry goes when the metadata no longer hold that text. */
    private final Map<String, Set<Integer>> parsed = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * Creates a throttle.
     *
     * @param bytesPerSecond the current limit, or {@link #UNLIMITED}
     * @param listed returns the current list of {@code partition:broker} of a topic, or null
     * @param windows how many windows a rate is measured over
     * @param windowMs how long each is
     */
    public ReplicationThrottle(
            int nodeId,
            LongSupplier bytesPerSecond,
            Function<String, @Nullable String> listed,
            int windows,
            long windowMs,
            Clock clock) {
        this.nodeId = nodeId;
        this.bytesPerSecond = bytesPerSecond;
        this.listed = listed;
        this.rate = new WindowedRate(windows, windowMs, clock);
    }

    /** A throttle without a limit. */
    public static ReplicationThrottle none(Clock clock) {
        return new ReplicationThrottle(-1, () -> UNLIMITED, topic -> null, 1, 1_000, clock);
    }

    /** Whether the limit applies to this broker's replica of the partition. */
    public boolean appliesTo(TopicPartition partition) {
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
    public boolean isExceeded() {
        return rate.bytesPerSecond() > bytesPerSecond.getAsLong();
    }

    /** Counts bytes of replicas that the limit applies to. */
    public void record(long bytes) {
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
