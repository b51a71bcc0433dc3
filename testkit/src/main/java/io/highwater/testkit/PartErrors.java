package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignablePartitionResponse;
import org.apache.kafka.common.message.AlterPartitionReassignmentsResponseData.ReassignableTopicResponse;
import org.apache.kafka.common.message.AlterPartitionRequestData;
import org.apache.kafka.common.message.AlterPartitionResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.AlterShareGroupOffsetsResponseData.AlterShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsResponseData.DeleteShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.ElectLeadersResponseData;
import org.apache.kafka.common.message.ElectLeadersResponseData.PartitionResult;
import org.apache.kafka.common.message.ElectLeadersResponseData.ReplicaElectionResult;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupResponseData.MemberResponse;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetDeleteResponseData;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponsePartition;
import org.apache.kafka.common.message.OffsetDeleteResponseData.OffsetDeleteResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData.ShareAcknowledgeTopicResponse;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.jspecify.annotations.Nullable;

/** The responses that have an error field for the whole request, and one for each partition or member. */
final class PartErrors {
    private static final int LEAVE_BATCHED_FROM = 3;
    private static final int ADD_BATCHED_FROM = 4;

    /** In requests to a group's coordinator, all other errors are of the group. */
    private static final Set<Errors> OF_TOPICS = EnumSet.of(
            Errors.TOPIC_AUTHORIZATION_FAILED,
            Errors.UNKNOWN_TOPIC_OR_PARTITION,
            Errors.UNKNOWN_TOPIC_ID,
            Errors.UNSTABLE_OFFSET_COMMIT,
            Errors.GROUP_SUBSCRIBED_TO_TOPIC);

    private static final Set<Errors> OF_MEMBERS = EnumSet.of(Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_INSTANCE_ID);

    /** In requests to leaders and controllers, all other errors are of partitions. */
    private static final Set<Errors> OF_REQUESTS = EnumSet.of(
            Errors.CLUSTER_AUTHORIZATION_FAILED,
            Errors.GROUP_AUTHORIZATION_FAILED,
            Errors.UNSUPPORTED_VERSION,
            Errors.INVALID_REQUEST,
            Errors.UNKNOWN_SERVER_ERROR,
            Errors.REQUEST_TIMED_OUT,
            Errors.NOT_CONTROLLER,
            Errors.STALE_BROKER_EPOCH,
            Errors.SHARE_SESSION_NOT_FOUND,
            Errors.INVALID_SHARE_SESSION_EPOCH,
            Errors.SHARE_SESSION_LIMIT_REACHED);

    private final Errors error;
    private final short code;

    PartErrors(Errors error) {
        this.error = error;
        this.code = error.code();
    }

    /**
     * The response with the error for each part; null if the error is one of the whole request.
     *
     * @param session the partitions of the connection's share session
     */
    @Nullable
    ApiMessage answer(ApiRequest request, Map<RequestTopics.Topic, Set<Integer>> session) {
        ApiMessage body = request.body();
        short version = request.version();
        boolean ofTopic = OF_TOPICS.contains(error);
        boolean ofPartition = !OF_REQUESTS.contains(error);
        return switch (request.api()) {
            case OFFSET_FETCH -> ofTopic ? ofOffsetFetch((OffsetFetchRequestData) body, version) : null;
            case OFFSET_DELETE -> ofTopic ? ofOffsetDelete((OffsetDeleteRequestData) body) : null;
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                ofTopic ? ofDescribeShareGroupOffsets((DescribeShareGroupOffsetsRequestData) body) : null;
            case ALTER_SHARE_GROUP_OFFSETS ->
                ofTopic ? ofAlterShareGroupOffsets((AlterShareGroupOffsetsRequestData) body) : null;
            case DELETE_SHARE_GROUP_OFFSETS ->
                ofTopic ? ofDeleteShareGroupOffsets((DeleteShareGroupOffsetsRequestData) body) : null;
            case LEAVE_GROUP ->
                OF_MEMBERS.contains(error) && version >= LEAVE_BATCHED_FROM
                        ? ofLeaveGroup((LeaveGroupRequestData) body)
                        : null;
            case SHARE_FETCH -> ofPartition ? ofShareFetch((ShareFetchRequestData) body, session) : null;
            case SHARE_ACKNOWLEDGE -> ofPartition ? ofShareAcknowledge((ShareAcknowledgeRequestData) body) : null;
            case ALTER_PARTITION -> ofPartition ? ofAlterPartition((AlterPartitionRequestData) body) : null;
            case ALTER_PARTITION_REASSIGNMENTS ->
                ofPartition ? ofAlterPartitionReassignments((AlterPartitionReassignmentsRequestData) body) : null;
            case ELECT_LEADERS -> ofPartition ? ofElectLeaders((ElectLeadersRequestData) body) : null;
            case ADD_PARTITIONS_TO_TXN ->
                ofPartition && version >= ADD_BATCHED_FROM
                        ? ofAddPartitionsToTxn((AddPartitionsToTxnRequestData) body)
                        : null;
            case DESCRIBE_USER_SCRAM_CREDENTIALS ->
                ofPartition ? ofUsers((DescribeUserScramCredentialsRequestData) body) : null;
            default -> null;
        };
    }

