package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka passes this too: see {@link Program#TESTED}. */
@Tag("long")
class VanishedDirectoryIT {
    @Test
    void anIdleLogDirectoryGoesOfflineIfItIsRemovedOrReplacedByAFile(@TempDir Path root) throws Exception {
        Path removed = root.resolve("removed");
        Path replaced = root.resolve("replaced");
        try (ProcessCluster cluster =
                ProcessCluster.in(root).nodes(1, Program.TESTED).build()) {
            cluster.node(1)
                    .addSettings(
                            "log.dirs=" + cluster.data(1) + "," + removed + "," + replaced,
                            "replica.high.watermark.checkpoint.interval.ms=100");
            cluster.start();
            cluster.admin()
                    .createTopics(List.of(new NewTopic("idle", 3, (short) 1)))
                    .all()
                    .get();
            assertThat(Clients.readValues(cluster.servers(), "idle")).isEmpty();
            for (Path directory : List.of(removed, replaced)) {
                await().untilAsserted(() -> assertThat(directory.resolve("replication-offset-checkpoint"))
                        .content()
                        .contains("idle"));
            }

            Files.move(removed, root.resolve("first"));
            Files.move(replaced, root.resolve("second"));
            Files.createFile(replaced);

            await().untilAsserted(() -> assertThat(Clients.described(cluster.admin(), "idle"))
                    .filteredOn(partition -> partition.leader() == null)
                    .hasSize(2));
            assertThat(offline(cluster)).containsExactlyInAnyOrder(removed, replaced);
        }
    }

    private static List<Path> offline(ProcessCluster cluster) throws Exception {
        return cluster
                .admin()
                .describeLogDirs(List.of(1))
                .allDescriptions()
                .get()
                .getOrDefault(1, Map.of())
                .entrySet()
                .stream()
                .filter(directory -> directory.getValue().error() != null)
                .map(directory -> Path.of(directory.getKey()))
                .toList();
    }
}
