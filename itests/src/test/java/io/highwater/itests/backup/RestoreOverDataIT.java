package io.highwater.itests.backup;

import static io.highwater.itests.backup.BackupCommands.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.storage.dir.FileTree;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.json.JsonObject;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The mark of an unfinished restore is no licence to delete what a node has written. */
@Tag("long")
class RestoreOverDataIT extends WithBackupStore {
    @ParameterizedTest(name = "killed: {0}, with its metadata log: {1}")
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void aMarkedDirectoryInWhichANodeHasRunIsRefused(boolean isKilled, boolean hasMetadata) throws Exception {
        JsonObject backup;
        try (HighwaterTestCluster cluster = cluster(1).start()) {
            backup = backUp(cluster);
        }
        try (RestoredNodes nodes = restored(backup)) {
            Clients.writeNumbered(nodes.servers(), "orders", 0, 3, Map.of());
            if (!isKilled) {
                nodes.stopHighwater(1);
            }
            nodes.killHighwater();
            Path data = nodes.data(1);
            if (!hasMetadata) {
                FileTree.delete(data.resolve("__cluster_metadata-0"));
            }
            Files.createDirectory(data.resolve("restore-not-finished"));
            var before = DiskImage.of(List.of(data)).segments();

            CommandRun again = BackupCommands.run(nodes.restoreCommand(backup.getString("id"), nodes.node(1)));

            assertThat(errorOf(again)).contains("a node has run");
            assertThat(DiskImage.of(List.of(data)).segments()).isEqualTo(before);
        }
    }
}
