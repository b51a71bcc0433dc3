package io.highwater.broker.coordinator.txn;

import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * What a client knows of transactions, by the version of a request that writes in one. That decides what the
 * {@link TransactionVerifier} is asked, and which error the client gets for its answer.
 */
public enum TransactionLevel {
    /** The client adds its partitions to the transaction, and does not know TRANSACTION_ABORTABLE. */
    BASIC,

    /** The client adds its partitions to the transaction. */
    KNOWS_ABORTABLE,

    /** The first write to a partition adds it to the transaction. */
    ADDS_BY_WRITING;

    /** Of a Produce request. */
    public static TransactionLevel ofProduce(int version) {
        return version >= 12 ? ADDS_BY_WRITING : version == 11 ? KNOWS_ABORTABLE : BASIC;
    }

    /** Of a TxnOffsetCommit request. */
    public static TransactionLevel ofOffsetCommit(int version) {
        return version >= 5 ? ADDS_BY_WRITING : version == 4 ? KNOWS_ABORTABLE : BASIC;
    }

    /** Whether the coordinator is asked to add the partition, and not only whether it has been added. */
    public boolean adds() {
        return this == ADDS_BY_WRITING;
    }

    /** The error for the client, from the answer of {@link TransactionVerifier#ask}. */
    public Errors errorOf(TopicPartition partition, Map<TopicPartition, Errors> answer) {
        Errors error = answer.getOrDefault(partition, Errors.NETWORK_EXCEPTION);
        return switch (error) {
            case PRODUCER_FENCED -> Errors.INVALID_PRODUCER_EPOCH;
            case TRANSACTION_ABORTABLE -> this == BASIC ? Errors.INVALID_TXN_STATE : error;
            case CLUSTER_AUTHORIZATION_FAILED -> Errors.INVALID_TXN_STATE; // this broker was refused, not the client
            default -> error;
        };
    }
}
