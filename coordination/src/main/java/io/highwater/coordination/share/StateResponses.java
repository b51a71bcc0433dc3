package io.highwater.coordination.share;

import io.highwater.coordination.delivery.RecordState;
import io.highwater.coordination.delivery.StateBatch;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DeleteShareGroupStateResponseData;
import org.apache.kafka.common.message.InitializeShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateResponseData;
import org.apache.kafka.common.message.ReadShareGroupStateSummaryResponseData;
import org.apache.kafka.common.message.WriteShareGroupStateResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.jspecify.annotations.Nullable;

/** Reads the responses to a {@link StateRequest}. */
public final class StateResponses {
    private final String group;
    private final Map<SharePartitionId, ShareState> states = new HashMap<>();

    /** @throws IllegalArgumentException if a delivery state is unknown */
    public StateResponses(String group, ApiMessage response) {
        this.group = group;
        if (response instanceof WriteShareGroupStateResponseData written) {
            written.results()
                    .forEach(topic -> topic.partitions()
                            .forEach(
                                    one -> add(topic.topicId(), one.partition(), one.errorCode(), one.errorMessage())));
        } else if (response instanceof InitializeShareGroupStateResponseData initialized) {
            initialized
                    .results()
                    .forEach(topic -> topic.partitions()
                            .forEach(
                                    one -> add(topic.topicId(), one.partition(), one.errorCode(), one.errorMessage())));
        } else if (response instanceof DeleteShareGroupStateResponseData deleted) {
            deleted.results()
                    .forEach(topic -> topic.partitions()
                            .forEach(
                                    one -> add(topic.topicId(), one.partition(), one.errorCode(), one.errorMessage())));
        } else if (response instanceof ReadShareGroupStateResponseData read) {
            read.results().forEach(topic -> topic.partitions().forEach(one -> add(topic.topicId(), one)));
        } else {
            ((ReadShareGroupStateSummaryResponseData) response)
                    .results()
                    .forEach(topic -> topic.partitions().forEach(one -> add(topic.topicId(), one)));
        }
    }

    /** What the response says about a partition; an error if it says nothing. */
    public ShareState of(SharePartitionId id) {
        ShareState state = states.get(id);
        return state != null
                ? state
                : ShareState.of(id, new ApiError(Errors.INVALID_REQUEST, "The share coordinator ignored the request."));
    }

    private void add(Uuid topicId, int partition, short errorCode, @Nullable String message) {
        SharePartitionId id = new SharePartitionId(group, topicId, partition);
        states.put(id, ShareState.of(id, new ApiError(errorCode, message)));
    }

    private void add(Uuid topicId, ReadShareGroupStateResponseData.PartitionResult read) {
        SharePartitionId id = new SharePartitionId(group, topicId, read.partition());
        List<StateBatch> batches = read.stateBatches().stream()
                .map(batch -> new StateBatch(
                        batch.firstOffset(),
                        batch.lastOffset(),
                        RecordState.of(batch.deliveryState()),
                        batch.deliveryCount()))
                .toList();
        ApiError error = new ApiError(read.errorCode(), read.errorMessage());
        states.put(id, new ShareState(id, error, read.stateEpoch(), 0, read.startOffset(), -1, batches));
    }

    private void add(Uuid topicId, ReadShareGroupStateSummaryResponseData.PartitionResult summary) {
        SharePartitionId id = new SharePartitionId(group, topicId, summary.partition());
        states.put(
                id,
                new ShareState(
                        id,
                        new ApiError(summary.errorCode(), summary.errorMessage()),
                        summary.stateEpoch(),
                        summary.leaderEpoch(),
                        summary.startOffset(),
                        summary.deliveryCompleteCount(),
                        List.of()));
    }
}
