package io.highwater.broker.api.groups;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.limits.StateKind;
import io.highwater.broker.limits.StateLimit;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.GroupRequestContext;
import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatResponseData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Refuses new groups while the {@link StateLimit} has no room for them, and far above it first offsets that
 * no member commits. Only then does it ask the coordinator what exists.
 */
final class GroupAdmission {
    private final StateLimit limit;
    private final GroupCoordination groups;
    private final Supplier<ClusterImage> image;

    GroupAdmission(StateLimit limit, GroupCoordination groups, Supplier<ClusterImage> image) {
        this.limit = limit;
        this.groups = groups;
        this.image = image;
    }

    <Q extends ApiMessage> ApiHandler<Q> before(ApiHandler<Q> handler) {
        return (request, body) -> {
            if (!limit.isFull(StateKind.GROUPS)) {
                return handler.handle(request, body);
            }
            return Future.fromCompletionStage(isRefused(request)
                            .thenApplyAsync(
                                    refused -> refused ? refuse(request) : handler.handle(request, body),
                                    request.authorizerThreads()))
                    .compose(response -> response);
        };
    }

    private Future<@Nullable ApiMessage> refuse(ApiRequest request) {
        String cause = limit.refuse(StateKind.GROUPS);
        ApiMessage response =
                ErrorAnswers.of(request.api(), request.version(), request.body(), StateLimit.ERROR.exception());
        // The other responses have no field for the cause.
        if (response instanceof ConsumerGroupHeartbeatResponseData heartbeat) {
            heartbeat.setErrorMessage(cause);
        } else if (response instanceof StreamsGroupHeartbeatResponseData heartbeat) {
            heartbeat.setErrorMessage(cause);
        } else if (response instanceof ShareGroupHeartbeatResponseData heartbeat) {
            heartbeat.setErrorMessage(cause);
        } else if (response instanceof AlterShareGroupOffsetsResponseData altered) {
            altered.setErrorMessage(cause);
        }
        return Future.succeededFuture(response);
    }

    private CompletableFuture<Boolean> isRefused(ApiRequest request) {
        GroupRequestContext caller = GroupApi.caller(request);
        if (request.body() instanceof JoinGroupRequestData join) {
            return createsGroup(caller, join.groupId(), !join.memberId().isEmpty());
        }
        if (request.body() instanceof ConsumerGroupHeartbeatRequestData heartbeat) {
            return createsGroup(caller, heartbeat.groupId(), heartbeat.memberEpoch() != 0);
        }
        if (request.body() instanceof StreamsGroupHeartbeatRequestData heartbeat) {
            return createsGroup(caller, heartbeat.groupId(), heartbeat.memberEpoch() != 0);
        }
        if (request.body() instanceof ShareGroupHeartbeatRequestData heartbeat) {
            return createsGroup(caller, heartbeat.groupId(), heartbeat.memberEpoch() != 0);
        }
        if (request.body() instanceof AlterShareGroupOffsetsRequestData alter) {
            return isNew(caller, alter.groupId());
        }
        if (request.body() instanceof OffsetCommitRequestData commit) {
            return isCommitRefused(
                    caller,
                    commit.groupId(),
                    commit.generationIdOrMemberEpoch() >= 0,
                    commit.topics().stream()
                            .map(topic -> offsets(
                                    topic.name(),
                                    topic.topicId(),
                                    topic.partitions().stream().map(OffsetCommitRequestPartition::partitionIndex))));
        }
        TxnOffsetCommitRequestData commit = (TxnOffsetCommitRequestData) request.body();
        return isCommitRefused(
                caller,
                commit.groupId(),
                commit.generationIdOrMemberEpoch() >= 0,
                commit.topics().stream()
                        .map(topic -> offsets(
                                topic.name(),
                                topic.topicId(),
                                topic.partitions().stream().map(TxnOffsetCommitRequestPartition::partitionIndex))));
    }

    /** @param isMember as the request claims; the coordinator checks that */
    private CompletableFuture<Boolean> createsGroup(GroupRequestContext caller, String group, boolean isMember) {
        return isMember ? CompletableFuture.completedFuture(false) : isNew(caller, group);
    }

    private CompletableFuture<Boolean> isCommitRefused(
            GroupRequestContext caller, String group, boolean isMember, Stream<OffsetFetchRequestTopics> offsets) {
        if (isMember || limit.mayExistingGrow()) {
            return createsGroup(caller, group, isMember);
        }
        var wanted = new OffsetFetchRequestGroup().setGroupId(group).setTopics(offsets.toList());
        return groups.fetchOffsets(as(caller, ApiKeys.OFFSET_FETCH), wanted, false)
                .thenApply(found -> found.topics().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .anyMatch(partition -> partition.committedOffset() < 0));
    }

    /** None of a topic that does not exist: the handler has an error for those. */
    private OffsetFetchRequestTopics offsets(String name, Uuid id, Stream<Integer> partitions) {
        TopicView topic = image.get().topic(name, id);
        return topic == null
                ? new OffsetFetchRequestTopics()
                : new OffsetFetchRequestTopics()
                        .setName(topic.name())
                        .setTopicId(topic.id())
                        .setPartitionIndexes(partitions.toList());
    }

    /** Each kind of description finds only the groups of its protocol. After another error, the handler gets it too. */
    private CompletableFuture<Boolean> isNew(GroupRequestContext caller, String group) {
        short notFound = Errors.GROUP_ID_NOT_FOUND.code();
        return groups.describeGroups(as(caller, ApiKeys.DESCRIBE_GROUPS), List.of(group))
                .thenCombine(
                        groups.consumerGroupDescribe(as(caller, ApiKeys.CONSUMER_GROUP_DESCRIBE), List.of(group)),
                        (classic, consumer) -> classic.get(0).errorCode() == notFound
                                && consumer.get(0).errorCode() == notFound)
                .thenCombine(
                        groups.streamsGroupDescribe(as(caller, ApiKeys.STREAMS_GROUP_DESCRIBE), List.of(group), false),
                        (isNeither, streams) -> isNeither && streams.get(0).errorCode() == notFound)
                .thenCombine(
                        groups.shareGroupDescribe(as(caller, ApiKeys.SHARE_GROUP_DESCRIBE), List.of(group)),
                        (isNone, share) -> isNone && share.get(0).errorCode() == notFound);
    }

    private static GroupRequestContext as(GroupRequestContext caller, ApiKeys api) {
        return new GroupRequestContext(
                api,
                api.latestVersion(),
                caller.clientId(),
                caller.clientAddress(),
                caller.principal(),
                caller.listener(),
                caller.securityProtocol(),
                0);
    }
}
