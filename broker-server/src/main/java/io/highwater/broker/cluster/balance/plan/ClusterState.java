package io.highwater.broker.cluster.balance.plan;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;

/**
 * What the balancer knows of the cluster at one moment.
 *
 * @param brokers by id, ascending; each broker that a partition names is among them
 * @param partitions in the same order each time, so that equal clusters get equal plans
 * @param steadyMs for how long no broker has started or stopped
 * @param offline the replicas of running brokers that are offline and out of sync
 */
public record ClusterState(
        SortedMap<Integer, BrokerFacts> brokers,
        List<PartitionFacts> partitions,
        long steadyMs,
        List<OfflineReplica> offline) {
    /**
     * A replica that has been offline for so long.
     *
     * @param isRecovering whether it has only handed over (ADR 30), on a broker whose disks work
     */
    public record OfflineReplica(String topic, int partition, int broker, long offlineMs, boolean isRecovering) {
        String name() {
            return topic + "-" + partition;
        }
    }

    BrokerFacts broker(int id) {
        return Objects.requireNonNull(brokers.get(id));
    }

    /** Whether the replica on this broker has been down or offline for so long. */
    boolean isOutFor(PartitionFacts partition, int id, long ms) {
        String name = partition.name();
        return broker(id).isDownFor(ms)
                || offline.stream()
                        .filter(each -> each.broker == id && each.offlineMs >= ms)
                        .anyMatch(each -> name.equals(each.name()));
    }

    /** As if these moves had started. */
    ClusterState with(List<Move> moves) {
        Map<String, Move> byName = new HashMap<>();
        moves.forEach(move -> byName.put(move.partition().name(), move));
        List<PartitionFacts> then = new ArrayList<>(partitions);
        if (!moves.isEmpty()) {
            then.replaceAll(partition -> {
                Move move = byName.get(partition.name());
                return move == null ? partition : move.started();
            });
        }
        return new ClusterState(brokers, then, steadyMs, offline);
    }

    /** The brokers that have a replica. */
    Set<Integer> holders() {
        Set<Integer> ids = new HashSet<>();
        partitions.forEach(partition -> ids.addAll(partition.replicas()));
        return ids;
    }

    /** What reassignments under way still copy to each broker. */
    Map<Integer, Long> arrivingBytes() {
        Map<Integer, Long> bytes = new HashMap<>();
        for (PartitionFacts partition : partitions) {
            partition.adding().forEach(id -> bytes.merge(id, partition.bytesLeft(id), Long::sum));
        }
        return bytes;
    }
}
