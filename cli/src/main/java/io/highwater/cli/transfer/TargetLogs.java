package io.highwater.cli.transfer;

import io.highwater.storage.log.MoveState;
import java.io.IOException;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** What a {@link LaneWriter} asks the leaders of partitions. Each method but {@link #call} asks once, and fails if any of them does. */
interface TargetLogs {
    /**
     * The batches for one partition in one request.
     *
     * @param placing null unless they bring their offsets
     */
    record Payload(MemoryRecords records, @Nullable MoveState placing) {}

    /** As {@link ClusterRetries#call}. */
    <T> T call(String what, ClusterRetries.Attempt<T> attempt) throws IOException, InterruptedException;

    /**
     * Returns when the appends that the leaders have begun have moved their log ends, as after a stall of a disk. The result
     * has the last sequence number of each producer that they know.
     */
    Map<TopicIdPartition, Map<Long, Integer>> awaitAppends(Collection<TopicIdPartition> partitions)
            throws IOException, ExecutionException, InterruptedException;

    /** They count records that are not committed yet, which the high watermark does not. */
    Map<TopicIdPartition, Long> logEnds(Collection<TopicIdPartition> partitions)
            throws IOException, ExecutionException, InterruptedException;

    /** All kinds of batches below the high watermark, for some of the partitions. */
    Map<TopicIdPartition, BatchReader.Chunk> read(Map<TopicIdPartition, BatchReader.Range> ranges)
            throws IOException, ExecutionException, InterruptedException;

    /** Passes on each answer that comes, also if others fail. Without an answer, the batches may be stored or not. */
    void produce(
            Map<TopicIdPartition, Payload> payloads, BiConsumer<TopicIdPartition, PartitionProduceResponse> onAnswer)
            throws IOException, ExecutionException, InterruptedException;
}
