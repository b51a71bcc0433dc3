package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.CoordinatedTransaction;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.GroupFacts;
import io.highwater.broker.inspection.GroupQuery;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.ReplicaAnswer;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.NodeFacts;
import io.highwater.broker.inspection.NodeQuery;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.broker.inspection.journal.IsrChange;
import io.highwater.broker.observe.history.BrokerHistory;
import io.highwater.broker.observe.history.HistoryQuery;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The JSON of {@code /api/local}, which nodes of different releases exchange. A request names the newest version that
 * its sender reads, and is valid in all older ones too. So a node need not know the release of another, which can change
 * between two requests. New members need no new version: readers ignore what they do not know. Pure.
 *
 * <p>All methods that read throw {@link IllegalArgumentException} for JSON of another shape.
 */
final class LocalFormat {
    static final int VERSION = 2;

    private LocalFormat() {}

    /** @param partitions the same partition, for {@link LocalFormatV1} */
    record Replica(String topic, int partition, List<Integer> partitions) {}

    record Request(
            int version,
            List<Replica> replicas,
            List<Position> positions,
            @Nullable EventFilter events,
            @Nullable IsrFilter isrChanges,
            boolean groups,
            boolean transactions,
            boolean acks,
            @Nullable GroupQuery groupFacts,
            @Nullable NodeQuery node) {}

    record Response(
            int version,
            int brokerId,
            String clusterId,
            List<ReplicaAnswer> replicas,
            List<Unread> unread,
            @Nullable EventPage events,
            List<IsrChange> isrChanges,
            List<CoordinatedGroup> groups,
            List<CoordinatedTransaction> transactions,
            List<TopicAcks> acks,
            @Nullable GroupFacts groupFacts,
            List<String> notLoaded,
            List<String> stalledDisks,
            @Nullable NodeFacts node) {}

    /** Releases up to 0.7 take it for a request that asks nothing. */
    record HistoryRequest(int version, HistoryQuery history) {}

    record HistoryResponse(
            int version,
            int brokerId,
            String clusterId,
            @Nullable BrokerHistory history) {}

    static Request request(InspectionRequest request) {
        List<Replica> replicas = request.replicas().stream()
                .map(name -> new Replica(name.topic(), name.partition(), List.of(name.partition())))
                .toList();
        return new Request(
                VERSION,
                replicas,
                request.positions(),
                request.events(),
                request.isrChanges(),
                request.groups(),
                request.transactions(),
                request.acks(),
                request.groupFacts(),
                request.node());
    }

    static Response response(int brokerId, String clusterId, InspectionResponse response) {
        return new Response(
                VERSION,
                brokerId,
                clusterId,
                response.replicas(),
                response.unread(),
                response.events(),
                response.isrChanges(),
                response.groups(),
                response.transactions(),
                response.acks(),
                response.groupFacts(),
                response.notLoaded(),
                response.stalledDisks(),
                response.node());
    }

    /** The version in which a request is answered. Releases 151b9bd and b8b1a7e4 name none. */
    static int versionOf(JsonObject request) {
        Object named = request.getValue("version");
        if (named == null) {
            return LocalFormatV1.isRequest(request) ? LocalFormatV1.VERSION : VERSION;
        }
        if (named instanceof Integer version && version >= LocalFormatV1.VERSION) {
            return Math.min(version, VERSION);
        }
        throw new IllegalArgumentException("version is a number from 1 on, not " + named);
    }

    /** Whether the answer to a request of any version waits for a coordinator. */
    static boolean asksCoordinators(JsonObject request) {
        return Stream.of("groups", "transactions", "groupFacts")
                .map(request::getValue)
                .anyMatch(value -> value != null && !value.equals(false));
    }

    /** Reads a response of any version. */
    static InspectionResponse read(JsonObject response, InspectionRequest request) {
        if (!(response.getValue("replicas") instanceof String replicas)) {
            return Json.read(response, InspectionResponse.class);
        }
        InspectionResponse rest = Json.read(
                new JsonObject(new HashMap<>(response.getMap())).putNull("replicas"), InspectionResponse.class);
        return new InspectionResponse(
                ReplicaReaderV1.read(replicas, request.replicas()),
                rest.unread(),
                rest.events(),
                rest.isrChanges(),
                rest.groups(),
                rest.transactions(),
                rest.acks(),
                null,
                List.of(),
                List.of(),
                null);
    }
}