    /** Null for a request for all topics, from which a broker leaves the failed ones out. */
    private @Nullable ApiMessage ofOffsetFetch(OffsetFetchRequestData asked, short version) {
        List<OffsetFetchResponseGroup> groups = new ArrayList<>();
        for (var group : OffsetFetchRequest.parse(MessageUtil.toByteBufferAccessor(asked, version), version)
                .groups()) {
            if (group.topics() == null) {
                return null;
            }
            var ofGroup = new OffsetFetchResponseGroup().setGroupId(group.groupId());
            for (var topic : group.topics()) {
                var failed =
                        new OffsetFetchResponseTopics().setName(topic.name()).setTopicId(topic.topicId());
                topic.partitionIndexes()
                        .forEach(one -> failed.partitions()
                                .add(new OffsetFetchResponsePartitions()
                                        .setPartitionIndex(one)
                                        .setCommittedOffset(-1)
                                        .setErrorCode(code)));
                ofGroup.topics().add(failed);
            }
            groups.add(ofGroup);
        }
        return new OffsetFetchResponse.Builder(groups).build(version).data();
    }

    private @Nullable ApiMessage ofDescribeShareGroupOffsets(DescribeShareGroupOffsetsRequestData asked) {
        var response = new DescribeShareGroupOffsetsResponseData();
        for (var group : asked.groups()) {
            if (group.topics() == null) {
                return null;
            }
            var ofGroup = new DescribeShareGroupOffsetsResponseGroup().setGroupId(group.groupId());
            for (var topic : group.topics()) {
                var failed = new DescribeShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
                topic.partitions()
                        .forEach(one -> failed.partitions()
                                .add(new DescribeShareGroupOffsetsResponsePartition()
                                        .setPartitionIndex(one)
                                        .setStartOffset(-1)
                                        .setErrorCode(code)));
                ofGroup.topics().add(failed);
            }
            response.groups().add(ofGroup);
        }
        return response;
    }

    private ApiMessage ofDeleteShareGroupOffsets(DeleteShareGroupOffsetsRequestData asked) {
        return new DeleteShareGroupOffsetsResponseData()
                .setResponses(asked.topics().stream()
                        .map(topic -> new DeleteShareGroupOffsetsResponseTopic()
                                .setTopicName(topic.topicName())
                                .setErrorCode(code))
                        .toList());
    }

    private @Nullable ApiMessage ofUsers(DescribeUserScramCredentialsRequestData asked) {
        if (asked.users() == null || asked.users().isEmpty()) {
            return null;
        }
        return new DescribeUserScramCredentialsResponseData()
                .setResults(asked.users().stream()
                        .map(user -> new DescribeUserScramCredentialsResult()
                                .setUser(user.name())
                                .setErrorCode(code))
                        .toList());
    }

    private ApiMessage ofLeaveGroup(LeaveGroupRequestData asked) {
        return new LeaveGroupResponseData()
                .setMembers(asked.members().stream()
                        .map(member -> new MemberResponse()
                                .setMemberId(member.memberId())
                                .setGroupInstanceId(member.groupInstanceId())
                                .setErrorCode(code))
                        .toList());
    }

    /** The acknowledgements in the request fail too, because they are not carried out. */
    private ApiMessage ofShareFetch(ShareFetchRequestData asked, Map<RequestTopics.Topic, Set<Integer>> session) {
        var response = new ShareFetchResponseData();
        session.forEach((topic, partitions) -> {
            var named = asked.topics().find(topic.id());
            var failed = new ShareFetchableTopicResponse().setTopicId(topic.id());
            for (int index : partitions) {
                var one = named == null ? null : named.partitions().find(index);
                boolean acknowledges =
                        one != null && !one.acknowledgementBatches().isEmpty();
                var partition = new ShareFetchResponseData.PartitionData()
                        .setPartitionIndex(index)
                        .setErrorCode(code)
                        .setAcknowledgeErrorCode(acknowledges ? code : Errors.NONE.code())
                        .setRecords(MemoryRecords.EMPTY);
                partition.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
                failed.partitions().add(partition);
            }
            response.responses().add(failed);
        });
        return response;
    }

