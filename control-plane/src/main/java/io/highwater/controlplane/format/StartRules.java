package io.highwater.controlplane.format;

import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.ControlPlaneException.Reason;
import io.highwater.controlplane.Hosts;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.quorum.StaticConfig;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a start may use the log directories, and format those that are not formatted. It formats only
 * directories without data, and only if the node is the only voter of its quorum or no controller. Otherwise a voter
 * whose disk is missing would vote with an empty log, and metadata could be lost. Other controllers can join a quorum
 * without a change of settings here. So a node counts as the only voter only if that is impossible: the voters are
 * static, or its address is on loopback and it does not expect others. Each refusal says what is wrong and how to repair it, on one line.
 */
final class StartRules {
    private static final String FORMAT = "highwater format -c FILE";

    private final NodeSettings settings;
    private final StaticConfig config;
    private final FirstVoters firstVoters;
    private final Path metadataDirectory;

    StartRules(NodeSettings settings, StaticConfig config, FirstVoters firstVoters) {
        this.firstVoters = firstVoters;
        this.settings = settings;
        this.config = config;
        this.metadataDirectory = settings.metadataLogDirectory();
    }

    /**
     * Checks them all.
     *
     * @param formatted those with a {@code meta.properties}
     * @param unformatted those without; unreadable directories are in neither
     * @param clusterId that the settings name, or null
     */
    void check(Set<Path> formatted, Set<Path> unformatted, @Nullable String clusterId) {
        checkPlaceOfMetadataLog();
        if (settings.isController()
                && formatted.contains(metadataDirectory)
                && !DirectoryContent.holdsFirstMetadata(metadataDirectory)) {
            throw refused("there is no metadata log in " + metadataDirectory + ", although it is formatted: set"
                    + " metadata.log.dir to the directory that holds " + DirectoryContent.METADATA_LOG
                    + "; if it is lost, see " + FirstVoters.MANUAL);
        }
        String formatCommand = formatCommand(formatted, clusterId);
        List<Path> withData = unformatted.stream()
                .filter(DirectoryContent::holdsData)
                .sorted()
                .toList();
        if (!withData.isEmpty()) {
            throw refused(list(withData) + " has lost its meta.properties: it holds data, but not whose. If it is this"
                    + " node's, " + formatCommand + " writes the file again");
        }
        if (!settings.isController() && formatted.isEmpty() && clusterId == null) {
            throw unknownCluster();
        }
        if (!unformatted.isEmpty() && settings.isController()) {
            checkEmpty(formatted, unformatted, formatCommand);
            if (!settings.isBroker() && formatted.isEmpty() && clusterId != null) {
                throw refused(list(unformatted) + " is empty, and the brokers of cluster " + clusterId
                        + " would forget their topics with this controller; if its disk is not mounted, mount it; if the"
                        + " cluster is new, run " + formatCommand);
            }
        }
    }

    /**
     * Checks that no other directory has the metadata log of this controller. With a second, empty one it would forget
     * all topics. A broker has only a copy, and can start with an empty one.
     *
     * @throws ControlPlaneException if another directory has one
     */
    void checkPlaceOfMetadataLog() {
        for (Path other : settings.isController() ? settings.logDirectories() : List.<Path>of()) {
            if (!other.equals(metadataDirectory) && DirectoryContent.holdsMetadataLog(other)) {
                throw refused(
                        DirectoryContent.holdsMetadataLog(metadataDirectory)
                                ? "there are two metadata logs, in " + metadataDirectory
                                        + " (where the settings want it)"
                                        + " and in " + other + ": move the directory " + DirectoryContent.METADATA_LOG
                                        + " that is not this cluster's elsewhere; if that is the first, also set"
                                        + " metadata.log.dir=" + other
                                : "the metadata log is in " + other + ", but the settings want it in "
                                        + metadataDirectory + ", where it would begin anew without any topic: set"
                                        + " metadata.log.dir=" + other);
            }
        }
    }

    /** Without --ignore-formatted, it would also format another directory whose disk is not mounted. */
    private static String formatCommand(Set<Path> formatted, @Nullable String clusterId) {
        if (!formatted.isEmpty()) {
            return FORMAT + " --ignore-formatted";
        }
        return FORMAT + (clusterId == null ? " -t CLUSTER_ID (the same id for all nodes of a cluster)" : "");
    }

    private void checkEmpty(Set<Path> formatted, Set<Path> unformatted, String formatCommand) {
        String mend = "; if its disk is not mounted, mount it; ";
        if (!isOnlyVoter()) {
            throw refused(list(unformatted) + " is empty, and " + otherControllers()
                    + ": without its data this one could outvote them" + mend + "if the node or the disk is new, run "
                    + formatCommand + (unformatted.contains(metadataDirectory) ? voterFlags() : ""));
        }
        if (!formatted.isEmpty() && unformatted.contains(metadataDirectory)) {
            throw refused("the metadata log's directory " + metadataDirectory
                    + " is empty although other directories of this node are formatted" + mend
                    + "if it is lost, " + formatCommand + " begins an empty metadata log, without any topic");
        }
        if (unformatted.contains(metadataDirectory) && firstVoters.othersCanJoin()) {
            throw refused(
                    list(unformatted) + " is empty, and other controllers may have joined this one since its first"
                            + " start: without its data it would begin a second, empty cluster" + mend
                            + "otherwise run " + FORMAT + voterFlags());
        }
    }

    private String voterFlags() {
        return config.staticVoters().isEmpty()
                ? ", with --standalone on the controller that begins a new cluster, or else with --no-initial-controllers"
                : "";
    }

    /** Whether this node is among the first voters. Any other one joins a cluster, which has its id already. */
    boolean foundsCluster(InitialVoters voters) {
        return settings.isController()
                && (!config.staticVoters().isEmpty() || voters.kind() != InitialVoters.Kind.JOINING);
    }

    ControlPlaneException unknownCluster() {
        return refused(list(settings.allDirectories())
                + " is not formatted, and this node needs the cluster id of the other nodes (cluster.id in their meta.properties); if its disk is not mounted, mount it; otherwise run "
                + FORMAT + " -t CLUSTER_ID, or set highwater.cluster.id");
    }

    boolean isOnlyVoter() {
        return config.staticVoters().isEmpty() ? firstVoters.isAloneByAddress() : firstVoters.isOnlyStaticVoter();
    }

    private String otherControllers() {
        return config.staticVoters().isEmpty()
                ? "there are controllers at "
                        + config.quorumBootstrapServers().stream()
                                .map(Hosts::withPort)
                                .collect(Collectors.joining(", "))
                : "the controllers are "
                        + new TreeSet<>(config.staticVoters().keySet())
                                .stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    private static String list(Collection<Path> paths) {
        return "log directory " + paths.stream().sorted().map(Path::toString).collect(Collectors.joining(", "));
    }

    private static ControlPlaneException refused(String sentence) {
        return new ControlPlaneException(Reason.NOT_FORMATTED, sentence);
    }
}
