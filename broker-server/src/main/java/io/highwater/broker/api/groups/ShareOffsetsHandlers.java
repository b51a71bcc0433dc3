package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Set and delete the start offsets of an empty share group, for the topics that the client may read. Both wait until
 * the share coordinators have stored the change.
 */
final class ShareOffsetsHandlers {
    private static final Errors DENIED = Errors.TOPIC_AUTHORIZATION_FAILED;

    private final GroupCoordination groups;
    private final Supplier<ClusterImage> image;
    private final GroupAdmission admission;

    ShareOffsetsHandlers(GroupCoordination groups, Supplier<ClusterImage> image, GroupAdmission admission) {
        this.groups = groups;
        this.image = image;
        this.admission = admission;
    }

    Future<@Nullable ApiMessage> alter(ApiRequest request, AlterShareGroupOffsetsRequestData body) {
        AlterShareGroupOffsetsRequestData allowed = new AlterShareGroupOffsetsRequestData().setGroupId(body.groupId());
        List<AlterShareGroupOffsetsResponseTopic> refused = new ArrayList<>();
        for (AlterShareGroupOffsetsRequestTopic topic : body.topics()) {
            if (!mayRead(request, topic.topicName())) {
                refused.add(refused(topic, DENIED));
            } else if (image.get().topic(topic.topicName()) == null) {
                refused.add(refused(topic, Errors.UNKNOWN_TOPIC_OR_PARTITION));
            } else if (OffsetCommitHandler.isFenced(request, image.get(), topic.topicName())) {
                refused.add(refused(topic, Errors.POLICY_VIOLATION));
            } else {
                allowed.topics().add(topic.duplicate());
            }
        }
        return admission.admit(
                request,
                allowed,
                () -> GroupApi.answer(groups.alterShareGroupOffsets(GroupApi.caller(request), allowed)
                        .thenApply(response -> {
                            if (response.errorCode() == Errors.NONE.code()) {
                                response.responses().addAll(refused);
                            }
                            return response;
                        })));
    }

    Future<@Nullable ApiMessage> delete(ApiRequest request, DeleteShareGroupOffsetsRequestData body) {
        List<DeleteShareGroupOffsetsResponseTopic> topics = new ArrayList<>();
        body.topics()
                .removeIf(topic -> !mayRead(request, topic.topicName())
                        && topics.add(new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(topic.topicName())
                                .setErrorCode(DENIED.code())
                                .setErrorMessage(DENIED.message())));
        return GroupApi.answer(groups.deleteShareGroupOffsets(GroupApi.caller(request), body)
                .thenApply(response -> {
                    topics.addAll(response.responses());
                    return response.errorCode() == Errors.NONE.code() ? response.setResponses(topics) : response;
                }));
    }

    private static boolean mayRead(ApiRequest request, String topic) {
        return request.allows(Access.toTopic(AclOperation.READ, topic));
    }

    private static AlterShareGroupOffsetsResponseTopic refused(AlterShareGroupOffsetsRequestTopic topic, Errors error) {
        return new AlterShareGroupOffsetsResponseTopic()
                .setTopicName(topic.topicName())
                .setPartitions(topic.partitions().stream()
                        .map(partition -> new AlterShareGroupOffsetsResponsePartition()
                                .setPartitionIndex(partition.partitionIndex())
                                .setErrorCode(error.code())
                                .setErrorMessage(error.message()))
                        .toList());
    }
}
