package io.highwater.broker.api;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.Rejection;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/**
 * Limits the topics that a request asks for by unknown or repeated ids. They have no name in the response, where Kafka's
 * library keys them by name and needs cubic time for equal keys.
 */
public final class UnknownTopicIds {
    /** With more, the connection is closed. The response's collection never grows, so it needs only quadratic time. */
    private static final int MAX_IN_METADATA = 10_000;

    /** Fewer, because the broker reads the controller's response with that library. */
    private static final int MAX_IN_DELETION = 2_000;

    private UnknownTopicIds() {}

    /** The rule for Metadata and DeleteTopics; it lets other requests pass. */
    public static <Q extends ApiMessage> AccessRule<Q> limit(Supplier<ClusterImage> image) {
        return (request, body) -> {
            List<Uuid> ids = idsIn(body);
            int max = body instanceof MetadataRequestData ? MAX_IN_METADATA : MAX_IN_DELETION;
            if (ids.size() <= max) {
                return null;
            }
            ClusterImage now = image.get();
            long unknown = ids.size()
                    - ids.stream()
                            .distinct()
                            .filter(id -> now.topic(id) != null)
                            .count();
            return unknown <= max
                    ? null
                    : new Rejection(
                            Errors.INVALID_REQUEST,
                            "it has " + unknown + " unknown or repeated topic ids, over " + max,
                            null,
                            null);
        };
    }

    private static List<Uuid> idsIn(ApiMessage body) {
        if (body instanceof MetadataRequestData metadata && metadata.topics() != null) {
            return metadata.topics().stream()
                    .filter(topic -> topic.name() == null || !ClusterImage.isByName(topic.topicId()))
                    .map(topic -> topic.topicId())
                    .toList();
        } else if (body instanceof DeleteTopicsRequestData delete) {
            return delete.topics().stream()
                    .filter(topic -> topic.name() == null)
                    .map(topic -> topic.topicId())
                    .toList();
        }
        return List.of();
    }
}
