package io.highwater.testkit;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Gives an emptied topic the partitions and settings with which a test wants to create it. */
final class TopicReuse {
    private final HighwaterTestCluster cluster;
    private final Admin admin;

    TopicReuse(HighwaterTestCluster cluster, Admin admin) {
        this.cluster = cluster;
        this.admin = admin;
    }

    /** @throws IllegalStateException if it has more partitions, or another number of replicas */
    void changeTo(NewTopic wanted) {
        String name = wanted.name();
        Map<Integer, List<Integer>> placed = Objects.requireNonNullElse(wanted.replicasAssignments(), Map.of());
        int partitions = placed.isEmpty() ? wanted.numPartitions() : placed.size();
        int replicas = placed.isEmpty()
                ? wanted.replicationFactor()
                : placed.values().iterator().next().size();
        int hasPartitions = cluster.partitionCount(name);
        int hasReplicas = cluster.state(name, 0).assignedReplicas().size();
        // -1 stands for the brokers' default.
        if ((partitions != -1 && partitions < hasPartitions) || (replicas != -1 && replicas != hasReplicas)) {
            throw new IllegalStateException("could not create the topic " + name + ": an earlier test has left it with "
                    + hasPartitions + " partitions of " + hasReplicas
                    + " replicas; use another name, or reset, which deletes it");
        }
        replaceSettings(name, Objects.requireNonNullElse(wanted.configs(), Map.of()));
        if (partitions > hasPartitions) {
            OwnClients.await(
                    admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                            .all(),
                    "add partitions to the topic " + name);
        }
        placed.forEach((index, brokers) -> {
            PartitionState now = cluster.await(name, index, PartitionCondition.hasLeader());
            if (!now.assignedReplicas().equals(brokers) || now.leader() != brokers.get(0)) {
                new LeaderMoves(cluster, admin).place(new TopicPartition(name, index), brokers);
            }
        });
        cluster.await(name, Math.max(partitions, hasPartitions) - 1, PartitionCondition.hasLeader());
    }

    private void replaceSettings(String topic, Map<String, String> wanted) {
        var resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        Map<String, String> present =
                ClusterInspection.newestImage(cluster.brokers()).orElseThrow().config(resource);
        if (present.equals(wanted)) {
            return;
        }
        List<AlterConfigOp> changes = Stream.concat(present.keySet().stream(), wanted.keySet().stream())
                .distinct()
                .map(name -> new AlterConfigOp(
                        new ConfigEntry(name, wanted.get(name)),
                        wanted.containsKey(name) ? AlterConfigOp.OpType.SET : AlterConfigOp.OpType.DELETE))
                .toList();
        OwnClients.await(
                admin.incrementalAlterConfigs(Map.of(resource, changes)).all(),
                "change the settings of the topic " + topic);
    }
}
