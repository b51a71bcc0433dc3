package io.highwater.cli.backup.restore;

import io.highwater.controlplane.format.RestoredCluster;
import io.highwater.controlplane.format.RestoredNode;
import io.highwater.storage.dir.CleanShutdown;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Tells the files of a node that has run from those of a restore, which the next restore may delete.
 *
 * <p>It does not notice single partitions that somebody has copied into the directory.
 */
final class NodeTraces {
    /** Only a started node writes these, and none starts on an unfinished restore. */
    private static final List<String> FILES = List.of(
            "__cluster_metadata-0/.highwater-flushed",
            ".highwater-headroom",
            ".highwater-caught-up",
            ".highwater-in-doubt",
            ".highwater-scrub",
            ".highwater-log-dirs",
            "backup-store-in-use");

    private NodeTraces() {}

    /**
     * A file that no restore has written; null if there is none.
     *
     * @param originalId of the cluster that has made the backup
     */
    static @Nullable Path find(Path directory, String originalId) throws IOException {
        if (originalId.equals(RestoredNode.clusterIdOf(directory))) {
            return directory.resolve("meta.properties");
        }
        CleanShutdown stop = CleanShutdown.read(directory);
        if (stop != null && stop.brokerEpoch() > RestoredCluster.BROKER_EPOCH) {
            return directory.resolve(CleanShutdown.FILE_NAME);
        }
        return FILES.stream()
                .map(directory::resolve)
                .filter(Files::exists)
                .findFirst()
                .orElse(null);
    }
}
