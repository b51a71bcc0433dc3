package io.highwater.testkit;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One replica at one moment.
 *
 * @param brokerId its broker
 * @param leading whether it considers itself the leader
 * @param leaderEpoch the leader epoch that it is in, -1 before the first
 * @param logStartOffset first offset kept
 * @param logEndOffset next offset to be written (exclusive)
 * @param highWatermark all below it is committed as far as this replica knows (exclusive)
 * @param inSyncReplicas ascending; empty if it does not lead
 * @deprecated use {@link io.highwater.broker.inspection.ReplicaState}, which {@link PartitionState#replica} returns
 */
@Deprecated
public record ReplicaState(
        int brokerId,
        boolean leading,
        int leaderEpoch,
        long logStartOffset,
        long logEndOffset,
        long highWatermark,
        List<Integer> inSyncReplicas) {
    /** The replica of that broker; null if it does not run or has none. */
    public static @Nullable ReplicaState of(PartitionState partition, int brokerId) {
        var replica = partition.replica(brokerId);
        return replica == null
                ? null
                : new ReplicaState(
                        brokerId,
                        replica.leads(),
                        replica.leaderEpoch(),
                        replica.logStartOffset(),
                        replica.logEndOffset(),
                        replica.highWatermark(),
                        replica.inSyncReplicas());
    }

    @Override
    public String toString() {
        return "broker " + brokerId + (leading ? " leads" : " follows") + " in epoch " + leaderEpoch + ": log start "
                + logStartOffset + ", HW " + highWatermark + ", LEO " + logEndOffset;
    }
}
