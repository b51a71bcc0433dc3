package io.highwater.broker.coordinator.txn;

import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.coordination.txn.TransactionMarkers;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.WriteTxnMarkersResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;

/** Takes the end of a transaction to the leaders of its partitions: one request to each other broker. Any thread. */
public final class MarkerRouter implements TransactionMarkers {
    private static final short VERSION = 2;

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final MarkerWriter here;
    private final PeerRequests brokers;

    /** @param here for partitions that this broker leads */
    public MarkerRouter(int nodeId, Supplier<ClusterImage> image, MarkerWriter here, PeerRequests brokers) {
        this.nodeId = nodeId;
        this.image = image;
        this.here = here;
        this.brokers = brokers;
    }

    @Override
    public CompletionStage<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker) {
        return write(marker, MarkerTimeField.NONE);
    }

    @Override
    public CompletionStage<Map<TopicPartition, Errors>> write(TxnMarkerEntry marker, long decidedAtMs) {
        Map<TopicPartition, Errors> errors = new HashMap<>();
        Map<Integer, List<TopicPartition>> byLeader = new HashMap<>();
        ClusterImage now = image.get();
        for (TopicPartition partition : marker.partitions()) {
            PartitionView view = now.partition(partition.topic(), partition.partition());
            if (view == null) {
                errors.put(partition, Errors.NONE); // deleted, and the records of the transaction with it
            } else if (view.leader() < 0) {
                errors.put(partition, Errors.NOT_LEADER_OR_FOLLOWER);
            } else {
                byLeader.computeIfAbsent(view.leader(), id -> new ArrayList<>()).add(partition);
            }
        }
        List<Future<Map<TopicPartition, Errors>>> written = new ArrayList<>();
        byLeader.forEach((leader, partitions) -> written.add(write(leader, only(marker, partitions), decidedAtMs)));
        return Future.join(written)
                .transform(done -> {
                    written.stream().filter(Future::succeeded).forEach(each -> errors.putAll(each.result()));
                    return Future.succeededFuture(errors);
                })
                .toCompletionStage();
    }

    private Future<Map<TopicPartition, Errors>> write(int leader, TxnMarkerEntry marker, long timeMs) {
        if (leader == nodeId) {
            return here.write(marker, timeMs);
        }
        WriteTxnMarkersRequest request = new WriteTxnMarkersRequest.Builder(List.of(marker)).build(VERSION);
        request.data().markers().get(0).unknownTaggedFields().add(MarkerTimeField.write(timeMs));
        return brokers.send(leader, PeerRequest.of(request.data(), WriteTxnMarkersResponseData.class))
                .map(response -> errorsOf(marker.producerId(), response));
    }

    /** The response may have the markers of other producers too. */
    private static Map<TopicPartition, Errors> errorsOf(long producerId, WriteTxnMarkersResponseData response) {
        WriteTxnMarkersResponseData own = new WriteTxnMarkersResponseData()
                .setMarkers(response.markers().stream()
                        .filter(marker -> marker.producerId() == producerId)
                        .toList());
        return new WriteTxnMarkersResponse(own).errorsByProducerId().getOrDefault(producerId, Map.of());
    }

    private static TxnMarkerEntry only(TxnMarkerEntry marker, List<TopicPartition> partitions) {
        return new TxnMarkerEntry(
                marker.producerId(),
                marker.producerEpoch(),
                marker.coordinatorEpoch(),
                marker.transactionResult(),
                partitions,
                marker.transactionVersion());
    }
}
