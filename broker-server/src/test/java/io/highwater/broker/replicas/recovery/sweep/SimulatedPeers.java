package io.highwater.broker.replicas.recovery.sweep;

import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.recovery.PeerLog;
import io.highwater.broker.replicas.recovery.PeerLogs;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.LogExtent;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;

/** Asks the other simulated brokers directly. */
record SimulatedPeers(SimulatedCluster cluster) implements PeerLogs {

    /** A copy of the records; returns their lease. */
    static MemoryRecords take(FetchOutcome outcome) {
        try {
            return MemoryRecords.readableRecords(
                    ByteBuffer.allocate(outcome.slice().sizeBytes())
                            .put(outcome.slice().view())
                            .flip());
        } finally {
            outcome.slice().release();
        }
    }

    @Override
    public Future<Map<PartitionView, LogExtent>> logEnds(int brokerId, Collection<PartitionView> partitions) {
        SimulatedNode node = cluster.node(brokerId);
        if (node == null) {
            return Future.failedFuture("no response");
        }
        PartitionView view = partitions.iterator().next();
        Partition other = node.partition();
        LogExtent extent = other != null
                ? other.followerSide().extent(view.leaderEpoch())
                : node.partitions.hasFailed(view.topicId(), 0) ? LogExtent.UNKNOWN : null;
        return Future.succeededFuture(extent == null ? Map.of() : Map.of(view, extent));
    }

    @Override
    public PeerLog log(int brokerId, Partition local) {
        return new PeerLog() {
            @Override
            public int brokerId() {
                return brokerId;
            }

            @Override
            public Read read(long offset, int maxBytes) {
                Partition other = cluster.partition(brokerId);
                if (other == null) {
                    return Read.refused(Errors.NETWORK_EXCEPTION);
                }
                FetchOutcome outcome = other.fetch(
                        new FetchSpec(offset, maxBytes, true, -1, -1, Isolation.HIGH_WATERMARK, false, null));
                MemoryRecords records = outcome.isRemote() ? cluster.store.read(other, offset) : take(outcome);
                return outcome.error() == Errors.NONE || outcome.isRemote()
                        ? Read.of(outcome.logStartOffset(), outcome.highWatermark(), records)
                        : Read.refused(outcome.error(), outcome.damageEndOffset());
            }
        };
    }
}
