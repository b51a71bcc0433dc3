package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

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

/** A broker that knows nothing of backups ends one with that reason, and commits and compaction go on. */
class BackupOfMixedClusterIT {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void aBrokerOfKafkaEndsTheBackup() throws Exception {
        assertEndsTheBackup(Program.KAFKA, Program.KAFKA.classPath());
    }

    @Test
    @Tag("upgrade")
    void aBrokerOfAnOlderReleaseEndsTheBackup() throws Exception {
        Path jars = Path.of(System.getProperty("highwater.upgrade.from", ""), "console/target/dist/lib");
        assertThat(jars)
                .as("-Dhighwater.upgrade.from must be the absolute path of a built checkout")
                .isAbsolute()
                .isDirectory();

        assertEndsTheBackup(Program.HIGHWATER, jars + "/*");
    }

    private void assertEndsTheBackup(Program program, String classPath) throws Exception {
        BackupCommands commands = new BackupCommands(
                Map.of("highwater.backup.store", "file:" + Files.createDirectory(directory.resolve("backups"))));
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(List.of(Program.HIGHWATER, program), 1)
                .settings(
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "transaction.state.log.replication.factor=2")
                .build()) {
            cluster.node(1).addSettings(commands.store());
            cluster.node(2).install(program, classPath);
            cluster.nodes().forEach(node -> node.addSettings(Shop.SETTINGS));
            cluster.start();
            try (Shop shop = new Shop(cluster.admin(), cluster.servers(), 2)) {
                shop.order();

                for (NodeProcess asked : cluster.nodes()) {
                    assertThat(BackupCommands.errorOf(BackupCommands.tryBackup(asked.address())))
                            .containsIgnoringCase("broker 2")
                            .contains("Kafka", "older");
                }

                shop.awaitCommitAndCompaction();
                assertThat(commands.ids()).isEmpty();
            }
        }
    }
}
