package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.AuthorizedOperations;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Describes classic groups. Does not wait. v3: allowed operations on request. v4: instance ids. v6: an unknown group is
 * GROUP_ID_NOT_FOUND; before, it was Dead without an error.
 */
final class DescribeGroupsHandler implements ApiHandler<DescribeGroupsRequestData> {
    private final GroupCoordination groups;

    DescribeGroupsHandler(GroupCoordination groups) {
        this.groups = groups;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, DescribeGroupsRequestData body) {
        return GroupApi.answer(groups.describeGroups(GroupApi.caller(request), body.groups())
                .thenApplyAsync(
                        described -> {
                            if (body.includeAuthorizedOperations()) {
                                described.forEach(group -> tellOperations(request, group));
                            }
                            return new DescribeGroupsResponseData().setGroups(described);
                        },
                        request.authorizerThreads()));
    }

    private static void tellOperations(ApiRequest request, DescribedGroup group) {
        if (group.errorCode() == Errors.NONE.code()) {
            group.setAuthorizedOperations(AuthorizedOperations.onGroup(request, group.groupId()));
        }
    }
}
