package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * Returns the committed offsets of partitions, or of a whole group if topics is null, as far as the client may describe
 * the topics. Topics that are given by name need not exist. Waits until earlier commits are done.
 *
 * <p>v2: all topics; an error for the whole request. v5: leader epochs. v7: stable offsets. v8: several groups. v9:
 * member epochs (KIP-848). v10: topic ids.
 */
final class OffsetFetchHandler implements ApiHandler<OffsetFetchRequestData> {
    private static final int MANY_GROUPS_FROM = 8;

    private final GroupCoordination groups;
    private final Supplier<ClusterImage> image;
    private final PartitionsPerRequest limit;

    /** @param allowed what the coordinator is asked; null if the client may not describe the group */
    private record GroupFetch(
            OffsetFetchRequestGroup asked,
            @Nullable OffsetFetchRequestGroup allowed,
            List<OffsetFetchResponseTopics> refused) {}

    OffsetFetchHandler(GroupCoordination groups, Supplier<ClusterImage> image) {
        this.groups = groups;
        this.image = image;
        this.limit = new PartitionsPerRequest(image);
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, OffsetFetchRequestData body) {
        List<OffsetFetchRequestGroup> asked =
                request.version() >= MANY_GROUPS_FROM ? body.groups() : List.of(onlyGroup(body));
        int named = asked.stream()
                .mapToInt(
                        group -> PartitionsPerRequest.count(group.topics(), OffsetFetchRequestTopics::partitionIndexes))
                .sum();
        UnanswerableException refusal = limit.refusal(named, asked.size());
        if (refusal != null) {
            return Future.failedFuture(refusal);
        }
        List<GroupFetch> fetches =
                asked.stream().map(group -> check(request, group)).toList();
        List<OffsetFetchRequestGroup> allowed = fetches.stream()
                .map(GroupFetch::allowed)
                .filter(Objects::nonNull)
                .toList();
        // The topics of a whole group are authorized once they are known.
        Executor threads = allowed.stream().anyMatch(OffsetFetchRequest::requestAllOffsets)
                ? request.authorizerThreads()
                : Runnable::run;
        return GroupApi.answer(groups.fetchOffsets(GroupApi.caller(request), allowed, body.requireStable())
                .thenApplyAsync(found -> response(request, fetches, found.iterator()), threads));
    }

    /** @param found the offsets of the groups that are allowed */
    private OffsetFetchResponseData response(
            ApiRequest request, List<GroupFetch> fetches, Iterator<OffsetFetchResponseGroup> found) {
        List<OffsetFetchResponseGroup> answers = new ArrayList<>(fetches.size());
        for (GroupFetch fetch : fetches) {
            answers.add(
                    fetch.allowed() == null
                            ? OffsetFetchResponse.groupError(
                                    fetch.asked(), Errors.GROUP_AUTHORIZATION_FAILED, request.version())
                            : answer(request, fetch, found.next()));
        }
        return new OffsetFetchResponse.Builder(answers).build(request.version()).data();
    }

    private OffsetFetchResponseGroup answer(ApiRequest request, GroupFetch fetch, OffsetFetchResponseGroup found) {
        if (found.errorCode() != Errors.NONE.code()) {
            return OffsetFetchResponse.groupError(fetch.asked(), Errors.forCode(found.errorCode()), request.version());
        }
        if (fetch.asked().topics() == null) {
            return found.setTopics(visible(request, found.topics(), OffsetFetchRequest.useTopicIds(request.version())));
        }
        List<OffsetFetchResponseTopics> topics = new ArrayList<>(found.topics());
        topics.addAll(fetch.refused());
        return found.setTopics(topics);
    }

    private static OffsetFetchRequestGroup onlyGroup(OffsetFetchRequestData body) {
        OffsetFetchRequestGroup group = new OffsetFetchRequestGroup().setGroupId(body.groupId());
        List<OffsetFetchRequestTopic> topics = body.topics();
        if (topics == null) {
            return group.setTopics(null);
        }
        for (OffsetFetchRequestTopic topic : topics) {
            group.topics()
                    .add(new OffsetFetchRequestTopics()
                            .setName(topic.name())
                            .setPartitionIndexes(topic.partitionIndexes()));
        }
        return group;
    }

    private GroupFetch check(ApiRequest request, OffsetFetchRequestGroup group) {
        if (!request.allows(Access.toGroup(AclOperation.DESCRIBE, group.groupId()))) {
            return new GroupFetch(group, null, List.of());
        }
        if (group.topics() == null) {
            return new GroupFetch(group, group, List.of());
        }
        boolean byId = OffsetFetchRequest.useTopicIds(request.version());
        List<OffsetFetchResponseTopics> refused = new ArrayList<>();
        List<OffsetFetchRequestTopics> allowed = new ArrayList<>(group.topics().size());
        ClusterImage now = image.get();
        for (OffsetFetchRequestTopics topic : group.topics()) {
            TopicView view = now.topic(topic.name(), topic.topicId());
            if (byId && view == null) {
                refused.add(refused(topic, Errors.UNKNOWN_TOPIC_ID));
            } else if (!request.allows(describe(view == null ? topic.name() : view.name()))) {
                refused.add(refused(topic, Errors.TOPIC_AUTHORIZATION_FAILED));
            } else {
                // Offsets of a deleted topic do not count for a new topic of the same name.
                allowed.add(view == null ? topic : topic.setName(view.name()).setTopicId(view.id()));
            }
        }
        return new GroupFetch(group, group.duplicate().setTopics(allowed), refused);
    }

    private static Access describe(String topic) {
        return Access.toTopic(AclOperation.DESCRIBE, topic);
    }

    /** The offsets that the client may see. Deleted topics have no id, so they are left out if the response has ids. */
    private List<OffsetFetchResponseTopics> visible(
            ApiRequest request, List<OffsetFetchResponseTopics> all, boolean byId) {
        ClusterImage now = image.get();
        List<OffsetFetchResponseTopics> visible = new ArrayList<>(all.size());
        for (OffsetFetchResponseTopics topic : all) {
            if (byId) {
                TopicView view = now.topic(topic.name());
                if (view == null) {
                    continue;
                }
                topic.setTopicId(view.id());
            }
            if (request.wouldAllow(describe(topic.name()))) {
                visible.add(topic);
            }
        }
        return visible;
    }

    private static OffsetFetchResponseTopics refused(OffsetFetchRequestTopics asked, Errors error) {
        OffsetFetchResponseTopics topic =
                new OffsetFetchResponseTopics().setName(asked.name()).setTopicId(asked.topicId());
        for (int partition : asked.partitionIndexes()) {
            topic.partitions()
                    .add(new OffsetFetchResponsePartitions()
                            .setPartitionIndex(partition)
                            .setCommittedOffset(OffsetFetchResponse.INVALID_OFFSET)
                            .setMetadata(OffsetFetchResponse.NO_METADATA)
                            .setErrorCode(error.code()));
        }
        return topic;
    }
}
