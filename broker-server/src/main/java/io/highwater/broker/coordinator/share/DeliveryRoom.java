package io.highwater.broker.coordinator.share;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.time.Clock;
import io.highwater.coordination.share.SharePartitionId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits the heap for the states of single records in all share partitions that this broker leads. A client gets at most
 * as much as it leaves free. Amounts are those of {@link InFlightRecords#weight}. Any thread.
 */
public final class DeliveryRoom {
    private static final Logger LOG = LoggerFactory.getLogger(DeliveryRoom.class);
    private static final int PART_OF_HEAP = 16;

    /** A range, with its copies on the way to the coordinator. */
    private static final int BYTES_PER_RECORD = 200;

    private static final long LOG_INTERVAL_MS = 60_000;

    private final long max;
    private final Clock clock;
    private final Map<Object, Long> byClient = new HashMap<>();

    /** Those whose coordinator had no room. With few records at a time, their state stays so small that it is stored. */
    private final Cache<SharePartitionId, Boolean> refused = Caffeine.newBuilder()
            .maximumSize(10_000)
            .expireAfterWrite(Duration.ofMinutes(1))
            .executor(Runnable::run)
            .build();

    private long used;
    private long nextLogMs = Long.MIN_VALUE;

    public DeliveryRoom(long heapBytes, Clock clock) {
        this.max = heapBytes / PART_OF_HEAP / BYTES_PER_RECORD;
        this.clock = clock;
    }

    /** How much more a client may have; 0 if it has too much. */
    synchronized long leftFor(Object client) {
        return Math.max(0, (max - used - byClient.getOrDefault(client, 0L)) / 2);
    }

    /** @param change negative if it gives room back */
    synchronized void add(Object client, long change) {
        long before = byClient.getOrDefault(client, 0L);
        long after = before + change;
        // Records that need no room can take a client beyond its half. That must not leave others without any.
        used += Math.min(after, max / 2) - Math.min(before, max / 2);
        byClient.compute(client, (same, had) -> after == 0 ? null : after);
    }

    void onRefusedByCoordinator(SharePartitionId id) {
        refused.put(id, true);
    }

    boolean wasRefusedLately(SharePartitionId id) {
        return refused.getIfPresent(id) != null;
    }

    /** A sentence for the log and for clients. */
    String limit() {
        return "A sixteenth of the broker's heap has room for " + max + " records in flight in share groups, and one"
                + " user and address gets at most as much as it leaves free.";
    }

    /** Logs at most once a minute. */
    void onUsedUp(String group) {
        if (isLogDue()) {
            LOG.warn("Share group {} gets few records until some are acknowledged. {}", group, limit());
        }
    }

    private synchronized boolean isLogDue() {
        long nowMs = clock.monotonicMs();
        if (nowMs < nextLogMs) {
            return false;
        }
        nextLogMs = nowMs + LOG_INTERVAL_MS;
        return true;
    }
}
