package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.cluster.TopicAutoCreation;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.coordination.group.GroupCoordination;
import io.vertx.core.Future;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;

/** The routes of streams groups. They answer UNSUPPORTED_VERSION while the protocol is not enabled. */
public final class StreamsGroupApis {
    private static final String FEATURE = "streams.version";

    private StreamsGroupApis() {}

    /**
     * Adds the handlers to a router.
     *
     * @param allowed {@code group.coordinator.rebalance.protocols} contains streams
     */
    public static void addTo(
            RequestRouter.Builder router,
            GroupCoordination groups,
            StateLimit limit,
            Supplier<ClusterImage> image,
            TopicAutoCreation creation,
            boolean allowed) {
        BooleanSupplier enabled = () -> allowed && image.get().finalizedFeature(FEATURE) >= 1;
        GroupAdmission admission = new GroupAdmission(limit, groups, image);
        router.handle(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        StreamsGroupHeartbeatRequestData.class,
                        AccessRule.group(AclOperation.READ, StreamsGroupHeartbeatRequestData::groupId),
                        when(
                                enabled,
                                admission.before(
                                        new StreamsGroupHeartbeatHandler(groups, new StreamsTopics(creation)))))
                .handle(
                        ApiKeys.STREAMS_GROUP_DESCRIBE,
                        StreamsGroupDescribeRequestData.class,
                        AccessRule.each(
                                StreamsGroupDescribeRequestData::groupIds,
                                id -> Access.toGroup(AclOperation.DESCRIBE, id),
                                StreamsGroupDescribeResponseData::groups),
                        when(enabled, new StreamsGroupDescribeHandler(groups)))
                .handle(
                        ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                        StreamsGroupTopologyDescriptionUpdateRequestData.class,
                        AccessRule.group(AclOperation.READ, StreamsGroupTopologyDescriptionUpdateRequestData::groupId),
                        when(
                                enabled,
                                (request, body) -> GroupApi.answer(
                                        groups.updateTopologyDescription(GroupApi.caller(request), body))));
    }

    private static <Q extends ApiMessage> ApiHandler<Q> when(BooleanSupplier enabled, ApiHandler<Q> handler) {
        return (request, body) -> enabled.getAsBoolean()
                ? handler.handle(request, body)
                : Future.succeededFuture(ErrorAnswers.of(
                        request.api(), request.version(), body, Errors.UNSUPPORTED_VERSION.exception()));
    }
}