    private ApiMessage ofAddPartitionsToTxn(AddPartitionsToTxnRequestData asked) {
        var response = new AddPartitionsToTxnResponseData();
        for (var transaction : asked.transactions()) {
            Map<TopicPartition, Errors> errors = new HashMap<>();
            AddPartitionsToTxnRequest.getPartitions(transaction.topics()).forEach(one -> errors.put(one, error));
            response.resultsByTransaction()
                    .add(AddPartitionsToTxnResponse.resultForTransaction(transaction.transactionalId(), errors));
        }
        return response;
    }

    private ApiMessage ofOffsetDelete(OffsetDeleteRequestData asked) {
        var response = new OffsetDeleteResponseData();
        for (var topic : asked.topics()) {
            var failed = new OffsetDeleteResponseTopic().setName(topic.name());
            topic.partitions()
                    .forEach(one -> failed.partitions()
                            .add(new OffsetDeleteResponsePartition()
                                    .setPartitionIndex(one.partitionIndex())
                                    .setErrorCode(code)));
            response.topics().add(failed);
        }
        return response;
    }

    private ApiMessage ofAlterShareGroupOffsets(AlterShareGroupOffsetsRequestData asked) {
        var response = new AlterShareGroupOffsetsResponseData();
        for (var topic : asked.topics()) {
            var failed = new AlterShareGroupOffsetsResponseTopic().setTopicName(topic.topicName());
            topic.partitions()
                    .forEach(one -> failed.partitions()
                            .add(new AlterShareGroupOffsetsResponsePartition()
                                    .setPartitionIndex(one.partitionIndex())
                                    .setErrorCode(code)));
            response.responses().add(failed);
        }
        return response;
    }

    private ApiMessage ofShareAcknowledge(ShareAcknowledgeRequestData asked) {
        var response = new ShareAcknowledgeResponseData();
        for (var topic : asked.topics()) {
            var failed = new ShareAcknowledgeTopicResponse().setTopicId(topic.topicId());
            topic.partitions()
                    .forEach(one -> failed.partitions()
                            .add(new ShareAcknowledgeResponseData.PartitionData()
                                    .setPartitionIndex(one.partitionIndex())
                                    .setErrorCode(code)));
            failed.partitions()
                    .forEach(one -> one.currentLeader().setLeaderId(-1).setLeaderEpoch(-1));
            response.responses().add(failed);
        }
        return response;
    }

    private ApiMessage ofAlterPartition(AlterPartitionRequestData asked) {
        var response = new AlterPartitionResponseData();
        for (var topic : asked.topics()) {
            var failed = new AlterPartitionResponseData.TopicData().setTopicId(topic.topicId());
            topic.partitions()
                    .forEach(one -> failed.partitions()
                            .add(new AlterPartitionResponseData.PartitionData()
                                    .setPartitionIndex(one.partitionIndex())
                                    .setErrorCode(code)));
            response.topics().add(failed);
        }
        return response;
    }

    private ApiMessage ofAlterPartitionReassignments(AlterPartitionReassignmentsRequestData asked) {
        var response = new AlterPartitionReassignmentsResponseData();
        for (var topic : asked.topics()) {
            var failed = new ReassignableTopicResponse().setName(topic.name());
            topic.partitions()
                    .forEach(one -> failed.partitions()
                            .add(new ReassignablePartitionResponse()
                                    .setPartitionIndex(one.partitionIndex())
                                    .setErrorCode(code)));
            response.responses().add(failed);
        }
        return response;
    }

    private @Nullable ApiMessage ofElectLeaders(ElectLeadersRequestData asked) {
        if (asked.topicPartitions() == null) {
            return null;
        }
        var response = new ElectLeadersResponseData();
        for (var topic : asked.topicPartitions()) {
            var failed = new ReplicaElectionResult().setTopic(topic.topic());
            topic.partitions()
                    .forEach(one -> failed.partitionResult()
                            .add(new PartitionResult().setPartitionId(one).setErrorCode(code)));
            response.replicaElectionResults().add(failed);
        }
        return response;
    }
}
