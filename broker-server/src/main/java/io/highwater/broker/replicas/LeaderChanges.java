package io.highwater.broker.replicas;

import io.highwater.broker.inspection.LeaderChangeField;
import io.highwater.broker.partition.LeaderSide;
import io.highwater.broker.partition.Partition;
import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.kafka.common.TopicPartition;

/**
 * Prepares leaders for an election that Highwater has planned, so that it loses no record with {@code acks=1}. Any thread.
 *
 * @param workers for what takes the locks of partitions
 */
public record LeaderChanges(Partitions partitions, Executor workers) {
    /** A partition whose followers need longer keeps its leader for now. */
    private static final long MAX_WAIT_MS = 2_000;

    private static final Backoff BACKOFF = new Backoff(2, 100);

    private record Prepared(TopicPartition name, LeaderSide leader, long offset) {}

    /** The answer to a question. */
    public CompletionStage<LeaderChangeField> prepare(LeaderChangeField asked) {
        Retry retry = new Retry(partitions.clock(), BACKOFF, MAX_WAIT_MS);
        return CompletableFuture.supplyAsync(() -> expectSuccessors(asked.partitions()), workers)
                .thenCompose(all -> retry.untilAsync(
                        partitions.clock(),
                        () -> CompletableFuture.completedFuture(readyOf(all)),
                        ready -> ready.size() == all.size()))
                .thenApply(ready -> new LeaderChangeField(asked.id(), ready));
    }

    private List<Prepared> expectSuccessors(List<TopicPartition> names) {
        List<Prepared> all = new ArrayList<>();
        for (TopicPartition name : names) {
            Partition partition =
                    partitions.lookup(name.topic(), name.partition()).partition();
            if (partition != null && partition.role().leading()) {
                all.add(new Prepared(
                        name, partition.leaderSide(), partition.leaderSide().expectSuccessor()));
            }
        }
        return all;
    }

    private static List<TopicPartition> readyOf(List<Prepared> all) {
        return all.stream()
                .filter(each -> !each.leader.awaitsFollowersAt(each.offset))
                .map(Prepared::name)
                .toList();
    }
}
