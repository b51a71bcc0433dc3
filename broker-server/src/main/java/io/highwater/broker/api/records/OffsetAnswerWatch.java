package io.highwater.broker.api.records;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.CommitErrors;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.inspection.journal.OffsetAnswer;
import io.highwater.broker.inspection.journal.OffsetAnswers;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.jspecify.annotations.Nullable;

/** Notes the responses to OffsetFetch, OffsetCommit and ListOffsets that show where a group begins. Any thread. */
public record OffsetAnswerWatch(OffsetAnswers answers, Partitions partitions, Supplier<ClusterImage> image) {
    /** These APIs must have their handlers. */
    public void addTo(RequestRouter.Builder router) {
        for (ApiKeys api : List.of(ApiKeys.LIST_OFFSETS, ApiKeys.OFFSET_FETCH, ApiKeys.OFFSET_COMMIT)) {
            router.watch(api, this::onResponse);
        }
    }

    private void onResponse(ApiRequest request, @Nullable ApiMessage response) {
        if (response instanceof ListOffsetsResponseData listed
                && !request.isBetweenNodes()
                && !OffsetAnswers.asksForLags(request.clientId())) {
            onListed(request, (ListOffsetsRequestData) request.body(), listed);
        } else if (response instanceof OffsetCommitResponseData committed) {
            onCommitted(request, (OffsetCommitRequestData) request.body(), committed);
        } else if (response instanceof OffsetFetchResponseData fetched
                && fetched.groups().size() <= 1) {
            long nowMs = partitions.clock().wallMs();
            String group = fetched.groups().isEmpty()
                    ? ((OffsetFetchRequestData) request.body()).groupId()
                    : fetched.groups().get(0).groupId();
            withoutCommit(fetched)
                    .forEach(each -> answers.add(
                            request.client().connectionId(),
                            new OffsetAnswer(
                                    nowMs,
                                    OffsetAnswer.NO_COMMIT,
                                    group,
                                    each.topic(),
                                    each.index(),
                                    -1,
                                    -1,
                                    request.clientId(),
                                    host(request))));
        }
    }

    private void onCommitted(ApiRequest request, OffsetCommitRequestData body, OffsetCommitResponseData response) {
        if (body.generationIdOrMemberEpoch() >= 0 || CommitErrors.isInAnyPartition(response)) {
            return;
        }
        long nowMs = partitions.clock().wallMs();
        body.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .flatMap(each -> find(topic.name(), topic.topicId(), each.partitionIndex())
                                .map(found -> new OffsetAnswer(
                                        nowMs,
                                        OffsetAnswer.SET,
                                        body.groupId(),
                                        found.topic(),
                                        found.index(),
                                        each.committedOffset(),
                                        -1,
                                        request.clientId(),
                                        host(request)))))
                .limit(OffsetAnswers.MAX_PARTITIONS)
                .forEach(answer -> answers.add(request.client().connectionId() + answer.group(), answer));
    }

    /** The first of them. Older versions have the topics at the top, and newer ones in the group. Hot. */
    private List<PartitionView> withoutCommit(OffsetFetchResponseData response) {
        List<PartitionView> found = new ArrayList<>();
        for (var topic : response.topics()) {
            for (var each : topic.partitions()) {
                if (each.errorCode() == 0
                        && each.committedOffset() < 0
                        && found.size() < OffsetAnswers.MAX_PARTITIONS) {
                    find(topic.name(), Uuid.ZERO_UUID, each.partitionIndex()).forEach(found::add);
                }
            }
        }
        for (var group : response.groups()) {
            for (var topic : group.topics()) {
                for (var each : topic.partitions()) {
                    if (each.errorCode() == 0
                            && each.committedOffset() < 0
                            && found.size() < OffsetAnswers.MAX_PARTITIONS) {
                        find(topic.name(), topic.topicId(), each.partitionIndex())
                                .forEach(found::add);
                    }
                }
            }
        }
        return found;
    }

    private Stream<PartitionView> find(String name, Uuid id, int index) {
        TopicView topic = image.get().topic(name, id);
        return Stream.ofNullable(topic == null ? null : topic.partition(index));
    }

    private void onListed(ApiRequest request, ListOffsetsRequestData body, ListOffsetsResponseData response) {
        Map<TopicPartition, Long> asked = new HashMap<>();
        body.topics().stream()
                .flatMap(topic -> topic.partitions().stream()
                        .map(each ->
                                Map.entry(new TopicPartition(topic.name(), each.partitionIndex()), each.timestamp())))
                .limit(OffsetAnswers.MAX_PARTITIONS)
                .forEach(each -> asked.put(each.getKey(), each.getValue()));
        long nowMs = partitions.clock().wallMs();
        for (ListOffsetsTopicResponse topic : response.topics()) {
            for (ListOffsetsPartitionResponse each : topic.partitions()) {
                Long timestamp = asked.remove(new TopicPartition(topic.name(), each.partitionIndex()));
                if (timestamp == null) {
                    return; // the response has the order of the request
                }
                Partition partition =
                        partitions.lookup(topic.name(), each.partitionIndex()).partition();
                if (partition != null && each.offset() >= 0) {
                    answers.add(
                            request.client().connectionId(),
                            new OffsetAnswer(
                                    nowMs,
                                    kindOf(timestamp),
                                    "",
                                    topic.name(),
                                    each.partitionIndex(),
                                    each.offset(),
                                    partition.logStartOffset(),
                                    request.clientId(),
                                    host(request),
                                    isNewLeader(partition.role())));
                }
            }
        }
    }

    private boolean isNewLeader(RoleView role) {
        return role.leaderEpoch() > 0 && partitions.clock().monotonicMs() - role.leadsSinceMs() < OffsetAnswers.KEPT_MS;
    }

    private static String kindOf(long timestamp) {
        if (timestamp == ListOffsetsRequest.LATEST_TIMESTAMP) {
            return OffsetAnswer.LATEST;
        }
        return timestamp == ListOffsetsRequest.EARLIEST_TIMESTAMP ? OffsetAnswer.EARLIEST : OffsetAnswer.BY_TIME;
    }

    private static String host(ApiRequest request) {
        return request.client().address().getAddress().getHostAddress();
    }
}
