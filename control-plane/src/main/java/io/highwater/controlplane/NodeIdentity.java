package io.highwater.controlplane;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/**
 * The node and cluster that the log directories belong to, from their {@code meta.properties}.
 *
 * @param clusterId the cluster
 * @param nodeId the node
 * @param directories those that can be used
 * @param failedDirectories those that cannot; never the one of the metadata log
 * @param newlyFormatted whether they have just been formatted
 */
public record NodeIdentity(
        String clusterId,
        int nodeId,
        List<LogDirectoryIdentity> directories,
        List<Path> failedDirectories,
        boolean newlyFormatted) {
    public NodeIdentity {
        directories = List.copyOf(directories);
        failedDirectories = List.copyOf(failedDirectories);
    }

    /** This identity, for a node that has left these directories out. */
    public NodeIdentity without(Collection<Path> failed) {
        return new NodeIdentity(clusterId, nodeId, directories, List.copyOf(failed), newlyFormatted);
    }
}
