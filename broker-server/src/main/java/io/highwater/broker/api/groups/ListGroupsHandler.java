package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.controlplane.access.Access;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Lists the groups of this coordinator that the client may describe. Does not wait. v4: filter by state. v5: filter by
 * type.
 */
final class ListGroupsHandler implements ApiHandler<ListGroupsRequestData> {
    private final GroupCoordination groups;

    ListGroupsHandler(GroupCoordination groups) {
        this.groups = groups;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ListGroupsRequestData body) {
        boolean all = request.wouldAllow(Access.toCluster(AclOperation.DESCRIBE));
        return GroupApi.answer(groups.listGroups(GroupApi.caller(request), body)
                .thenApplyAsync(
                        answer -> all
                                ? answer
                                : answer.setGroups(answer.groups().stream()
                                        .filter(group -> request.wouldAllow(
                                                Access.toGroup(AclOperation.DESCRIBE, group.groupId())))
                                        .toList()),
                        request.authorizerThreads()));
    }
}
