package io.highwater.testkit;

import io.highwater.broker.inspection.ReplicaState;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * A condition for the state of a partition, with a description for error messages.
 *
 * <pre>{@code
 * cluster.await("orders", 0, PartitionCondition.inSyncReplicas(1, 2).and(PartitionCondition.highWatermark(12)));
 * cluster.await("orders", 0, PartitionCondition.of("broker 3 is behind", state -> state.logEndOffset(3) < state.logEndOffset(1)));
 * }</pre>
 */
public final class PartitionCondition {
    private final String description;
    private final Predicate<PartitionState> holds;

    private PartitionCondition(String description, Predicate<PartitionState> holds) {
        this.description = description;
        this.holds = holds;
    }

    /** A condition with its own description. */
    public static PartitionCondition of(String description, Predicate<PartitionState> holds) {
        return new PartitionCondition(description, holds);
    }

    /** The broker is the leader in the metadata, and knows it. */
    public static PartitionCondition leader(int brokerId) {
        return of("leader " + brokerId, state -> state.leader() == brokerId && leads(state));
    }

    /** There is a leader in the metadata, and the broker knows it. */
    public static PartitionCondition hasLeader() {
        return of("a leader", PartitionCondition::leads);
    }

    /** The leader epoch is this or a later one. */
    public static PartitionCondition leaderEpochFrom(int epoch) {
        return of("leader epoch " + epoch + " or later", state -> state.leaderEpoch() >= epoch);
    }

    /** The partition epoch is this or a later one. */
    public static PartitionCondition partitionEpochFrom(int epoch) {
        return of("partition epoch " + epoch + " or later", state -> state.partitionEpoch() >= epoch);
    }

    /** The in-sync replicas are exactly these. */
    public static PartitionCondition inSyncReplicas(Integer... brokerIds) {
        List<Integer> wanted = Arrays.stream(brokerIds).sorted().toList();
        return of("ISR " + wanted, state -> state.inSyncReplicas().equals(wanted));
    }

    /**
     * The in-sync replicas are exactly these, both in the metadata and at the leader. The leader uses them for all
     * later requests.
     */
    public static PartitionCondition inSyncReplicasAtLeader(Integer... brokerIds) {
        List<Integer> wanted = Arrays.stream(brokerIds).sorted().toList();
        return of("ISR " + wanted + " at the leader", state -> {
            ReplicaState leader = state.replica(state.leader());
            return leads(state)
                    && state.inSyncReplicas().equals(wanted)
                    && leader != null
                    && leader.inSyncReplicas().equals(wanted);
        });
    }

    /** The leader's high watermark is exactly this. */
    public static PartitionCondition highWatermark(long offset) {
        return of("HW " + offset, state -> state.highWatermark() == offset);
    }

    /** That replica's high watermark is exactly this. */
    public static PartitionCondition highWatermark(int brokerId, long offset) {
        return of("HW " + offset + " on broker " + brokerId, state -> state.highWatermark(brokerId) == offset);
    }

    /** The log end offset of one replica is exactly this (exclusive). */
    public static PartitionCondition logEndOffset(int brokerId, long offset) {
        return of("LEO " + offset + " on broker " + brokerId, state -> state.logEndOffset(brokerId) == offset);
    }

    /** All replicas are in sync, and their log end offset and high watermark are the leader's log end offset. */
    public static PartitionCondition fullyReplicated() {
        return of(
                "all replicas in sync with the same log end and high watermark",
                state -> leads(state)
                        && state.inSyncReplicas().size()
                                == state.assignedReplicas().size()
                        && state.assignedReplicas().stream()
                                .allMatch(id -> state.logEndOffset(id) == state.logEndOffset(state.leader())
                                        && state.highWatermark(id) == state.logEndOffset(state.leader())));
    }

    private static boolean leads(PartitionState state) {
        ReplicaState leader = state.replica(state.leader());
        return leader != null && leader.leads() && leader.leaderEpoch() == state.leaderEpoch();
    }

    /** Both conditions hold at the same time. */
    public PartitionCondition and(PartitionCondition other) {
        return of(this + " and " + other, state -> holds.test(state) && other.holds.test(state));
    }

    /** Whether the condition holds. */
    public boolean holds(PartitionState state) {
        return holds.test(state);
    }

    @Override
    public String toString() {
        return description;
    }
}
