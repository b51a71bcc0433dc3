package io.highwater.coordination.group;

import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.ShareStates;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.server.util.PartitionMetadataClient;

/**
 * What the coordinator of share groups asks of other brokers.
 *
 * @param highWatermarks of partitions, for the lag; each future fails with one of Kafka's exceptions if it is unknown
 * @param logStarts the same for their log start offsets
 * @param maxWaitingBytes the heap for requests that wait for {@code states}
 */
public record ShareGroupServices(
        ShareStates states,
        Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<Long>>> highWatermarks,
        Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<Long>>> logStarts,
        long maxWaitingBytes) {
    /** For a coordinator without a cluster around it. */
    public static final ShareGroupServices NONE = new ShareGroupServices(
            (request, partition) -> CompletableFuture.completedFuture(
                    ShareState.of(partition.id(), new ApiError(Errors.COORDINATOR_NOT_AVAILABLE))),
            partitions -> Map.of(),
            partitions -> Map.of(),
            Long.MAX_VALUE);

    PartitionMetadataClient asMetadataClient() {
        return new PartitionMetadataClient() {
            @Override
            public Map<TopicPartition, CompletableFuture<OffsetResponse>> listLatestOffsets(Set<TopicPartition> asked) {
                Map<TopicPartition, CompletableFuture<OffsetResponse>> responses = new HashMap<>();
                highWatermarks
                        .apply(asked)
                        .forEach((partition, found) -> responses.put(
                                partition,
                                found.handle((offset, failure) -> failure == null
                                        ? new OffsetResponse(offset, Errors.NONE)
                                        : new OffsetResponse(-1, Errors.forException(failure)))));
                return responses;
            }

            @Override
            public void close() {}
        };
    }
}
