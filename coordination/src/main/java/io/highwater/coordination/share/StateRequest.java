package io.highwater.coordination.share;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData;
import org.apache.kafka.common.message.DeleteShareGroupStateRequestData.DeleteStateData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData;
import org.apache.kafka.common.message.InitializeShareGroupStateRequestData.InitializeStateData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateRequestData.ReadStateData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryRequestData.ReadStateSummaryData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData;
import org.apache.kafka.common.message.WriteShareGroupStateRequestData.WriteStateData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;

/** The five APIs of the share coordinator, and how a {@link ShareState} travels in each. */
public enum StateRequest {
    INITIALIZE(ApiKeys.INITIALIZE_SHARE_GROUP_STATE),
    READ(ApiKeys.READ_SHARE_GROUP_STATE),
    WRITE(ApiKeys.WRITE_SHARE_GROUP_STATE),
    DELETE(ApiKeys.DELETE_SHARE_GROUP_STATE),
    SUMMARY(ApiKeys.READ_SHARE_GROUP_STATE_SUMMARY);

    private final ApiKeys api;

    StateRequest(ApiKeys api) {
        this.api = api;
    }

    public ApiKeys api() {
        return api;
    }

    /** One request for different partitions of a group. */
    public ApiMessage encode(String group, List<ShareState> partitions) {
        return switch (this) {
            case INITIALIZE ->
                new InitializeShareGroupStateRequestData()
                        .setGroupId(group)
                        .setTopics(byTopic(
                                partitions,
                                StateRequest::initialize,
                                (id, all) ->
                                        new InitializeStateData().setTopicId(id).setPartitions(all)));
            case READ ->
                new ReadShareGroupStateRequestData()
                        .setGroupId(group)
                        .setTopics(byTopic(
                                partitions,
                                StateRequest::read,
                                (id, all) -> new ReadStateData().setTopicId(id).setPartitions(all)));
            case WRITE ->
                new WriteShareGroupStateRequestData()
                        .setGroupId(group)
                        .setTopics(byTopic(
                                partitions,
                                StateRequest::write,
                                (id, all) -> new WriteStateData().setTopicId(id).setPartitions(all)));
            case DELETE ->
                new DeleteShareGroupStateRequestData()
                        .setGroupId(group)
                        .setTopics(byTopic(
                                partitions,
                                StateRequest::delete,
                                (id, all) ->
                                        new DeleteStateData().setTopicId(id).setPartitions(all)));
            case SUMMARY ->
                new ReadShareGroupStateSummaryRequestData()
                        .setGroupId(group)
                        .setTopics(byTopic(
                                partitions,
                                StateRequest::summary,
                                (id, all) -> new ReadStateSummaryData()
                                        .setTopicId(id)
                                        .setPartitions(all)));
        };
    }

    static <P, T> List<T> byTopic(
            List<ShareState> states, Function<ShareState, P> partition, BiFunction<Uuid, List<P>, T> topic) {
        Map<Uuid, List<P>> partitions = new LinkedHashMap<>();
        for (ShareState state : states) {
            partitions
                    .computeIfAbsent(state.id().topicId(), id -> new ArrayList<>())
                    .add(partition.apply(state));
        }
        List<T> topics = new ArrayList<>();
        partitions.forEach((id, all) -> topics.add(topic.apply(id, all)));
        return topics;
    }

    private static InitializeShareGroupStateRequestData.PartitionData initialize(ShareState state) {
        return new InitializeShareGroupStateRequestData.PartitionData()
                .setPartition(state.id().partition())
                .setStateEpoch(state.stateEpoch())
                .setStartOffset(state.startOffset());
    }

    private static ReadShareGroupStateRequestData.PartitionData read(ShareState state) {
        return new ReadShareGroupStateRequestData.PartitionData()
                .setPartition(state.id().partition())
                .setLeaderEpoch(state.leaderEpoch());
    }

    private static WriteShareGroupStateRequestData.PartitionData write(ShareState state) {
        return new WriteShareGroupStateRequestData.PartitionData()
                .setPartition(state.id().partition())
                .setStateEpoch(state.stateEpoch())
                .setLeaderEpoch(state.leaderEpoch())
                .setStartOffset(state.startOffset())
                .setDeliveryCompleteCount(state.finishedCount())
                .setStateBatches(state.batches().stream()
                        .map(batch -> new WriteShareGroupStateRequestData.StateBatch()
                                .setFirstOffset(batch.firstOffset())
                                .setLastOffset(batch.lastOffset())
                                .setDeliveryState(batch.state().id())
                                .setDeliveryCount((short) batch.deliveryCount()))
                        .toList());
    }

    private static DeleteShareGroupStateRequestData.PartitionData delete(ShareState state) {
        return new DeleteShareGroupStateRequestData.PartitionData()
                .setPartition(state.id().partition());
    }

    private static ReadShareGroupStateSummaryRequestData.PartitionData summary(ShareState state) {
        return new ReadShareGroupStateSummaryRequestData.PartitionData()
                .setPartition(state.id().partition())
                .setLeaderEpoch(state.leaderEpoch());
    }
}
