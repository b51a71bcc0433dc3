package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.StreamsHeartbeat;
import io.highwater.coordination.group.TopologyLimits;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse.Status;
import org.jspecify.annotations.Nullable;

/**
 * Heartbeats of Kafka Streams with {@code group.protocol=streams} (KIP-1071). A member joins with its topology, all of
 * whose topics it must be allowed to describe. Waits until changes are committed. v1: a status for missing client tags.
 */
final class StreamsGroupHeartbeatHandler implements ApiHandler<StreamsGroupHeartbeatRequestData> {
    private final GroupCoordination groups;
    private final StreamsTopics topics;
    private final GroupAdmission admission;
    private final HeartbeatPace pace;

    StreamsGroupHeartbeatHandler(
            GroupCoordination groups, StreamsTopics topics, GroupAdmission admission, HeartbeatPace pace) {
        this.groups = groups;
        this.topics = topics;
        this.admission = admission;
        this.pace = pace;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, StreamsGroupHeartbeatRequestData body) {
        List<String> names = topicsOf(body);
        List<String> unusable = names.stream()
                .filter(name -> Topic.isInternal(name) || !Topic.isValid(name))
                .toList();
        if (!unusable.isEmpty()) {
            return refuse(
                    Errors.STREAMS_INVALID_TOPOLOGY,
                    "The topology has invalid topic names, or Kafka's internal topics: "
                            + StreamsTopics.listed(unusable));
        }
        if (!names.stream().allMatch(name -> request.allows(Access.toTopic(AclOperation.DESCRIBE, name)))) {
            return refuse(
                    Errors.TOPIC_AUTHORIZATION_FAILED, "The topology has topics that the client may not describe.");
        }
        String flaw = body.topology() == null ? null : TopologyLimits.flaw(body.topology(), admission.partitions());
        if (flaw != null) {
            return refuse(Errors.STREAMS_INVALID_TOPOLOGY, flaw);
        }
        return admission.admit(
                request,
                body,
                () -> GroupApi.answer(groups.streamsGroupHeartbeat(GroupApi.caller(request), body)
                        .thenApply(heartbeat -> paced(request, body.groupId(), heartbeat))
                        .thenApplyAsync(
                                heartbeat -> topics.createMissing(request, heartbeat), request.authorizerThreads())));
    }

    /** Kafka Streams gives up on a missing source topic after two intervals, so that one stays as it is. */
    private StreamsHeartbeat paced(ApiRequest request, String group, StreamsHeartbeat heartbeat) {
        StreamsGroupHeartbeatResponseData response = heartbeat.response();
        if (response.status() == null
                || response.status().stream()
                        .noneMatch(each -> each.statusCode() == Status.MISSING_SOURCE_TOPICS.code())) {
            response.setHeartbeatIntervalMs(pace.intervalMs(request, group, response.heartbeatIntervalMs()));
        }
        return heartbeat;
    }

    private static List<String> topicsOf(StreamsGroupHeartbeatRequestData body) {
        if (body.topology() == null) {
            return List.of();
        }
        Set<String> names = new TreeSet<>();
        for (StreamsGroupHeartbeatRequestData.Subtopology part : body.topology().subtopologies()) {
            names.addAll(part.sourceTopics());
            names.addAll(part.repartitionSinkTopics());
            part.repartitionSourceTopics().forEach(topic -> names.add(topic.name()));
            part.stateChangelogTopics().forEach(topic -> names.add(topic.name()));
        }
        return List.copyOf(names);
    }

    private static Future<@Nullable ApiMessage> refuse(Errors error, String message) {
        return GroupApi.answer(new StreamsGroupHeartbeatResponseData()
                .setErrorCode(error.code())
                .setErrorMessage(message));
    }
}
