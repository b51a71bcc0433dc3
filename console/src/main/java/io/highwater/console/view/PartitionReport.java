package io.highwater.console.view;

import io.highwater.broker.inspection.LeaderState.BlockingTransaction;
import io.highwater.broker.inspection.PartitionName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One partition with everything that is known of it. Its brokers are asked at the same time but answer one after the
 * other, so under load the offsets of two replicas need not be of the same instant. Offsets and epochs are -1 if they
 * are not known.
 *
 * @param topic its topic
 * @param partition its index
 * @param leader the leading broker, -1 if there is none
 * @param leaderEpoch number of that leader's term
 * @param partitionEpoch version of the agreed ISR
 * @param minInsyncReplicas fewer refuse acks=all
 * @param isr the agreed in-sync replicas, ascending
 * @param elr eligible leader replicas: out of the ISR, but known to have all committed records
 * @param lastKnownElr replicas that left the ELR by an unclean stop
 * @param assigned the brokers of its replicas, the preferred leader first
 * @param adding those of them that a move is adding
 * @param logStart first offset kept, the leader's
 * @param highWatermark all below it is committed (exclusive), the leader's
 * @param lastStableOffset no open transaction below it (exclusive), the leader's
 * @param logEnd next offset to be written (exclusive), the leader's
 * @param replicas in the order of the assignment
 * @param openTransaction holds back the last stable offset; null if no transaction is open
 * @param pendingAlterPartition what the leader asks of the controller; null if nothing
 * @param waitingProduces writes that have waited for the copies for longer than 100 ms, the lowest first
 * @param error why something is missing here; null if nothing is
 */
public record PartitionReport(
        String topic,
        int partition,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        int minInsyncReplicas,
        List<Integer> isr,
        List<Integer> elr,
        List<Integer> lastKnownElr,
        List<Integer> assigned,
        List<Integer> adding,
        long logStart,
        long highWatermark,
        long lastStableOffset,
        long logEnd,
        List<ReplicaStatus> replicas,
        @Nullable BlockingTransaction openTransaction,
        @Nullable PendingAlterPartition pendingAlterPartition,
        List<WaitingProduce> waitingProduces,
        @Nullable String error) {

    /**
     * A change of the ISR that is asked for and not answered.
     *
     * @param isr the wanted set, ascending
     * @param sinceMs for how long
     */
    public record PendingAlterPartition(List<Integer> isr, long sinceMs) {}

    /**
     * A write that waits.
     *
     * @param offset of its first record
     * @param nextOffset what the high watermark has to reach
     * @param ageMs since when
     * @param waitsFor the brokers that do not have it; empty if the ISR is too small
     * @param acks what it asked for, always -1
     */
    public record WaitingProduce(long offset, long nextOffset, long ageMs, List<Integer> waitsFor, int acks) {}

    /** Has only the reason why there is nothing to say. */
    static PartitionReport missing(PartitionName name, String error) {
        return new PartitionReport(
                name.topic(),
                name.partition(),
                -1,
                -1,
                -1,
                -1,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                -1,
                -1,
                -1,
                -1,
                List.of(),
                null,
                null,
                List.of(),
                error);
    }

    /** Whether anything but ages has changed; of a lag that grows, each second counts. */
    public boolean isNewsAfter(PartitionReport before) {
        return !ageless().equals(before.ageless());
    }

    private PartitionReport ageless() {
        PendingAlterPartition pending = pendingAlterPartition;
        BlockingTransaction open = openTransaction;
        return with(
                minInsyncReplicas,
                replicas.stream().map(ReplicaStatus::ageless).toList(),
                open == null
                        ? null
                        : new BlockingTransaction(open.producerId(), open.producerEpoch(), open.firstOffset(), 0),
                pending == null ? null : new PendingAlterPartition(pending.isr, 0));
    }

    PartitionReport with(
            int minimum,
            List<ReplicaStatus> statuses,
            @Nullable BlockingTransaction open,
            @Nullable PendingAlterPartition pending) {
        return new PartitionReport(
                topic,
                partition,
                leader,
                leaderEpoch,
                partitionEpoch,
                minimum,
                isr,
                elr,
                lastKnownElr,
                assigned,
                adding,
                logStart,
                highWatermark,
                lastStableOffset,
                logEnd,
                statuses,
                open,
                pending,
                waitingProduces,
                error);
    }
}
