package io.highwater.coordination.txn;

import java.util.Collection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Decides which transactions of one shard a power loss may have cut.
 *
 * @param statePartition the shard's
 */
record PowerLossRules(PowerLosses losses, TopicPartition statePartition) {
    /** An error of TxnOffsetCommit that Java and librdkafka recover from. Being fenced is fatal there. */
    static final Errors OFFSETS_REFUSED = Errors.ILLEGAL_GENERATION;

    /**
     * What makes the client of an id that {@link #mayBeOutdated} abort, get a new producer id, and go on. After an error
     * of AddOffsetsToTxn, librdkafka would abort without any request, so its offsets are refused one step later.
     */
    static Errors answerToAdd(Collection<TopicPartition> partitions, short clientVersion) {
        if (clientVersion >= TransactionState.BUMPS_EPOCH) {
            return areOffsets(partitions) ? OFFSETS_REFUSED : Errors.PRODUCER_FENCED;
        }
        return areOffsets(partitions) ? Errors.NONE : Errors.INVALID_PRODUCER_ID_MAPPING;
    }

    static boolean areOffsets(Collection<TopicPartition> partitions) {
        return partitions.stream().allMatch(partition -> partition.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME));
    }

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
