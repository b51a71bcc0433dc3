package io.highwater.coordination.group;

import io.highwater.coordination.runtime.ShardReads;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.coordinator.common.runtime.CoordinatorOperationExceptionHelper;
import org.apache.kafka.coordinator.group.GroupCoordinatorShard;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the newest offsets of groups. Those that an open transaction is about to change get an error. */
final class StableOffsets {
    private static final Logger LOG = LoggerFactory.getLogger(StableOffsets.class);
    private static final String OPERATION = "FetchOffsets";

    private StableOffsets() {}

    /** @param version of the OffsetFetch request, which decides where an error stands */
    static ShardReads<GroupCoordinatorShard, OffsetFetchRequestGroup, OffsetFetchResponseGroup> reads(int version) {
        return new ShardReads<>(
                OPERATION,
                OffsetFetchRequestGroup::groupId,
                (shard, group) -> shard.fetchOffsets(group, Long.MAX_VALUE),
                (group, failure) -> OffsetFetchResponse.groupError(group, errorOf(group, failure), version));
    }

    private static Errors errorOf(OffsetFetchRequestGroup group, Throwable failure) {
        return switch (Errors.forException(failure)) {
            // Consumers before 3.9 do not retry the usual error for these, COORDINATOR_NOT_AVAILABLE.
            case UNKNOWN_TOPIC_OR_PARTITION, NOT_ENOUGH_REPLICAS, REQUEST_TIMED_OUT -> Errors.NOT_COORDINATOR;
            default ->
                CoordinatorOperationExceptionHelper.handleOperationException(
                        OPERATION, group, failure, (error, message) -> error, LOG);
        };
    }
}
