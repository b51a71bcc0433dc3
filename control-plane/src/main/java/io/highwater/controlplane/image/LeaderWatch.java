package io.highwater.controlplane.image;

import org.apache.kafka.raft.BatchReader;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.RaftClient;
import org.apache.kafka.server.common.ApiMessageAndVersion;
import org.apache.kafka.snapshot.SnapshotReader;

/**
 * Passes the events of the quorum to the metadata loader, and notices new leaders. The loader reports them only after
 * it has caught up, and for that a broker must find the leader first.
 */
final class LeaderWatch implements RaftClient.Listener<ApiMessageAndVersion> {
    private final RaftClient.Listener<ApiMessageAndVersion> loader;
    private final SeparateRemovals commits;
    private final Runnable onLeaderChange;

    LeaderWatch(RaftClient.Listener<ApiMessageAndVersion> loader, SeparateRemovals commits, Runnable onLeaderChange) {
        this.commits = commits;
        this.loader = loader;
        this.onLeaderChange = onLeaderChange;
    }

    @Override
    public void handleCommit(BatchReader<ApiMessageAndVersion> reader) {
        commits.handleCommit(reader);
    }

    @Override
    public void handleLoadSnapshot(SnapshotReader<ApiMessageAndVersion> reader) {
        loader.handleLoadSnapshot(reader);
    }

    @Override
    public void handleLoadBootstrap(SnapshotReader<ApiMessageAndVersion> reader) {
        loader.handleLoadBootstrap(reader);
    }

    @Override
    public void handleLeaderChange(LeaderAndEpoch leader) {
        loader.handleLeaderChange(leader);
        onLeaderChange.run();
    }

    @Override
    public void beginShutdown() {
        loader.beginShutdown();
    }
}
