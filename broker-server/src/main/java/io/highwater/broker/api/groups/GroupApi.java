package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ControlPlane;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.controlplane.access.Rejection;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.GroupRequestContext;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData.OffsetDeleteRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** The handlers of all requests about groups, and what they share. */
public final class GroupApi {
    private GroupApi() {}

    /**
     * Adds the handlers to a router.
     *
     * @param controlPlane whose newest image says what exists
     * @param consumerProtocolAllowed {@code group.coordinator.rebalance.protocols} contains consumer
     */
    public static void addTo(
            RequestRouter.Builder router,
            GroupCoordination groups,
            StateLimit limit,
            ControlPlane controlPlane,
            boolean consumerProtocolAllowed,
            StateTopics stateTopics,
            StopNotice notice,
            HeartbeatPace pace) {
        Supplier<ClusterImage> image = controlPlane::image;
        PartitionsPerRequest named = new PartitionsPerRequest(image);
        ConsumerProtocol protocol = new ConsumerProtocol(image, consumerProtocolAllowed);
        GroupAdmission admission = new GroupAdmission(limit, groups, image);
        router.handle(
                        ApiKeys.FIND_COORDINATOR,
                        FindCoordinatorRequestData.class,
                        AccessRule.handlerAsks(),
                        new FindCoordinatorHandler(
                                image, stateTopics.groups(), stateTopics.transactions(), stateTopics.shares()))
                .handle(
                        ApiKeys.JOIN_GROUP,
                        JoinGroupRequestData.class,
                        AccessRule.group(AclOperation.READ, JoinGroupRequestData::groupId),
                        admission.before(new JoinGroupHandler(groups)))
                .handle(
                        ApiKeys.SYNC_GROUP,
                        SyncGroupRequestData.class,
                        AccessRule.group(AclOperation.READ, SyncGroupRequestData::groupId),
                        admission.before(new SyncGroupHandler(groups)))
                .handle(
                        ApiKeys.HEARTBEAT,
                        HeartbeatRequestData.class,
                        AccessRule.group(AclOperation.READ, HeartbeatRequestData::groupId),
                        new HeartbeatHandler(groups))
                .handle(
                        ApiKeys.LEAVE_GROUP,
                        LeaveGroupRequestData.class,
                        AccessRule.group(AclOperation.READ, LeaveGroupRequestData::groupId),
                        new LeaveGroupHandler(groups))
                .handle(
                        ApiKeys.OFFSET_COMMIT,
                        OffsetCommitRequestData.class,
                        named.limit(OffsetCommitRequestData::topics, OffsetCommitRequestTopic::partitions)
                                .and(AccessRule.group(AclOperation.READ, OffsetCommitRequestData::groupId)),
                        new OffsetCommitHandler(groups, image, admission))
                .handle(
                        ApiKeys.TXN_OFFSET_COMMIT,
                        TxnOffsetCommitRequestData.class,
                        named.limit(TxnOffsetCommitRequestData::topics, TxnOffsetCommitRequestTopic::partitions)
                                .and(AccessRule.all(body -> List.of(
                                        Access.toTransactions(AclOperation.WRITE, body.transactionalId()),
                                        Access.toGroup(AclOperation.READ, body.groupId())))),
                        new TxnOffsetCommitHandler(groups, image, admission, notice))
                .handle(
                        ApiKeys.OFFSET_FETCH,
                        OffsetFetchRequestData.class,
                        AccessRule.handlerAsks(),
                        new OffsetFetchHandler(groups, image))
                .handle(
                        ApiKeys.OFFSET_DELETE,
                        OffsetDeleteRequestData.class,
                        named.limit(OffsetDeleteRequestData::topics, OffsetDeleteRequestTopic::partitions)
                                .and(AccessRule.group(AclOperation.DELETE, OffsetDeleteRequestData::groupId)),
                        new OffsetDeleteHandler(groups, image))
                .handle(
                        ApiKeys.LIST_GROUPS,
                        ListGroupsRequestData.class,
                        AccessRule.handlerAsks(),
                        new ListGroupsHandler(groups))
                .handle(
                        ApiKeys.DESCRIBE_GROUPS,
                        DescribeGroupsRequestData.class,
                        AccessRule.each(
                                DescribeGroupsRequestData::groups,
                                id -> Access.toGroup(AclOperation.DESCRIBE, id),
                                DescribeGroupsResponseData::groups),
                        new DescribeGroupsHandler(groups))
                .handle(
                        ApiKeys.DELETE_GROUPS,
                        DeleteGroupsRequestData.class,
                        AccessRule.each(
                                DeleteGroupsRequestData::groupsNames,
                                id -> Access.toGroup(AclOperation.DELETE, id),
                                DeleteGroupsResponseData::results),
                        new DeleteGroupsHandler(groups))
                .handle(
                        ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                        ConsumerGroupHeartbeatRequestData.class,
                        AccessRule.group(AclOperation.READ, ConsumerGroupHeartbeatRequestData::groupId)
                                .and(AccessRule.all(body -> toDescribe(body.subscribedTopicNames()))),
                        admission.before(new ConsumerGroupHeartbeatHandler(groups, protocol, pace)))
                .handle(
                        ApiKeys.CONSUMER_GROUP_DESCRIBE,
                        ConsumerGroupDescribeRequestData.class,
                        AccessRule.each(
                                ConsumerGroupDescribeRequestData::groupIds,
                                id -> Access.toGroup(AclOperation.DESCRIBE, id),
                                ConsumerGroupDescribeResponseData::groups),
                        new ConsumerGroupDescribeHandler(groups, protocol));
    }

