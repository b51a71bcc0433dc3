package io.highwater.broker.inspection.journal;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Which replicas were removed from the ISR, how often, for how long, and why. Covers all partitions of the cluster
 * since this process started. Any thread.
 */
public final class IsrHistory {
    /** The number of replicas to remember; the oldest are dropped first. */
    public static final int CAPACITY = 10_000;

    private final LongSupplier wallClockMs;
    private final Map<Replica, Removals> removals = new LinkedHashMap<>();

    /** @param wallClockMs milliseconds since 1970 */
    public IsrHistory(LongSupplier wallClockMs) {
        this.wallClockMs = wallClockMs;
    }

    private record Replica(TopicPartition partition, int broker) {}

    private static final class Removals {
        int timesRemoved;
        long totalMsOut;

        /** -1 while it is in the ISR. */
        long outSinceMs = -1;

        @Nullable
        String lastReason;

        boolean fromItsLeader;

        /** Why this broker, as the leader, has requested the removal; null after the removal. */
        @Nullable
        String requestedReason;
    }

    /** This broker is the leader and has asked the controller to remove {@code broker}. */
    public synchronized void onRemovalRequested(TopicPartition partition, int broker, String reason) {
        replicaRemovals(partition, broker).requestedReason = reason;
    }

    /** The controller has refused the removal. */
    public synchronized void onRefused(TopicPartition partition, int broker) {
        Removals replicaRemovals = removals.get(new Replica(partition, broker));
        if (replicaRemovals != null) {
            replicaRemovals.requestedReason = null;
        }
    }

    /**
     * The replica is no longer in the ISR.
     *
     * @param reason the reason derived from the metadata; a reason from the leader takes precedence
     */
    public synchronized void onRemoved(TopicPartition partition, int broker, String reason) {
        Removals replicaRemovals = replicaRemovals(partition, broker);
        if (replicaRemovals.outSinceMs >= 0) {
            return;
        }
        String requestedReason = replicaRemovals.requestedReason;
        replicaRemovals.requestedReason = null;
        replicaRemovals.fromItsLeader = requestedReason != null;
        replicaRemovals.lastReason = requestedReason == null ? reason : requestedReason;
        replicaRemovals.timesRemoved++;
        replicaRemovals.outSinceMs = wallClockMs.getAsLong();
    }

    /** The replica is in the ISR again. */
    public synchronized void onAdded(TopicPartition partition, int broker) {
        Removals replicaRemovals = removals.get(new Replica(partition, broker));
        if (replicaRemovals != null && replicaRemovals.outSinceMs >= 0) {
            replicaRemovals.totalMsOut += Math.max(0, wallClockMs.getAsLong() - replicaRemovals.outSinceMs);
            replicaRemovals.outSinceMs = -1;
        }
    }

    /** The topic was deleted. */
    public synchronized void forget(String topic) {
        removals.keySet().removeIf(replica -> replica.partition.topic().equals(topic));
    }

    /** All accepted replicas that were removed at least once, at most {@link #CAPACITY}. */
    public synchronized List<IsrChange> changes(Predicate<IsrChange> accepted) {
        List<IsrChange> changes = new ArrayList<>();
        removals.forEach((replica, replicaRemovals) -> {
            if (replicaRemovals.timesRemoved > 0) {
                IsrChange change = change(replica, replicaRemovals);
                if (accepted.test(change)) {
                    changes.add(change);
                }
            }
        });
        return changes;
    }

    /** The removals of one replica; null if it was never removed. */
    public synchronized @Nullable IsrChange change(TopicPartition partition, int broker) {
        Replica replica = new Replica(partition, broker);
        Removals replicaRemovals = removals.get(replica);
        return replicaRemovals == null || replicaRemovals.timesRemoved == 0 ? null : change(replica, replicaRemovals);
    }

    private IsrChange change(Replica replica, Removals replicaRemovals) {
        long outMs =
                replicaRemovals.outSinceMs < 0 ? 0 : Math.max(0, wallClockMs.getAsLong() - replicaRemovals.outSinceMs);
        return new IsrChange(
                replica.partition.topic(),
                replica.partition.partition(),
                replica.broker,
                replicaRemovals.timesRemoved,
                replicaRemovals.totalMsOut + outMs,
                replicaRemovals.outSinceMs < 0 ? null : replicaRemovals.outSinceMs,
                replicaRemovals.lastReason,
                replicaRemovals.fromItsLeader);
    }

    private Removals replicaRemovals(TopicPartition partition, int broker) {
        Removals replicaRemovals = removals.computeIfAbsent(new Replica(partition, broker), key -> new Removals());
        if (removals.size() > CAPACITY) {
            var oldest = removals.keySet().iterator();
            oldest.next();
            oldest.remove();
        }
        return replicaRemovals;
    }
}
