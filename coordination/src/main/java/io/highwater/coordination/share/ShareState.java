package io.highwater.coordination.share;

import io.highwater.coordination.delivery.StateBatch;
import io.highwater.coordination.delivery.StateUpdate;
import java.util.List;
import org.apache.kafka.common.requests.ApiError;

/**
 * What a request to the share coordinator, or its response, says about one share partition. Each {@link StateRequest}
 * uses some of the fields.
 *
 * @param stateEpoch rises when an administrator sets the offsets
 * @param startOffset -1 before the first fetch
 * @param finishedCount finished offsets above the start offset; -1 if unknown
 */
public record ShareState(
        SharePartitionId id,
        ApiError error,
        int stateEpoch,
        int leaderEpoch,
        long startOffset,
        int finishedCount,
        List<StateBatch> batches) {
    /** Only names the partition, and the leader that asks. */
    public static ShareState of(SharePartitionId id, int leaderEpoch) {
        return new ShareState(id, ApiError.NONE, 0, leaderEpoch, -1, -1, List.of());
    }

    /** A response without state. */
    public static ShareState of(SharePartitionId id, ApiError error) {
        return new ShareState(id, error, 0, 0, -1, -1, List.of());
    }

    /** A request to store an update. */
    public static ShareState of(SharePartitionId id, int stateEpoch, int leaderEpoch, StateUpdate update) {
        return new ShareState(
                id,
                ApiError.NONE,
                stateEpoch,
                leaderEpoch,
                update.startOffset(),
                update.finishedCount(),
                update.batches());
    }
}
