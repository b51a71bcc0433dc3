package io.highwater.cli.image;

import io.highwater.broker.config.InvalidSettingException;
import io.highwater.broker.config.Quorum;
import io.highwater.controlplane.format.InitialVoters;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a container formats its empty log directories.
 *
 * @param isNew whether the first log directory is not formatted. Otherwise only another one can be new
 * @param clusterId null if the directories have it
 * @param voters the first voters of a dynamic quorum; null if no variable names them
 * @param users to store in a new metadata log
 */
public record ImageFormat(
        boolean isNew, @Nullable String clusterId, @Nullable InitialVoters voters, List<FirstUser> users) {
    static final String CLUSTER_ID = "highwater.cluster.id";

    /** Compose files for apache/kafka rely on this default, also for nodes that are only brokers. */
    private static final String DEFAULT_CLUSTER_ID = "5L6g3nShT-eMCtK--X86sw";

    /** The id of the node that begins a dynamic quorum, or none if it exists already. */
    private static final String FIRST_VOTER = "HIGHWATER_FIRST_VOTER";

    static ImageFormat of(
            ImageVariables variables,
            DraftSettings settings,
            @Nullable Path file,
            List<String> logDirectories,
            List<FirstUser> users) {
        String given = variables.get("CLUSTER_ID", "KAFKA_CLUSTER_ID", "KAFKA_KRAFT_CLUSTER_ID");
        String stored = Stream.concat(logDirectories.stream(), Stream.of(settings.get("metadata.log.dir")))
                .filter(directory -> !directory.isEmpty())
                .map(directory -> ImageFiles.identity(Path.of(directory), "cluster.id"))
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse("");
        if (ImageFiles.isFormatted(Path.of(logDirectories.get(0)))) {
            if (!given.isEmpty() && !given.equals(stored)) {
                variables.note("the cluster id " + given + " is ignored: the data have " + stored);
            }
            // A variable that begins a quorum is left over from the first start.
            return new ImageFormat(
                    false, null, variables.get(FIRST_VOTER).equals("none") ? InitialVoters.joining() : null, List.of());
        }
        if (stored.isEmpty() && file != null) {
            refuseDataOfOlderImage(variables, settings, file);
        }
        String clusterId = Stream.of(given.strip(), settings.get(CLUSTER_ID), stored)
                .filter(id -> !id.isEmpty())
                .findFirst()
                .orElse(null);
        if (clusterId == null) {
            clusterId = DEFAULT_CLUSTER_ID;
            variables.note("CLUSTER_ID is not set: formatting with " + clusterId
                    + ", as apache/kafka does. All nodes of a cluster need the same id");
        }
        // Voters and first users belong to the metadata, which only controllers format.
        boolean isController = !settings.has(DraftSettings.ROLES)
                || settings.get(DraftSettings.ROLES).contains("controller");
        return new ImageFormat(
                true,
                clusterId,
                voters(variables, settings, file != null, isController),
                isController ? users : List.of());
    }

    private static @Nullable InitialVoters voters(
            ImageVariables variables, DraftSettings settings, boolean hasFile, boolean isController) {
        String first = variables.get(FIRST_VOTER);
        String listed = variables.get(BitnamiConventions.INITIAL_CONTROLLERS);
        if (first.equals("none")) {
            return InitialVoters.joining();
        } else if (!first.matches("\\d*")) {
            throw new InvalidSettingException(FIRST_VOTER, FIRST_VOTER + " is a node id or none, not " + first);
        } else if (first.isEmpty() || !listed.isEmpty() || settings.has(Quorum.VOTERS)) {
            variables.nameIgnored(FIRST_VOTER, "the voters are listed");
            return listed.isEmpty() || !isController ? null : InitialVoters.listed(listed);
        } else if (first.equals(settings.get("node.id", "broker.id"))) {
            return InitialVoters.standalone();
        } else if (hasFile || settings.has(DraftSettings.ROLES)) {
            return InitialVoters.joining();
        }
        variables.nameIgnored(FIRST_VOTER, "without roles, one node runs alone");
        return null;
    }

    /** Older images found {@code log.dirs} in a file only in its plainest form, and otherwise used their own folders. */
    private static void refuseDataOfOlderImage(ImageVariables variables, DraftSettings settings, Path file) {
        if (!variables.get("KAFKA_LOG_DIRS", "KAFKA_LOG_DIR").isEmpty()) {
            return;
        }
        for (String older : List.of(DataFolder.OWN, DataFolder.BITNAMI)) {
            if (ImageFiles.isFormatted(variables.files().at(older))
                    && !Pattern.compile("(?m)^ *log\\.dirs? *=")
                            .matcher(ImageFiles.content("log.dirs", file))
                            .find()) {
                throw new InvalidSettingException(
                        "log.dirs",
                        file + " names " + settings.get("log.dirs", "log.dir") + ", but the data are in " + older
                                + "; set KAFKA_LOG_DIRS");
            }
        }
    }
}
