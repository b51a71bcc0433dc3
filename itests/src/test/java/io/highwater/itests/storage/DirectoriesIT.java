package io.highwater.itests.storage;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.leader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ControlPlanes;
import io.highwater.storage.system.FileRules;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A broker with several log directories continues when one of them fails. */
@Tag("long")
@Tag("gate")
class DirectoriesIT {
    @Test
    @Tag("portable")
    void onlyThePartitionsOfAFailedDirectoryGetAnotherLeader(@TempDir Path temporary) throws Exception {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        Path kept = temporary.resolve("kept");
        Path lost = temporary.resolve("lost");
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .directory(temporary)
                .config("log.flush.offset.checkpoint.interval.ms", "200")
                .config("auto.leader.rebalance.enable", "false")
                .config(1, "log.dirs", kept + "," + lost)
                .start()) {
            cluster.createTopic("stays", List.of(List.of(1, 2)), Map.of());
            cluster.createTopic("goes", List.of(List.of(1, 2)), Map.of());
            Clients.writeNumbered(cluster.bootstrapServers(), "stays", 0, 10, Map.of());
            Clients.writeNumbered(cluster.bootstrapServers(), "goes", 0, 10, Map.of());
            move(cluster, "stays", lost);
            move(cluster, "stays", kept);
            move(cluster, "goes", lost);

            destroy(lost);

            cluster.await("goes", 0, leader(2).and(inSyncReplicas(2)));
            cluster.await("stays", 0, leader(1).and(fullyReplicated()));
            Clients.writeNumbered(cluster.bootstrapServers(), "stays", 10, 20, Map.of());
            Clients.writeNumbered(cluster.bootstrapServers(), "goes", 10, 20, Map.of());
            assertThat(Clients.readValues(cluster.bootstrapServers(), "stays")).hasSize(20);
            assertThat(Clients.readValues(cluster.bootstrapServers(), "goes")).hasSize(20);
            assertThat(cluster.broker(1).isRunning()).isTrue();
        }
    }

    @Test
    void replicasThatLoseTheirFilesHandOverAndAreCopiedAnew(@TempDir Path temporary) throws Exception {
        Path data = temporary.resolve("data");
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .directory(temporary)
                .config("auto.leader.rebalance.enable", "false")
                .config(1, "log.dirs", data.toString())
                .start()) {
            cluster.createTopic("stays", List.of(List.of(1)), Map.of());
            cluster.createTopic("goes", List.of(List.of(1, 2)), Map.of("segment.ms", "1", "min.insync.replicas", "2"));
            Clients.writeNumbered(cluster.bootstrapServers(), "goes", 0, 10, Map.of());

            cluster.createTopic("follows", List.of(List.of(2, 1, 3)), Map.of("segment.ms", "1"));
            Clients.writeNumbered(cluster.bootstrapServers(), "follows", 0, 10, Map.of());

            Files.move(data.resolve("follows-0"), temporary.resolve("also-away"));
            Clients.writeNumbered(cluster.bootstrapServers(), "follows", 10, 20, Map.of());
            Files.move(data.resolve("goes-0"), temporary.resolve("away"));
            Clients.writeNumbered(cluster.bootstrapServers(), "goes", 10, 20, Map.of());

            cluster.await("follows", 0, inSyncReplicas(1, 2, 3).and(fullyReplicated()));
            cluster.await("goes", 0, leader(2).and(fullyReplicated()));
            Clients.writeNumbered(cluster.bootstrapServers(), "stays", 0, 10, Map.of());
            assertThat(Clients.readValues(cluster.bootstrapServers(), "goes")).hasSize(20);
        }
    }

    @Test
    void theLastInSyncReplicaDoesNotLeadWithoutItsFiles(@TempDir Path temporary) throws Exception {
        Path data = temporary.resolve("data");
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(3)
                .directory(temporary)
                .config(1, "log.dirs", data.toString())
                .start()) {
            Map<String, Map<String, String>> topics = Map.of(
                    "eligible",
                    Map.of("min.insync.replicas", "2"),
                    "unclean",
                    Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            for (String topic : topics.keySet()) {
                cluster.createTopic(topic, List.of(List.of(1, 2)), Objects.requireNonNull(topics.get(topic)));
                Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 10, Map.of());
            }
            cluster.broker(2).stop();
            cluster.broker(1).stop();
            for (String topic : topics.keySet()) {
                Files.move(data.resolve(topic + "-0"), temporary.resolve(topic));
            }

            cluster.broker(1).start();
            cluster.broker(2).start();

            for (String topic : topics.keySet()) {
                cluster.await(topic, 0, inSyncReplicas(1, 2).and(fullyReplicated()));
                assertThat(Clients.readValues(cluster.bootstrapServers(), topic))
                        .hasSize(10);
            }
        }
    }

    private static void move(HighwaterTestCluster cluster, String topic, Path to)
            throws ExecutionException, InterruptedException {
        TopicPartitionReplica replica = new TopicPartitionReplica(topic, 0, 1);
        Clients.admin(cluster)
                .alterReplicaLogDirs(Map.of(replica, to.toString()))
                .all()
                .get();
        await().until(() -> to.toString()
                .equals(Clients.admin(cluster)
                        .describeReplicaLogDirs(List.of(replica))
                        .all()
                        .get()
                        .get(replica)
                        .getCurrentReplicaLogDir()));
        // The controller learns of a move after its end. Until then, a failure of the old directory would count.
        await().untilAsserted(() -> assertThat(to.resolve("meta.properties"))
                .content()
                .contains("directory.id="
                        + Objects.requireNonNull(ControlPlanes.of(cluster.broker(1))
                                        .image()
                                        .partition(topic, 0))
                                .directoryOf(1)));
    }

    /** Replaces the directory by a file, so that nothing can be written there, while the broker may be writing. */
    private static void destroy(Path directory) throws IOException {
        Files.move(directory, directory.resolveSibling("destroyed"));
        Files.createFile(directory);
    }
}
