package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData.TopicPartitions;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ConsumerGroupDescribeRequest;
import org.jspecify.annotations.Nullable;

/**
 * Describes groups of the consumer protocol (KIP-848). Does not wait. For groups of other types the error is
 * GROUP_ID_NOT_FOUND, after which clients use DescribeGroups. If the client may not describe all topics of a group, it
 * gets an error for it. v1: the type of each member, for groups with both protocols.
 */
final class ConsumerGroupDescribeHandler implements ApiHandler<ConsumerGroupDescribeRequestData> {
    private final GroupCoordination groups;
    private final ConsumerProtocol protocol;

    ConsumerGroupDescribeHandler(GroupCoordination groups, ConsumerProtocol protocol) {
        this.groups = groups;
        this.protocol = protocol;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ConsumerGroupDescribeRequestData body) {
        List<String> ids = body.groupIds();
        if (!protocol.enabled()) {
            return GroupApi.answer(new ConsumerGroupDescribeResponseData()
                    .setGroups(
                            ConsumerGroupDescribeRequest.getErrorDescribedGroupList(ids, Errors.UNSUPPORTED_VERSION)));
        }
        return GroupApi.answer(groups.consumerGroupDescribe(GroupApi.caller(request), ids)
                .thenApplyAsync(
                        described -> {
                            if (body.includeAuthorizedOperations()) {
                                described.forEach(group -> tellOperations(request, group));
                            }
                            List<DescribedGroup> visible = new ArrayList<>(described);
                            visible.replaceAll(group -> maySeeTopics(request, group) ? group : hidden(group));
                            return new ConsumerGroupDescribeResponseData().setGroups(visible);
                        },
                        request.authorizerThreads()));
    }

    private static boolean maySeeTopics(ApiRequest request, DescribedGroup group) {
        return request.mayDoEverything()
                || group.members().stream()
                        .flatMap(member -> Stream.of(member.assignment(), member.targetAssignment()))
                        .flatMap(assignment -> assignment.topicPartitions().stream())
                        .map(TopicPartitions::topicName)
                        .distinct()
                        .allMatch(name -> request.allows(Access.toTopic(AclOperation.DESCRIBE, name)));
    }

    private static DescribedGroup hidden(DescribedGroup group) {
        return new DescribedGroup()
                .setGroupId(group.groupId())
                .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                .setErrorMessage("The group reads topics that the client may not describe.");
    }

    private static void tellOperations(ApiRequest request, DescribedGroup group) {
        if (group.errorCode() == Errors.NONE.code()) {
            group.setAuthorizedOperations(AuthorizedOperations.onGroup(request, group.groupId()));
        }
    }
}
