package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A broker that knows nothing of backups ends one with that reason, and commits and compaction go on. One of the last
 * release takes part.
 */
class BackupOfMixedClusterIT {
    private static final Path RELEASE = Path.of(System.getProperty("highwater.upgrade.from", ""));

    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aBrokerOfKafkaEndsTheBackup() throws Exception {
        BackupCommands commands = new BackupCommands(
                Map.of("highwater.backup.store", "file:" + Files.createDirectory(directory.resolve("backups"))));
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, Program.KAFKA), 1)
                .settings(
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "transaction.state.log.replication.factor=2")
                .build()) {
            cluster.node(1).addSettings(commands.store());
            cluster.node(2).install(Program.KAFKA, Program.KAFKA.classPath());
            cluster.nodes().forEach(node -> node.addSettings(Shop.SETTINGS));
            cluster.start();
            try (Shop shop = new Shop(cluster.admin(), cluster.servers(), 2)) {
                shop.order();

                for (NodeProcess asked : cluster.nodes()) {
                    assertThat(BackupCommands.errorOf(BackupCommands.tryBackup(asked.address())))
                            .containsIgnoringCase("broker 2")
                            .contains("runs Kafka");
                }

                shop.awaitCommitAndCompaction();
                assertThat(commands.ids()).isEmpty();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    @Tag("upgrade")
    void aHistoryGoesOnThroughARollingUpgrade(int upgradedFirst) throws Exception {
        BackupCommands commands =
                new BackupCommands(Map.of("highwater.backup.store", "file:" + directory.resolve("backups")));
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, Program.HIGHWATER), 1)
                .settings(
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "highwater.backup.keep=1",
                        "num.partitions=2")
                .build()) {
            for (NodeProcess node : cluster.nodes()) {
                node.addSettings(commands.store());
                node.install(Program.HIGHWATER, releaseClassPath());
            }
            cluster.start();
            Clients.writeNumbered(cluster.servers(), "orders", 0, 10, Map.of());
            BackupCommands.backUp(cluster.servers());

            for (NodeProcess node : List.of(cluster.node(upgradedFirst), cluster.node(3 - upgradedFirst))) {
                node.stop();
                node.install(Program.HIGHWATER);
                node.start();
                node.awaitServing();
                String id = BackupCommands.backUp(cluster.servers());

                assertThat(commands.ids()).containsExactly(id);
                commands.verify(id);
            }
        }
    }

    private static String releaseClassPath() {
        Path jars = RELEASE.resolve("console/target/dist/lib");
        assertThat(jars)
                .as("-Dhighwater.upgrade.from must be the absolute path of a built checkout")
                .isAbsolute()
                .isDirectory();

        return jars + "/*";
    }
}
