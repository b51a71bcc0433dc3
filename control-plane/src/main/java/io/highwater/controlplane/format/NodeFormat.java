package io.highwater.controlplane.format;

import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import java.util.List;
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
        FormattedDirectories directories = FormattedDirectories.load(settings);
        directories.requireStartable(clusterId);
        if (directories.complete()) {
            var unused = directories.identity(false);
        }
    }

    /** Like {@link #check}, for a start after {@link #format(NodeSettings, String)}. */
    public static void checkWithFormat(NodeSettings settings, @Nullable String clusterId) {
        FormattedDirectories directories = FormattedDirectories.load(settings);
        if (directories.complete()) {
            check(settings, clusterId);
        } else {
            directories.requireFormattable(clusterId);
        }
    }

    /** Whether all readable directories are formatted. */
    public static boolean isFormatted(NodeSettings settings) {
        return FormattedDirectories.load(settings).complete();
    }

    /**
     * Formats the directories that are not formatted yet, for the feature levels of release 4.4. One with data gets its
     * old directory id back, from the metadata log.
     *
     * @param clusterId the cluster; null for the one of the other directories or, on one of the first voters, a new one
     * @param voters the first voters; ignored if {@code controller.quorum.voters} is set
     * @throws ControlPlaneException if all are formatted already, or one cannot be written
     */
    public static NodeIdentity format(NodeSettings settings, @Nullable String clusterId, InitialVoters voters) {
        return format(settings, clusterId, voters, List.of());
    }

    /**
     * The same with the first users, for clusters whose brokers log in as one of them.
     *
     * @param voters null for those that {@link #readOrFormat} would assume
     * @param scramUsers for example {@code SCRAM-SHA-512=[name=alice,password=secret]}, as for Kafka's storage tool
     */
    public static NodeIdentity format(
            NodeSettings settings,
            @Nullable String clusterId,
            @Nullable InitialVoters voters,
            List<String> scramUsers) {
        FormattedDirectories directories = FormattedDirectories.load(settings);
        return directories.format(clusterId, voters == null ? directories.likelyVoters() : voters, scramUsers);
    }

    /**
     * As {@link #format(NodeSettings, String, InitialVoters)}, with the voters that {@link #readOrFormat} would assume. Only the single voter of a quorum gets a new cluster id.
     */
    public static NodeIdentity format(NodeSettings settings, @Nullable String clusterId) {
        FormattedDirectories directories = FormattedDirectories.load(settings);
        directories.requireClusterIdUnlessAlone(clusterId);
        return directories.format(clusterId, directories.likelyVoters(), List.of());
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
        FormattedDirectories directories = FormattedDirectories.load(settings);
        directories.requireStartable(clusterId);
        return directories.complete()
                ? directories.identity(false)
                : directories.format(clusterId, directories.likelyVoters(), List.of());
    }
}
