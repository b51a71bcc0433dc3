package io.highwater.controlplane.format;

import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.quorum.MetadataLogRepair;
import io.highwater.controlplane.quorum.StaticConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the identity of a node: {@code meta.properties} in each directory and the first snapshot of the
 * metadata log. Blocks on the disk. An interrupted formatting can be repeated.
 */
public final class NodeFormat {
    private NodeFormat() {}

    /**
     * Checks whether {@link #readOrFormat} would succeed. Writes nothing.
     *
     * @param clusterId that the settings name, or null
     * @throws ControlPlaneException with what is wrong and how to mend it, on one line
     */
    public static void check(NodeSettings settings, @Nullable String clusterId) {
        load(settings).requireStartable(clusterId);
    }

    /** Like {@link #check}, for a start after {@link #formatForStart}. Asks no other controller. */
    public static void checkWithFormat(
            NodeSettings settings, @Nullable String clusterId, @Nullable InitialVoters voters) {
        FormattedDirectories directories = load(settings);
        if (directories.complete()) {
            check(settings, clusterId);
        } else {
            directories.requireFormattable(clusterId, voters);
        }
    }

    /** Damage of the metadata log that a start could not repair. Reads all of it, and writes nothing. */
    public static Optional<String> findMetadataDamage(NodeSettings settings) {
        Path directory = settings.metadataLogDirectory().resolve(DirectoryContent.METADATA_LOG);
        try {
            return MetadataLogRepair.findRefusal(settings, directory);
        } catch (IOException failed) {
            return Optional.of("cannot read the metadata log in " + directory + ": " + failed);
        }
    }

    /** Any damage of a stopped metadata log, by the log's own directory. Reads all of it, and writes nothing. */
    public static Optional<String> checkMetadataLog(Path directory) throws IOException {
        return MetadataLogRepair.findDamage(directory);
    }

    /** Whether {@link #readOrFormat} formats an empty directory beside formatted ones. */
    public static boolean formatsAtStart(NodeSettings settings) {
        StaticConfig config = new StaticConfig(settings.properties());
        return !settings.isController()
                || new StartRules(settings, config, new FirstVoters(settings, config, FirstVoters.Wording.FLAGS))
                        .isOnlyVoter();
    }

    /** Whether all readable directories are formatted. */
    public static boolean isFormatted(NodeSettings settings) {
        return load(settings).complete();
    }

    /**
     * Formats the directories that are not formatted yet. One with data gets its old directory id back, from the metadata
     * log.
     *
     * @param clusterId the cluster; null for the one of the other directories or, on one of the first voters, a new one
     * @param voters null if the user has named none; see {@link FirstVoters}
     * @throws ControlPlaneException if all are formatted already, or one cannot be written
     */
    public static NodeIdentity format(
            NodeSettings settings,
            @Nullable String clusterId,
            @Nullable InitialVoters voters,
            FirstMetadata first,
            OtherControllers others) {
        return load(settings).format(clusterId, voters, first, others);
    }

    /** As the command's format, but only the single voter of a quorum gets a new cluster id. */
    public static NodeIdentity formatForStart(
            NodeSettings settings,
            @Nullable String clusterId,
            @Nullable InitialVoters voters,
            OtherControllers others) {
        FormattedDirectories directories = load(settings);
        directories.requireClusterIdUnlessAlone(clusterId, voters);
        return directories.format(clusterId, voters, FirstMetadata.DEFAULT, others);
    }

    /**
     * Used by each start: reads the identity of all directories, and formats empty ones, if this node is the only voter
     * of its quorum or no controller. On a first start without {@code controller.quorum.voters} it becomes the only
     * voter of a dynamic quorum.
     *
     * @param clusterId the cluster that empty directories join, or null; then a single voter begins a new one
     * @throws ControlPlaneException as {@link #check}; then nothing was written
     */
    public static NodeIdentity readOrFormat(NodeSettings settings, @Nullable String clusterId) {
        FormattedDirectories directories = load(settings);
        directories.requireStartable(clusterId);
        directories = directories.withDirectoryIds();
        return directories.complete()
                ? directories.identity(false)
                : directories.format(clusterId, null, FirstMetadata.DEFAULT, OtherControllers.NOT_ASKED);
    }

    private static FormattedDirectories load(NodeSettings settings) {
        RestoredNode.requireFinished(settings);
        return FormattedDirectories.load(settings);
    }
}
