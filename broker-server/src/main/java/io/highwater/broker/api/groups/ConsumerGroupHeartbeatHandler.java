package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Heartbeats of the consumer protocol (KIP-848), with which members join and leave a group, and get their assignments.
 * Waits until changes are committed. UNSUPPORTED_VERSION if the protocol is not enabled in the cluster. v1:
 * subscriptions by regular expression; clients create their member id.
 */
final class ConsumerGroupHeartbeatHandler implements ApiHandler<ConsumerGroupHeartbeatRequestData> {
    private final GroupCoordination groups;
    private final ConsumerProtocol protocol;
    private final HeartbeatPace pace;

    ConsumerGroupHeartbeatHandler(GroupCoordination groups, ConsumerProtocol protocol, HeartbeatPace pace) {
        this.groups = groups;
        this.protocol = protocol;
        this.pace = pace;
    }

    @Override
    public Future<@Nullable ApiMessage> handle(ApiRequest request, ConsumerGroupHeartbeatRequestData body) {
        if (!protocol.enabled()) {
            return GroupApi.answer(new ConsumerGroupHeartbeatResponseData()
                    .setErrorCode(Errors.UNSUPPORTED_VERSION.code())
                    .setErrorMessage(Errors.UNSUPPORTED_VERSION.message()));
        }
        return GroupApi.answer(groups.consumerGroupHeartbeat(GroupApi.caller(request), body)
                .thenApply(response -> response.setHeartbeatIntervalMs(
                        pace.intervalMs(request, body.groupId(), response.heartbeatIntervalMs()))));
    }
}
