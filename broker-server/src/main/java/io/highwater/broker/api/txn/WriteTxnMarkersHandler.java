package io.highwater.broker.api.txn;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.coordinator.txn.MarkerWriter;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.jspecify.annotations.Nullable;

/**
 * Ends transactions in partitions led here: for their coordinator, or for an administrator who ends one that its
 * coordinator does not know. Waits for the replicas of all markers.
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
        List<Future<Map<TopicPartition, Errors>>> written = new ArrayList<>();
        markers.forEach(marker -> written.add(
                isOfProducer(marker) ? writer.write(marker) : Future.succeededFuture(refusal(marker.partitions()))));
        return Future.all(written).map(all -> {
            Map<Long, Map<TopicPartition, Errors>> errors = new HashMap<>();
            for (int i = 0; i < written.size(); i++) {
                errors.computeIfAbsent(markers.get(i).producerId(), id -> new HashMap<>())
                        .putAll(written.get(i).result());
            }
            return new WriteTxnMarkersResponse(errors).data();
        });
    }

    /** Whether the marker names a producer that there can be. */
    private static boolean isOfProducer(TxnMarkerEntry marker) {
        return marker.producerId() >= 0 && marker.producerEpoch() >= 0;
    }

    private static Map<TopicPartition, Errors> refusal(List<TopicPartition> partitions) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        partitions.forEach(partition -> errors.put(partition, Errors.INVALID_REQUEST));
        return errors;
    }
}
