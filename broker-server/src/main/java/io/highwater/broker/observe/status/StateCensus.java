package io.highwater.broker.observe.status;

import io.highwater.broker.limits.StateCounts;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.txn.TransactionCoordination;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Counts what this broker keeps. One thread, which waits for the coordinators. */
public final class StateCensus implements Supplier<StateCounts> {
    /** A coordinator that takes longer, or is loading, keeps its last count. */
    private static final long MAX_WAIT_MS = 2_000;

    private final int nodeId;
    private final Supplier<ClusterImage> image;
    private final Partitions partitions;
    private final GroupCoordination groups;
    private final TransactionCoordination transactions;
    private StateCounts last = StateCounts.NONE;

    public StateCensus(
            int nodeId,
            Supplier<ClusterImage> image,
            Partitions partitions,
            GroupCoordination groups,
            TransactionCoordination transactions) {
        this.nodeId = nodeId;
        this.image = image;
        this.partitions = partitions;
        this.groups = groups;
        this.transactions = transactions;
    }

    @Override
    public StateCounts get() {
        long inCluster = 0;
        long replicas = 0; // by the metadata, because their logs are created later
        for (TopicView topic : image.get().topics()) {
            for (PartitionView partition : topic.partitions()) {
                inCluster++;
                replicas += partition.assignedTo(nodeId) ? 1 : 0;
            }
        }
        long segments = replicas;
        long producers = 0;
        for (Partition partition : partitions.hosted()) {
            // Without the lock: an outdated size does no harm.
            segments += Math.max(0, partition.log().segmentCount() - 1);
            producers += partition.log().producerWeight();
        }
        groups.recount();
        last = new StateCounts(
                inCluster,
                replicas,
                segments,
                producers,
                await(new CoordinatedGroups(groups, partitions.clock()).count(), last.groups()),
                await(transactions.count(), last.transactionalIds()));
        return last;
    }

    private long await(CompletableFuture<Long> count, long otherwise) {
        return partitions
                .clock()
                .completeOnTimeout(count.exceptionally(failure -> otherwise), otherwise, MAX_WAIT_MS)
                .join();
    }
}
