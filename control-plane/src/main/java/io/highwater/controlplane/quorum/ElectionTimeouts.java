package io.highwater.controlplane.quorum;

import java.util.OptionalInt;
import java.util.Random;
import org.apache.kafka.common.utils.internals.ExponentialBackoff;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.QuorumConfig;

/**
 * Lets a short election timeout, such as the test kit's, grow with each epoch that has no leader, up to Kafka's default.
 * Each vote syncs a file, so a slow machine would otherwise elect without end. The library's timeout is fixed, but it adds
 * {@code nextInt(timeout)} of the random numbers that it is given. Owned by the quorum's thread.
 */
@SuppressWarnings("serial")
final class ElectionTimeouts extends Random {
    private static final int GROWTH = 4;
    private static final int MAX_MS = QuorumConfig.DEFAULT_QUORUM_ELECTION_TIMEOUT_MS;

    /** Failed pre-votes begin no epoch. They count less, because the other voters may just be starting. */
    private static final int PART_OF_WAIT = 8;

    private final int configuredMs;
    private final ExponentialBackoff timeouts;
    private LeaderAndEpoch last = new LeaderAndEpoch(OptionalInt.empty(), Integer.MAX_VALUE);
    private long waitedMs;
    private int epochsWithoutLeader;

    ElectionTimeouts(int configuredMs) {
        this.configuredMs = configuredMs;
        this.timeouts = new ExponentialBackoff(configuredMs, GROWTH, Math.max(configuredMs, MAX_MS), 0);
    }

    void onState(LeaderAndEpoch now) {
        if (now.leaderId().isPresent() && !now.equals(last)) {
            waitedMs = 0;
            epochsWithoutLeader = 0;
        } else if (now.epoch() > last.epoch()) {
            epochsWithoutLeader++;
        }
        last = now;
    }

    @Override
    public int nextInt(int bound) {
        if (bound != configuredMs) {
            return super.nextInt(bound);
        }
        int timeoutMs =
                (int) Math.max(timeouts.backoff(epochsWithoutLeader), Math.min(waitedMs / PART_OF_WAIT, MAX_MS));
        waitedMs += timeoutMs;
        return timeoutMs - configuredMs + super.nextInt(timeoutMs);
    }
}
