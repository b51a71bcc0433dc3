package io.highwater.broker.cluster.balance.plan;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Follows one running move from round to round: whether its copy grows, and how fast producers add to its log. */
final class MoveProgress {
    /** A copy that has not changed for so long does not advance. */
    static final long STILL_MS = 30_000;

    private static final long SAMPLE_MS = 1_000;

    private Map<Integer, Long> copiedBytes;
    private long advancedMs;
    private long sampledBytes;
    private long sampledMs;
    private long inflowPerSecond;

    MoveProgress(PartitionFacts partition, long nowMs) {
        copiedBytes = partition.copiedBytes();
        advancedMs = nowMs;
        sampledBytes = partition.bytes();
        sampledMs = nowMs;
    }

    void onRound(PartitionFacts partition, long nowMs) {
        if (!partition.copiedBytes().equals(copiedBytes)) {
            copiedBytes = partition.copiedBytes();
            advancedMs = nowMs;
        }
        if (nowMs - sampledMs >= SAMPLE_MS) {
            // A log that has shrunk hides its inflow, and a size of 0 may be unknown. Then the last rate stands.
            if (sampledBytes > 0 && partition.bytes() >= sampledBytes) {
                inflowPerSecond = (long) ((partition.bytes() - sampledBytes) * 1000.0 / (nowMs - sampledMs));
            }
            sampledBytes = partition.bytes();
            sampledMs = nowMs;
        }
    }

    long inflowPerSecond() {
        return inflowPerSecond;
    }

    /** Why the move does not advance, as a clause; null if it does. */
    @Nullable
    String whyStill(PartitionFacts partition, ClusterState cluster, long nowMs) {
        String reason = partition.whyNoMove(partition.target(), partition.adding());
        if (reason != null) {
            return reason;
        }
        for (int id : partition.adding()) {
            if (!cluster.broker(id).isUp()) {
                return cluster.broker(id).trouble();
            }
        }
        List<Integer> copying = Move.without(partition.adding(), partition.inSync());
        return nowMs - advancedMs < STILL_MS || copying.isEmpty()
                ? null
                : "broker " + copying.get(0) + " has copied nothing for over " + STILL_MS / 1000
                        + " s; read its log, and check the throttles";
    }
}
