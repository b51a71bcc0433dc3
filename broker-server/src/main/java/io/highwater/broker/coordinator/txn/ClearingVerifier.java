package io.highwater.broker.coordinator.txn;

import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/**
 * Clears a partition for a verified transaction. Its coordinator has ended all earlier ones of that producer, so one that
 * is still open has lost its marker. It is ended first, because its records would otherwise join the new one.
 *
 * @param verifier asks the coordinator
 * @param markers is created later
 */
public record ClearingVerifier(TransactionVerifier verifier, Supplier<MarkerWriter> markers)
        implements TransactionVerifier {
    @Override
    public Future<Map<TopicPartition, Errors>> ask(
            String transactionalId,
            long producerId,
            short producerEpoch,
            List<TopicPartition> partitions,
            boolean adds) {
        return verifier.ask(transactionalId, producerId, producerEpoch, partitions, adds)
                .compose(verified -> clear(verified, producerId, producerEpoch));
    }

    private Future<Map<TopicPartition, Errors>> clear(
            Map<TopicPartition, Errors> verified, long producerId, short producerEpoch) {
        Map<TopicPartition, Errors> errors = new ConcurrentHashMap<>(verified);
        List<Future<?>> cleared = new ArrayList<>();
        verified.forEach((partition, error) -> {
            if (error == Errors.NONE) {
                cleared.add(markers.get()
                        .endOlder(partition, producerId, producerEpoch)
                        .map(failure -> errors.put(
                                partition, failure == Errors.NONE ? failure : Errors.COORDINATOR_NOT_AVAILABLE)));
            }
        });
        return Future.all(cleared).map(errors);
    }
}