    /** As in Kafka, a client learns that a kind of group is off whatever its rights are. */
    static <Q extends ApiMessage> AccessRule<Q> when(BooleanSupplier enabled, AccessRule<Q> rule) {
        return (request, body) -> enabled.getAsBoolean()
                ? rule.check(request, body)
                : new Rejection(
                        Errors.UNSUPPORTED_VERSION,
                        "this kind of group is not enabled",
                        ErrorAnswers.of(request.api(), request.version(), body, Errors.UNSUPPORTED_VERSION.exception()),
                        null);
    }

    /** @param names of subscribed topics; null if they have not changed */
    static Collection<Access> toDescribe(@Nullable List<String> names) {
        return names == null
                ? List.of()
                : names.stream()
                        .map(name -> Access.toTopic(AclOperation.DESCRIBE, name))
                        .toList();
    }

    /** Whether a member of a group may describe a topic, for subscriptions to patterns. */
    public static BiPredicate<GroupRequestContext, String> mayDescribe(Authorizer authorizer) {
        return (member, topic) ->
                new MemberRequest(member, authorizer).wouldAllow(Access.toTopic(AclOperation.DESCRIBE, topic));
    }

    /** The request of a member, of which the coordinator has kept only this. */
    private record MemberRequest(GroupRequestContext member, Authorizer authorizer) implements ClientRequest {
        @Override
        public ApiKeys api() {
            return member.api();
        }

        @Override
        public short version() {
            return member.apiVersion();
        }

        @Override
        public String clientId() {
            return member.clientId();
        }

        @Override
        public Caller caller() {
            return new Caller(member.principal(), member.clientAddress(), member.listener(), member.securityProtocol());
        }
    }

    static GroupRequestContext caller(ApiRequest request) {
        Caller caller = request.caller();
        return new GroupRequestContext(
                request.api(),
                request.version(),
                request.clientId(),
                caller.clientAddress(),
                caller.principal(),
                caller.listenerName(),
                caller.securityProtocol(),
                request.header().correlationId());
    }

    static Future<@Nullable ApiMessage> answer(CompletableFuture<? extends ApiMessage> answer) {
        return Future.fromCompletionStage(answer).map(message -> message);
    }

    static Future<@Nullable ApiMessage> answer(ApiMessage answer) {
        return Future.succeededFuture(answer);
    }
}
