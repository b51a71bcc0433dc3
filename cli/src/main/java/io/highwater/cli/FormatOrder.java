package io.highwater.cli;

import io.highwater.broker.boot.DirectoryRights;
import io.highwater.broker.boot.Node;
import io.highwater.broker.boot.NodeFormatting;
import io.highwater.broker.boot.OfflineDirectories;
import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.ControlPlaneException;
import io.highwater.controlplane.LogDirectoryIdentity;
import io.highwater.controlplane.NodeIdentity;
import io.highwater.controlplane.NodeSettings;
import io.highwater.controlplane.format.FirstMetadata;
import io.highwater.controlplane.format.InitialVoters;
import io.highwater.controlplane.format.NodeFormat;
import java.io.PrintStream;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * How the empty log directories of a node are to be formatted.
 *
 * @param clusterId null for a new one
 * @param skipsFormatted whether directories that are formatted or unusable are left out, instead of being an error
 */
record FormatOrder(
        @Nullable String clusterId, @Nullable InitialVoters voters, FirstMetadata metadata, boolean skipsFormatted) {
    /** Prints what it has done. The file is that of the settings, if there is one. */
    void carryOut(BrokerConfig config, @Nullable Path file, PrintStream out) {
        NodeSettings settings = Node.settings(config);
        boolean skipsSome = false;
        if (skipsFormatted) { // as scripts do before each start
            OfflineDirectories offline = OfflineDirectories.forFormat(settings);
            offline.sentences().forEach(sentence -> out.println("warning: " + sentence));
            settings = offline.usable();
            skipsSome = !offline.causes().isEmpty();
        }
        RootWarning.of(file, settings.allDirectories()).ifPresent(out::println);
        try {
            if (skipsFormatted && NodeFormat.isFormatted(settings)) {
                NodeFormat.check(settings, clusterId);
                out.println((skipsSome ? "All other" : "All") + " log directories are formatted already.");
                return;
            }
            DirectoryRights.require(settings.allDirectories());
            NodeIdentity identity =
                    NodeFormat.format(settings, clusterId, voters, metadata, NodeFormatting.otherControllers(config));
            out.println("Formatted for node " + identity.nodeId() + " of cluster " + identity.clusterId() + ":");
            for (LogDirectoryIdentity directory : identity.directories()) {
                out.println("  " + directory.path() + " (directory id " + directory.id() + ")");
            }
            if (clusterId == null && (config.quorumVoters().size() > 1 || voters != null)) {
                out.println(
                        "All nodes of a cluster need the same id: format the others with -t " + identity.clusterId());
            }
        } catch (ControlPlaneException e) {
            throw new StartRefusedException(Reason.of(e), e);
        }
    }
}
