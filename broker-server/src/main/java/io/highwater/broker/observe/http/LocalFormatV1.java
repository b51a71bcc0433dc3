package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.CoordinatedGroup;
import io.highwater.broker.inspection.EventFilter;
import io.highwater.broker.inspection.EventPage;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionRequest.Position;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.InspectionResponse.Unread;
import io.highwater.broker.inspection.IsrFilter;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.TopicAcks;
import io.highwater.broker.inspection.journal.IsrChange;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Version 1 of {@link LocalFormat}, which release 151b9bd uses. It has replicas as one text, and also carries high
 * watermarks and the commands of step mode. Pure.
 */
final class LocalFormatV1 {
    static final int VERSION = 1;

    private LocalFormatV1() {}

    /** The member {@code known} allows a response to leave out unchanged replicas; this node always sends all. */
    record Replicas(String topic, List<Integer> partitions) {}

    record Step(@Nullable String verb, int follower) {}

    /** Later versions have no {@code step}, so only a node that lacks them runs it. */
    record StepRequest(int version, Step step) {}

    record Watermark(String topic, int partition, long highWatermark) {}

    record Request(
            List<Replicas> replicas,
            List<PartitionName> watermarks,
            List<Position> positions,
            @Nullable EventFilter events,
            @Nullable IsrFilter isrChanges,
            boolean groups,
            boolean acks,
            @Nullable Step step) {
        /** All but the high watermarks and step mode. */
        InspectionRequest inspection() {
            List<PartitionName> names = replicas.stream()
                    .flatMap(each -> each.partitions.stream().map(index -> new PartitionName(each.topic, index)))
                    .limit(InspectionRequest.MOST_REPLICAS)
                    .toList();
            return new InspectionRequest(names, positions, events, isrChanges, groups, false, acks);
        }

        InspectionRequest highWatermarks() {
            return InspectionRequest.positions(
                    watermarks.stream().map(Position::atEnd).toList());
        }
    }

    record Response(
            int version,
            int brokerId,
            String clusterId,
            String replicas,
            List<Watermark> watermarks,
            List<Unread> unread,
            @Nullable EventPage events,
            List<IsrChange> isrChanges,
            List<CoordinatedGroup> groups,
            List<TopicAcks> acks,
            @Nullable Record step) {}

    /** Whether a request has a member that only this version has. A node of 151b9bd always sends all members. */
    static boolean isRequest(JsonObject request) {
        return request.containsKey("watermarks")
                || request.containsKey("step")
                || (request.getValue("replicas") instanceof JsonArray replicas
                        && replicas.stream()
                                .anyMatch(each -> each instanceof JsonObject topic && topic.containsKey("partitions")));
    }

    static Response response(
            int brokerId,
            String clusterId,
            InspectionResponse inspection,
            InspectionResponse highWatermarks,
            @Nullable Record step) {
        List<Watermark> watermarks = highWatermarks.unread().stream()
                .map(each -> new Watermark(each.topic(), each.partition(), each.highWatermark()))
                .toList();
        return new Response(
                VERSION,
                brokerId,
                clusterId,
                ReplicaWriterV1.write(inspection.replicas()),
                watermarks,
                inspection.unread(),
                inspection.events(),
                inspection.isrChanges(),
                inspection.groups(),
                inspection.acks(),
                step);
    }
}
