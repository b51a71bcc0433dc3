package io.highwater.controlplane.quorum;

import org.apache.kafka.raft.QuorumConfig;

/**
 * Gives each voter a slightly different fetch timeout. All get the leader's responses at the same moment, so when it
 * freezes they would become candidates together, split the vote, and wait 1 to 2 s for the next election.
 */
final class StaggeredQuorumConfig extends QuorumConfig {
    private final long extraMs;

    StaggeredQuorumConfig(StaticConfig config, int nodeId) {
        super(config.values());
        extraMs = config.disconnectGraceMs() < 0
                ? 0
                : EarlyElection.turn(nodeId, config.voterIds(), -1) * EarlyElection.TURN_MS;
    }

    @Override
    public int fetchTimeoutMs() {
        return (int) Math.min(Integer.MAX_VALUE, super.fetchTimeoutMs() + extraMs);
    }
}
