package io.highwater.broker.api.groups;

import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.coordination.group.GroupCoordination;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData.AlterShareGroupOffsetsRequestTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeResponseData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiKeys;

/** The routes of a share group's coordinator. They answer UNSUPPORTED_VERSION while share groups are not enabled. */
public final class ShareGroupApis {
    private static final String FEATURE = "share.version";

    private ShareGroupApis() {}

    public static void addTo(
            RequestRouter.Builder router, GroupCoordination groups, StateLimit limit, Supplier<ClusterImage> image) {
        BooleanSupplier enabled = () -> image.get().finalizedFeature(FEATURE) >= 1;
        GroupAdmission admission = new GroupAdmission(limit, groups, image);
        ShareOffsetsHandlers offsets = new ShareOffsetsHandlers(groups, image, admission);
        AccessRule<ShareGroupHeartbeatRequestData> toJoin = AccessRule.group(
                        AclOperation.READ, ShareGroupHeartbeatRequestData::groupId)
                .and(AccessRule.all(body -> GroupApi.toDescribe(body.subscribedTopicNames())));
        AccessRule<AlterShareGroupOffsetsRequestData> toAlter = new PartitionsPerRequest(image)
                .limit(AlterShareGroupOffsetsRequestData::topics, AlterShareGroupOffsetsRequestTopic::partitions)
                .and(AccessRule.group(AclOperation.READ, AlterShareGroupOffsetsRequestData::groupId));
        router.handle(
                        ApiKeys.SHARE_GROUP_HEARTBEAT,
                        ShareGroupHeartbeatRequestData.class,
                        GroupApi.when(enabled, toJoin),
                        admission.before((request, body) ->
                                GroupApi.answer(groups.shareGroupHeartbeat(GroupApi.caller(request), body))))
                .handle(
                        ApiKeys.SHARE_GROUP_DESCRIBE,
                        ShareGroupDescribeRequestData.class,
                        GroupApi.when(
                                enabled,
                                AccessRule.each(
                                        ShareGroupDescribeRequestData::groupIds,
                                        id -> Access.toGroup(AclOperation.DESCRIBE, id),
                                        ShareGroupDescribeResponseData::groups)),
                        new ShareGroupDescribeHandler(groups))
                .handle(
                        ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS,
                        DescribeShareGroupOffsetsRequestData.class,
                        GroupApi.when(enabled, AccessRule.handlerAsks()),
                        new DescribeShareGroupOffsetsHandler(groups, image))
                .handle(
                        ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                        AlterShareGroupOffsetsRequestData.class,
                        GroupApi.when(enabled, toAlter),
                        offsets::alter)
                .handle(
                        ApiKeys.DELETE_SHARE_GROUP_OFFSETS,
                        DeleteShareGroupOffsetsRequestData.class,
                        GroupApi.when(
                                enabled,
                                AccessRule.group(AclOperation.DELETE, DeleteShareGroupOffsetsRequestData::groupId)),
                        offsets::delete);
    }
}
