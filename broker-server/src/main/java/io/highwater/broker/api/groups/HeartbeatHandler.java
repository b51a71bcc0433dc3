package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/**
 * Heartbeats of the classic protocol; the response tells the member whether it must rejoin. Does not wait. No error
 * while the group is being loaded, so that members do not rejoin. v3: static members.
 */
final class HeartbeatHandler implements ApiHandler<HeartbeatRequestData> {
    private final GroupCoordination groups;

    HeartbeatHandler(GroupCoordination groups) {
        this.groups = groups;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, HeartbeatRequestData body) {
        return GroupApi.answer(groups.heartbeat(GroupApi.caller(request), body));
    }
}
