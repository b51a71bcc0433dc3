package io.highwater.coordination.group;

import io.highwater.coordination.runtime.StateAccount;
import io.highwater.coordination.runtime.StateRoom.Need;
import io.highwater.coordination.share.ShareCoordination;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ConsumerGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.OffsetCommitKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.ShareGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataKey;
import org.apache.kafka.coordinator.group.generated.StreamsGroupMemberMetadataValue;
import org.apache.kafka.coordinator.group.generated.StreamsGroupTopologyKey;
import org.apache.kafka.coordinator.group.streams.StreamsCoordinatorRecordHelpers;
import org.jspecify.annotations.Nullable;

/**
 * Estimates what a request would add to its group: it weighs the records that the request leads to, and subtracts those
 * that they replace. So a request that repeats what exists demands nothing. For one request.
 */
final class GroupDemands {
    /** A group without any record: its objects, and the first records. */
    private static final long GROUP_BYTES = 2_000;

    /** Of an offset's record without its three texts; at least that. */
    private static final int OFFSET_RECORD_BYTES = 30;

    private final GroupWeights weights;
    private final UnrecordedState unrecorded;
    private final Function<String, @Nullable StateAccount> accounts;
    private final String clientId;
    private final ToIntFunction<String> partitionsOf;

    /**
     * Estimates for one client.
     *
     * @param accounts by group id; null for a group that is not coordinated here
     * @param partitionsOf of a topic; 0 if it does not exist
     */
    GroupDemands(
            GroupWeights weights,
            UnrecordedState unrecorded,
            Function<String, @Nullable StateAccount> accounts,
            String clientId,
            ToIntFunction<String> partitionsOf) {
        this.weights = weights;
        this.unrecorded = unrecorded;
        this.accounts = accounts;
        this.clientId = clientId;
        this.partitionsOf = partitionsOf;
    }

    GroupDemand of(ApiMessage request) {
        if (request instanceof OffsetCommitRequestData commit) {
            return demand(commit.groupId(), commit.generationIdOrMemberEpoch() < 0, group -> commit(group, commit));
        }
        if (request instanceof TxnOffsetCommitRequestData commit) {
            return demand(commit.groupId(), commit.generationIdOrMemberEpoch() < 0, group -> commit(group, commit));
        }
        if (request instanceof ConsumerGroupHeartbeatRequestData beat && beat.memberEpoch() >= 0) {
            return demand(beat.groupId(), beat.memberEpoch() == 0, group -> heartbeat(group, beat));
        }
        if (request instanceof ShareGroupHeartbeatRequestData beat && beat.memberEpoch() >= 0) {
            return demand(beat.groupId(), beat.memberEpoch() == 0, group -> heartbeat(group, beat));
        }
        if (request instanceof StreamsGroupHeartbeatRequestData beat && beat.memberEpoch() >= 0) {
            return demand(beat.groupId(), beat.memberEpoch() == 0, group -> heartbeat(group, beat));
        }
        if (request instanceof JoinGroupRequestData join) {
            return demand(join.groupId(), join.memberId().isEmpty(), group -> join(group, join));
        }
        if (request instanceof SyncGroupRequestData sync && !sync.assignments().isEmpty()) {
            return demand(sync.groupId(), false, group -> sync(group, sync));
        }
        if (request instanceof AlterShareGroupOffsetsRequestData alter) {
            return demand(
                    alter.groupId(),
                    true,
                    group -> alter.topics()
                            .forEach(topic -> group.addShared(
                                    topic.topicName(), topic.partitions().size())));
        }
        return GroupDemand.NONE;
    }

    /** @param mayCreate whether the request creates a group that does not exist; the coordinator refuses the others */
    private GroupDemand demand(String id, boolean mayCreate, Consumer<Growth> request) {
        StateAccount account = accounts.apply(id);
        if (account == null) {
            return GroupDemand.NONE;
        }
        long groupBytes = account.bytes() + unrecorded.bytes(id);
        Growth growth = new Growth(id, account, mayCreate, mayCreate && groupBytes == 0);
        request.accept(growth);
        return growth.isNew
                ? new GroupDemand(growth.bytes + GROUP_BYTES + GroupWeights.text(id), Need.NEW, 0)
                : new GroupDemand(growth.bytes, growth.need, groupBytes);
    }

