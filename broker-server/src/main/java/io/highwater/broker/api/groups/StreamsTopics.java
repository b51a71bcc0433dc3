package io.highwater.broker.api.groups;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.Expiry;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.cluster.TopicAutoCreation;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.StreamsHeartbeat;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.jspecify.annotations.Nullable;

/**
 * Creates the internal topics of streams groups with the rights of the member that misses them, and tells it why they are
 * still missing. Any thread that may ask the authorizer.
 */
final class StreamsTopics {
    private static final byte MISSING_INTERNAL_TOPICS =
            StreamsGroupHeartbeatResponse.Status.MISSING_INTERNAL_TOPICS.code();
    private static final int MAX_FAILURES = 10_000;
    private static final int MAX_NAMED_FAILURES = 3;
    private static final int MAX_NAMED_TOPICS = 20;
    private static final int MAX_NAME_CHARS = 300;

    private final TopicAutoCreation creation;

    /** By topic. Such a topic is not tried again for two heartbeats, so that each member sees the cause. */
    private @Nullable Cache<String, Failure> failures;

    private record Failure(String cause, Duration rememberedFor) {}

    StreamsTopics(TopicAutoCreation creation) {
        this.creation = creation;
    }

    /** Does not wait for the controller: a later heartbeat finds the topics. */
    StreamsGroupHeartbeatResponseData createMissing(ApiRequest request, StreamsHeartbeat heartbeat) {
        StreamsGroupHeartbeatResponseData response = heartbeat.response();
        List<String> names = heartbeat.missingTopics().stream()
                .map(CreatableTopic::name)
                .sorted()
                .toList();
        if (names.isEmpty()) {
            return response;
        }
        List<String> denied = request.wouldAllow(Access.toCluster(AclOperation.CREATE))
                ? List.of()
                : names.stream()
                        .filter(name -> !request.allows(Access.toTopic(AclOperation.CREATE, name)))
                        .toList();
        if (!denied.isEmpty()) {
            return explained(response, "The client may not create the topics " + listed(denied) + ".");
        }
        Map<String, Failure> failed = failures().getAllPresent(names);
        Duration twoHeartbeats = Duration.ofMillis(2L * response.heartbeatIntervalMs());
        creation.start(
                heartbeat.missingTopics().stream()
                        .filter(topic -> !failed.containsKey(topic.name()))
                        .toList(),
                request.caller(),
                (name, cause) -> failures().put(name, new Failure(cause, twoHeartbeats)));
        if (failed.isEmpty()) {
            return response;
        }
        String causes = failed.entrySet().stream()
                .limit(MAX_NAMED_FAILURES)
                .map(each -> each.getKey() + " (" + each.getValue().cause() + ")")
                .collect(Collectors.joining(", "));
        int others = failed.size() - MAX_NAMED_FAILURES;
        return explained(response, "Could not create " + causes + (others > 0 ? " and " + others + " more." : "."));
    }

    /** The first names, for a message: a string of the protocol holds 32 KiB. */
    static String listed(List<String> names) {
        List<String> first = names.stream()
                .limit(MAX_NAMED_TOPICS)
                .map(name -> name.length() > MAX_NAME_CHARS ? name.substring(0, MAX_NAME_CHARS) + "..." : name)
                .toList();
        int others = names.size() - first.size();
        return others > 0 ? first + " and " + others + " more" : first.toString();
    }

    /** Made on first use, because its classes would delay each start. */
    private synchronized Cache<String, Failure> failures() {
        if (failures == null) {
            failures = Caffeine.newBuilder()
                    .maximumSize(MAX_FAILURES)
                    .executor(Runnable::run)
                    .expireAfter(Expiry.<String, Failure>writing((name, failure) -> failure.rememberedFor()))
                    .build();
        }
        return failures;
    }

    private static StreamsGroupHeartbeatResponseData explained(StreamsGroupHeartbeatResponseData response, String why) {
        List<StreamsGroupHeartbeatResponseData.Status> statuses =
                new ArrayList<>(Objects.requireNonNullElse(response.status(), List.of()));
        String before = statuses.stream()
                .filter(status -> status.statusCode() == MISSING_INTERNAL_TOPICS)
                .map(status -> status.statusDetail() + "; ")
                .findFirst()
                .orElse("");
        statuses.removeIf(status -> status.statusCode() == MISSING_INTERNAL_TOPICS);
        statuses.add(new StreamsGroupHeartbeatResponseData.Status()
                .setStatusCode(MISSING_INTERNAL_TOPICS)
                .setStatusDetail(before + why));
        return response.setStatus(statuses);
    }
}
