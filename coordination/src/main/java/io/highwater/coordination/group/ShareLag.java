package io.highwater.coordination.group;

import io.highwater.coordination.delivery.StateBatch;
import io.highwater.coordination.share.SharePartitionId;
import io.highwater.coordination.share.ShareState;
import io.highwater.coordination.share.StateRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseGroup;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponsePartition;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsResponseData.DescribeShareGroupOffsetsResponseTopic;

/**
 * Takes deleted records out of the lag of one share group. Kafka's coordinator counts from the stored start offset, which
 * follows the log start only while the group has members. Any thread.
 */
final class ShareLag {
    private final ShareGroupServices services;
    private final String groupId;

    private record Lagging(SharePartitionId id, DescribeShareGroupOffsetsResponsePartition described) {}

    ShareLag(ShareGroupServices services, String groupId) {
        this.services = services;
        this.groupId = groupId;
    }

    /** Changes the lags in the response. One stays as it is if the partition's leader does not answer. */
    CompletableFuture<DescribeShareGroupOffsetsResponseGroup> withoutDeletedRecords(
            DescribeShareGroupOffsetsResponseGroup group) {
        Map<TopicPartition, Lagging> lagging = new HashMap<>();
        for (DescribeShareGroupOffsetsResponseTopic topic : group.topics()) {
            for (DescribeShareGroupOffsetsResponsePartition partition : topic.partitions()) {
                if (partition.lag() > 0) {
                    int index = partition.partitionIndex();
                    lagging.put(
                            new TopicPartition(topic.topicName(), index),
                            new Lagging(new SharePartitionId(groupId, topic.topicId(), index), partition));
                }
            }
        }
        Map<TopicPartition, CompletableFuture<Long>> logStarts =
                services.logStarts().apply(lagging.keySet());
        CompletableFuture<?>[] corrected = lagging.entrySet().stream()
                .map(each -> logStarts
                        .getOrDefault(each.getKey(), CompletableFuture.completedFuture(-1L))
                        .thenCompose(logStart -> correct(each.getValue(), logStart)))
                .toArray(CompletableFuture<?>[]::new);
        return CompletableFuture.allOf(corrected).handle((done, unanswered) -> group);
    }

    private CompletableFuture<Void> correct(Lagging lagging, long logStart) {
        DescribeShareGroupOffsetsResponsePartition partition = lagging.described();
        long start = partition.startOffset();
        if (logStart <= start) {
            return CompletableFuture.completedFuture(null);
        }
        return batches(lagging.id()).thenAccept(batches -> {
            long finished = batches.stream()
                    .filter(batch -> batch.state().isFinished())
                    .mapToLong(
                            batch -> Math.min(batch.lastOffset() + 1, logStart) - Math.max(batch.firstOffset(), start))
                    .filter(count -> count > 0)
                    .sum();
            long deletedUnfinished = logStart - start - finished;
            partition.setLag(Math.max(0, partition.lag() - deletedUnfinished));
        });
    }

    /** Empty if none is finished. A read in the stored leader epoch changes nothing at the share coordinator. */
    private CompletableFuture<List<StateBatch>> batches(SharePartitionId id) {
        return services.states()
                .ask(StateRequest.SUMMARY, ShareState.of(id, 0))
                .thenCompose(summary -> summary.finishedCount() > 0
                        ? services.states().ask(StateRequest.READ, ShareState.of(id, summary.leaderEpoch()))
                        : CompletableFuture.completedFuture(summary))
                .thenApply(ShareState::batches);
    }
}
