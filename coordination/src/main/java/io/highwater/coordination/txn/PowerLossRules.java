package io.highwater.coordination.txn;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Decides which transactions of one shard a power loss may have cut.
 *
 * @param statePartition the shard's
 */
record PowerLossRules(PowerLosses losses, TopicPartition statePartition) {
    /** Whether the shard's log may ever have lost records. */
    boolean hasHappened() {
        return losses.lastMs(statePartition) > 0;
    }

    /**
     * Whether later records of an id may be lost. Its producer may then be in a transaction whose beginning is lost,
     * and no request shows that. So it commits nothing until it has aborted, or has started again.
     */
    boolean mayBeOutdated(@Nullable TransactionState state) {
        long lossMs = losses.lastMs(statePartition); // also for a new id, whose time must not precede a known loss
        return state != null && state.activeSinceMs() < lossMs;
    }

    /** Whether that producer's commit might lack partitions or records. */
    boolean refusesCommit(TransactionState state, Producer producer) {
        return mayBeOutdated(state)
                || (state.status() == TransactionStatus.ONGOING
                        && producer.equals(state.producer())
                        && state.partitions().stream()
                                .anyMatch(partition -> state.startedAtMs() < losses.lastMs(partition)));
    }
}
