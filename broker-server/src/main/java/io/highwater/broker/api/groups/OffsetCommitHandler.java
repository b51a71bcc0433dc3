package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.inspection.MoveFields;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.storage.log.MoveState;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetCommitResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetCommitResponse;
import org.jspecify.annotations.Nullable;

/**
 * Commits offsets of topics that exist and that the client may read. Waits for the in-sync replicas, at most
 * {@code offsets.commit.timeout.ms}.
 *
 * <p>v6 leader epochs; v7 static members; v9 KIP-848 member epochs; from v10 topics go by id, before by name.
 */
final class OffsetCommitHandler implements ApiHandler<OffsetCommitRequestData> {
    private final GroupCoordination groups;
    private final Supplier<ClusterImage> image;
    private final GroupAdmission admission;

    OffsetCommitHandler(GroupCoordination groups, Supplier<ClusterImage> image, GroupAdmission admission) {
        this.groups = groups;
        this.image = image;
        this.admission = admission;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, OffsetCommitRequestData body) {
        boolean byId = OffsetCommitResponse.useTopicIds(request.version());
        OffsetCommitResponse.Builder refusals = OffsetCommitResponse.newBuilder(byId);
        List<OffsetCommitRequestTopic> known = keepKnown(request, body.topics(), byId, refusals);
        if (known.isEmpty()) {
            return GroupApi.answer(refusals.build().data());
        }
        body.setTopics(known);
        return admission
                .admit(request, body, () -> GroupApi.answer(groups.commitOffsets(GroupApi.caller(request), body)))
                .map(answer -> refusals.merge((OffsetCommitResponseData) answer)
                        .build()
                        .data());
    }

    private List<OffsetCommitRequestTopic> keepKnown(
            ApiRequest request,
            List<OffsetCommitRequestTopic> asked,
            boolean byId,
            OffsetCommitResponse.Builder refusals) {
        ClusterImage now = image.get();
        List<OffsetCommitRequestTopic> known = new ArrayList<>(asked.size());
        for (OffsetCommitRequestTopic topic : asked) {
            TopicView view = byId ? now.topic(topic.topicId()) : now.topic(topic.name());
            Errors error = check(request, topic.name(), view, byId);
            if (view != null && error == Errors.NONE && isFenced(request, now, view.name())) {
                error = Errors.POLICY_VIOLATION;
            }
            if (view == null || error != Errors.NONE) {
                refusals.addPartitions(
                        topic.topicId(),
                        topic.name(),
                        topic.partitions(),
                        OffsetCommitRequestPartition::partitionIndex,
                        error);
                continue;
            }
            // The offset belongs to this topic only, not to one that is created under its name later.
            topic.setName(view.name()).setTopicId(view.id());
            topic.setPartitions(keepKnown(topic, view, refusals));
            if (!topic.partitions().isEmpty()) {
                known.add(topic);
            }
        }
        return known;
    }

    /** A copy that follows may be late, and must not replace the offsets that the cut-over or a consumer has committed. */
    static boolean isFenced(ApiRequest request, ClusterImage image, String topic) {
        return request.clientId().equals(MoveFields.FOLLOWING_CLIENT_ID)
                && MoveState.of(image.config(new ConfigResource(ConfigResource.Type.TOPIC, topic))
                                .get(MoveState.SETTING))
                        != MoveState.FOLLOW;
    }

    /** Who may not read a topic does not learn whether its name exists. */
    static Errors check(ApiRequest request, String asked, @Nullable TopicView view, boolean byId) {
        if (byId && view == null) {
            return Errors.UNKNOWN_TOPIC_ID;
        }
        String name = view == null ? asked : view.name();
        if (!request.allows(Access.toTopic(AclOperation.READ, name))) {
            return Errors.TOPIC_AUTHORIZATION_FAILED;
        }
        return view == null ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;
    }

    private static List<OffsetCommitRequestPartition> keepKnown(
            OffsetCommitRequestTopic topic, TopicView view, OffsetCommitResponse.Builder refusals) {
        List<OffsetCommitRequestPartition> known =
                new ArrayList<>(topic.partitions().size());
        for (OffsetCommitRequestPartition partition : topic.partitions()) {
            if (view.partition(partition.partitionIndex()) != null) {
                known.add(partition);
            } else {
                refusals.addPartition(
                        topic.topicId(), topic.name(), partition.partitionIndex(), Errors.UNKNOWN_TOPIC_OR_PARTITION);
            }
        }
        return known;
    }
}
