package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;

/** In each turn a tiered partition gets a second replica, and loses it again once that is in sync. */
public final class NewReplicaLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final RemoteHistory history;

    public NewReplicaLoad(MeasuredCluster cluster, int segments) throws Exception {
        this.cluster = cluster;
        history = new RemoteHistory(cluster, segments);
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        reassign(List.of(1, 2));
        Turn turn =
                new Turn().value("new replica in sync, s", watch.seconds()).value("memory, MiB", cluster.memoryMiB());
        reassign(List.of(1));
        Path data = cluster.node(2).data();
        String name = history.partition().toString();
        Poll.until(name + " to leave " + data, () -> {
            try (Stream<Path> files = Files.list(data)) {
                return files.noneMatch(file -> file.getFileName().toString().startsWith(name));
            }
        });
        return turn;
    }

    @Override
    public void verify() throws Exception {
        history.verify();
    }

    private void reassign(List<Integer> replicas) throws Exception {
        Admin admin = cluster.clients().admin();
        TopicPartition partition = history.partition();
        admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        Poll.until("replicas " + replicas + " of " + partition + " to be in sync", () -> {
            var topics = admin.describeTopics(List.of(partition.topic()))
                    .allTopicNames()
                    .get();
            return topics.values().stream()
                    .allMatch(topic -> topic.partitions().get(0).isr().size() == replicas.size());
        });
    }
}
