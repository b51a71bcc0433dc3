package io.highwater.broker.coordinator.txn;

import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds out whether partitions that this broker leads are in a transaction. As in Kafka, a coordinator that has just
 * been replaced can confirm one that has ended, for clients before KIP-890. {@link OrphanSweeper} then ends the late
 * record's transaction, unless the record has joined the producer's next one.
 */
@FunctionalInterface
public interface TransactionVerifier {
    /**
     * Asks the coordinator about partitions of one transaction. The future never fails.
     *
     * @param adds whether to add them to the transaction
     * @return the error of each partition; a partition without one was not decided. Clients get
     *     {@link TransactionLevel#errorOf} it
     */
    Future<Map<TopicPartition, Errors>> ask(
            String transactionalId,
            long producerId,
            short producerEpoch,
            List<TopicPartition> partitions,
            boolean adds);
}
