package io.highwater.broker.coordinator.txn;

import io.highwater.broker.metrics.TransactionMetrics;
import io.highwater.scheduling.Stopwatch;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Counts and times what another verifier is asked.
 *
 * @param verifier finds out
 * @param metrics gets the numbers
 */
public record MeasuredVerifier(TransactionVerifier verifier, TransactionMetrics metrics)
        implements TransactionVerifier {
    @Override
    public Future<Map<TopicPartition, Errors>> ask(
            String transactionalId,
            long producerId,
            short producerEpoch,
            List<TopicPartition> partitions,
            boolean adds) {
        Stopwatch verifying = new Stopwatch();
        return verifier.ask(transactionalId, producerId, producerEpoch, partitions, adds)
                .onSuccess(errors -> metrics.verified(verifying.elapsedNanos(), (int) partitions.stream()
                        .filter(partition -> errors.get(partition) != Errors.NONE)
                        .count()));
    }
}