    private static void commit(Growth group, OffsetCommitRequestData request) {
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(one -> group.addOffset(topic.name(), one.partitionIndex(), one.committedMetadata())));
    }

    private static void commit(Growth group, TxnOffsetCommitRequestData request) {
        request.topics()
                .forEach(topic -> topic.partitions()
                        .forEach(one -> group.addOffset(topic.name(), one.partitionIndex(), one.committedMetadata())));
    }

    private void join(Growth group, JoinGroupRequestData request) {
        group.addUnrecorded(request.memberId(), UnrecordedState.bytesOf(request, clientId));
    }

    /** The assignments replace those in the group's record. */
    private static void sync(Growth group, SyncGroupRequestData request) {
        long bytes = request.assignments().stream()
                .mapToLong(one -> one.assignment().length)
                .sum();
        group.bytes += Math.max(0, bytes - group.account.bytes());
    }

    /** {@link BoundedAssignors} admit the assignments of a group that exists. */
    private void heartbeat(Growth group, ConsumerGroupHeartbeatRequestData request) {
        List<String> topics = Objects.requireNonNullElse(request.subscribedTopicNames(), List.of());
        group.add(
                new ConsumerGroupMemberMetadataKey().setMemberId(request.memberId()),
                request.memberId(),
                new ConsumerGroupMemberMetadataValue()
                        .setClientId(clientId)
                        .setInstanceId(request.instanceId())
                        .setRackId(request.rackId())
                        .setSubscribedTopicNames(topics)
                        .setSubscribedTopicRegex(request.subscribedTopicRegex()));
        if (group.isNew) {
            group.bytes += GroupWeights.PARTITION_BYTES
                    * topics.stream()
                            .distinct()
                            .mapToLong(partitionsOf::applyAsInt)
                            .sum();
        }
    }

    private void heartbeat(Growth group, ShareGroupHeartbeatRequestData request) {
        List<String> topics = Objects.requireNonNullElse(request.subscribedTopicNames(), List.of());
        group.add(
                new ShareGroupMemberMetadataKey().setMemberId(request.memberId()),
                request.memberId(),
                new ShareGroupMemberMetadataValue()
                        .setClientId(clientId)
                        .setRackId(request.rackId())
                        .setSubscribedTopicNames(topics));
        topics.stream().distinct().forEach(topic -> group.addShared(topic, partitionsOf.applyAsInt(topic)));
    }

    private void heartbeat(Growth group, StreamsGroupHeartbeatRequestData request) {
        var member = new StreamsGroupMemberMetadataValue()
                .setClientId(clientId)
                .setInstanceId(request.instanceId())
                .setRackId(request.rackId())
                .setProcessId(request.processId());
        if (request.userEndpoint() != null) {
            member.setUserEndpoint(new StreamsGroupMemberMetadataValue.Endpoint()
                    .setHost(request.userEndpoint().host()));
        }
        if (request.clientTags() != null) {
            request.clientTags()
                    .forEach(tag -> member.clientTags()
                            .add(new StreamsGroupMemberMetadataValue.KeyValue()
                                    .setKey(tag.key())
                                    .setValue(tag.value())));
        }
        group.add(new StreamsGroupMemberMetadataKey().setMemberId(request.memberId()), request.memberId(), member);
        group.addUnrecorded(request.memberId(), UnrecordedState.bytesOf(request));
        if (request.topology() != null) {
            group.add(
                    new StreamsGroupTopologyKey(),
                    "",
                    StreamsCoordinatorRecordHelpers.convertToStreamsGroupTopologyRecord(request.topology()));
            if (group.isNew) {
                group.bytes += GroupWeights.TASK_BYTES * TopologyLimits.tasks(request.topology(), partitionsOf);
            }
        }
    }

    /** What the request adds to one group. Its keys leave out the group's id, which may be long. */
    private final class Growth {
        final String id;
        final StateAccount account;
        final boolean isOutsider;
        final boolean isNew;
        final StateAccount.Additions offsets;
        String offsetTopic = "";

        @Nullable
        ByteBuffer offsetKey;

        long bytes;
        Need need = Need.UPKEEP;

        /** @param isOutsider whether the client is no member yet */
        Growth(String id, StateAccount account, boolean isOutsider, boolean isNew) {
            this.id = id;
            this.account = account;
            this.offsets = account.new Additions();
            this.isOutsider = isOutsider;
            this.isNew = isNew;
        }

        void add(ApiMessage key, String memberId, ApiMessage value) {
            bytes += account.growth(encode(key), weights.weigh((long) id.length() + memberId.length(), value));
        }

        void addUnrecorded(String memberId, long memberBytes) {
            bytes += Math.max(0, memberBytes - unrecorded.bytes(id, memberId));
        }

        /** An offset that is named again counts as new, because the coordinator makes a record of each. Hot. */
        void addOffset(String topic, int partition, @Nullable String metadata) {
            if (offsetKey == null || !topic.equals(offsetTopic)) {
                offsetTopic = topic;
                offsetKey = encode(new OffsetCommitKey().setTopic(topic));
            }
            offsetKey.putInt(offsetKey.limit() - Integer.BYTES, partition); // the key's last field
            long weight = GroupWeights.offsetBytes((long) OFFSET_RECORD_BYTES
                    + id.length()
                    + topic.length()
                    + (metadata == null ? 0 : metadata.length()));
            bytes += offsets.growth(offsetKey, weight);
            need = isOutsider ? Need.EXTENSION : Need.UPKEEP;
        }

        void addShared(String topic, int partitions) {
            long known =
                    account.sharedBytes(GroupWeights.sharedPartitionsOf(topic)) / GroupWeights.SHARED_PARTITION_BYTES;
            if (partitions > known) {
                bytes += (partitions - known) * ShareCoordination.newPartitionBytes(id.length());
                need = Need.EXTENSION;
            }
        }

        private static ByteBuffer encode(ApiMessage key) {
            return ByteBuffer.wrap(MessageUtil.toCoordinatorTypePrefixedBytes(key));
        }
    }
}
