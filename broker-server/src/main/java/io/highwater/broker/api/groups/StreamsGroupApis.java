package io.highwater.broker.api.groups;

import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.cluster.TopicAutoCreation;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.coordination.group.GroupCoordination;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.StreamsGroupDescribeRequestData;
import org.apache.kafka.common.message.StreamsGroupDescribeResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupTopologyDescriptionUpdateRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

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
            boolean allowed,
            HeartbeatPace pace) {
        BooleanSupplier enabled = () -> allowed && image.get().finalizedFeature(FEATURE) >= 1;
        GroupAdmission admission = new GroupAdmission(limit, groups, image);
        router.handle(
                        ApiKeys.STREAMS_GROUP_HEARTBEAT,
                        StreamsGroupHeartbeatRequestData.class,
                        GroupApi.when(
                                enabled,
                                AccessRule.group(AclOperation.READ, StreamsGroupHeartbeatRequestData::groupId)),
                        new StreamsGroupHeartbeatHandler(groups, new StreamsTopics(creation), admission, pace))
                .handle(
                        ApiKeys.STREAMS_GROUP_DESCRIBE,
                        StreamsGroupDescribeRequestData.class,
                        GroupApi.when(
                                enabled,
                                AccessRule.each(
                                        StreamsGroupDescribeRequestData::groupIds,
                                        id -> Access.toGroup(AclOperation.DESCRIBE, id),
                                        StreamsGroupDescribeResponseData::groups)),
                        new StreamsGroupDescribeHandler(groups))
                .handle(
                        ApiKeys.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE,
                        StreamsGroupTopologyDescriptionUpdateRequestData.class,
                        GroupApi.when(
                                enabled,
                                AccessRule.group(
                                        AclOperation.READ, StreamsGroupTopologyDescriptionUpdateRequestData::groupId)),
                        (request, body) ->
                                GroupApi.answer(groups.updateTopologyDescription(GroupApi.caller(request), body)));
    }
}
