package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Describes share groups. Does not wait. If the client may not describe all topics of a group, it gets an error for it. */
final class ShareGroupDescribeHandler implements ApiHandler<ShareGroupDescribeRequestData> {
    private final GroupCoordination groups;

    ShareGroupDescribeHandler(GroupCoordination groups) {
        this.groups = groups;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ShareGroupDescribeRequestData body) {
        return GroupApi.answer(groups.shareGroupDescribe(GroupApi.caller(request), body.groupIds())
                .thenApplyAsync(
                        described -> new ShareGroupDescribeResponseData()
                                .setGroups(described.stream()
                                        .map(group -> visible(request, group, body.includeAuthorizedOperations()))
                                        .collect(Collectors.toCollection(ArrayList::new))),
                        request.authorizerThreads()));
    }

    private static DescribedGroup visible(ApiRequest request, DescribedGroup group, boolean withOperations) {
        boolean maySeeTopics = group.members().stream()
                .flatMap(member -> member.assignment().topicPartitions().stream())
                .map(ShareGroupDescribeResponseData.TopicPartitions::topicName)
                .distinct()
                .allMatch(name -> request.allows(Access.toTopic(AclOperation.DESCRIBE, name)));
        if (!maySeeTopics) {
            return new DescribedGroup()
                    .setGroupId(group.groupId())
                    .setErrorCode(Errors.TOPIC_AUTHORIZATION_FAILED.code())
                    .setErrorMessage("The group reads topics that the client may not describe.");
        }
        if (withOperations && group.errorCode() == Errors.NONE.code()) {
            group.setAuthorizedOperations(AuthorizedOperations.onGroup(request, group.groupId()));
        }
        return group;
    }
}
