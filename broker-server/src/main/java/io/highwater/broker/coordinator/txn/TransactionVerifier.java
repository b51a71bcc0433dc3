package io.highwater.broker.coordinator.txn;

import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Finds out whether partitions that this broker leads are in a transaction. */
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
