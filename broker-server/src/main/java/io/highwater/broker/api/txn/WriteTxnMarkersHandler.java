package io.highwater.broker.api.txn;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.coordinator.txn.MarkerTimeField;
import io.highwater.broker.coordinator.txn.MarkerWriter;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.jspecify.annotations.Nullable;

/**
 * Ends transactions in partitions led here: for their coordinator, or for an administrator who ends one that its
 * coordinator does not know. Waits for the replicas of all markers. A repeated marker is written once, and none after
 * the client has gone: a coordinator sends them again.
 */
final class WriteTxnMarkersHandler implements ApiHandler<WriteTxnMarkersRequestData> {
    private final MarkerWriter writer;

    WriteTxnMarkersHandler(MarkerWriter writer) {
        this.writer = writer;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, WriteTxnMarkersRequestData body) {
        List<TxnMarkerEntry> markers = new WriteTxnMarkersRequest.Builder(body)
                .build(request.version())
                .markers();
        AtomicBoolean isAbandoned = new AtomicBoolean();
        request.whenAbandoned().accept(() -> isAbandoned.set(true));
        Map<Ending, Set<TopicPartition>> named = new HashMap<>();
        List<Future<Map<TopicPartition, Errors>>> written = new ArrayList<>();
        for (int i = 0; i < markers.size(); i++) {
            TxnMarkerEntry marker = markers.get(i);
            long timeMs = MarkerTimeField.read(body.markers().get(i));
            Set<TopicPartition> earlier = named.computeIfAbsent(Ending.of(marker), first -> new HashSet<>());
            List<TopicPartition> partitions =
                    marker.partitions().stream().filter(earlier::add).toList();
            written.add(
                    isAbandoned.get()
                            ? refusal(partitions, Errors.REQUEST_TIMED_OUT)
                            : write(marker, partitions, timeMs));
        }
        return Future.all(written).map(all -> {
            Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
            for (int i = 0; i < written.size(); i++) {
                errors.computeIfAbsent(markers.get(i).producerId(), id -> new HashMap<>())
                        .putAll(written.get(i).result());
            }
            return new WriteTxnMarkersResponse(errors).data();
        });
    }

    private Future<Map<TopicPartition, Errors>> write(
            TxnMarkerEntry marker, List<TopicPartition> partitions, long timeMs) {
        if (marker.producerId() < 0 || marker.producerEpoch() < 0) {
            return refusal(partitions, Errors.INVALID_REQUEST);
        }
        return writer.write(
                new TxnMarkerEntry(
                        marker.producerId(),
                        marker.producerEpoch(),
                        marker.coordinatorEpoch(),
                        marker.transactionResult(),
                        partitions,
                        marker.transactionVersion()),
                timeMs);
    }

    private static Future<Map<TopicPartition, Errors>> refusal(List<TopicPartition> partitions, Errors error) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(partition, error));
        return Future.succeededFuture(errors);
    }

    /** Markers with equal values end the same transaction in the same way. */
    private record Ending(long producerId, short producerEpoch, int coordinatorEpoch, TransactionResult result) {
        static Ending of(TxnMarkerEntry marker) {
            return new Ending(
                    marker.producerId(), marker.producerEpoch(), marker.coordinatorEpoch(), marker.transactionResult());
        }
    }
}
