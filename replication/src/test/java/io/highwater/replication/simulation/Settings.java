package io.highwater.replication.simulation;

/**
 * The settings of a simulated cluster. Times are shorter than real ones, in the same proportions.
 *
 * @param brokers number of brokers; each has a replica of the partition
 * @param minInSync of the topic
 * @param unclean {@code unclean.leader.election.enable}
 * @param disconnectGraceMs see {@link io.highwater.replication.ReplicaSettings}
 * @param heartbeatMs interval of a broker's heartbeats
 * @param sessionMs a broker without heartbeats for this time is fenced
 * @param maxLagMs see {@link io.highwater.replication.ReplicaSettings}
 * @param fetchWaitMs how long a follower's fetch waits for something new
 * @param callTimeoutMs request timeout
 * @param maxLatencyMs latency of the network without faults
 * @param maxFetchRecords largest number of records in a response to a follower
 * @param leaderFlushes whether a leader flushes each batch before it is committed, as with {@code flush.messages=1}
 * @param autonomous whether brokers fetch and send heartbeats by themselves; in a story they do it when it says so
 */
record Settings(
        int brokers,
        int minInSync,
        boolean unclean,
        long disconnectGraceMs,
        long heartbeatMs,
        long sessionMs,
        long maxLagMs,
        long fetchWaitMs,
        long callTimeoutMs,
        int maxLatencyMs,
        int maxFetchRecords,
        boolean leaderFlushes,
        boolean autonomous) {

    static Settings chaos(int brokers, int minInSync, boolean unclean, long disconnectGraceMs, boolean leaderFlushes) {
        return new Settings(
                brokers,
                minInSync,
                unclean,
                disconnectGraceMs,
                300,
                1_000,
                3_000,
                250,
                1_000,
                4,
                4,
                leaderFlushes,
                true);
    }

    /** Kafka's default times, for a {@link Story}. */
    static Settings story(int brokers, int minInSync, long disconnectGraceMs) {
        return new Settings(
                brokers, minInSync, false, disconnectGraceMs, 2_000, 9_000, 30_000, 0, 60_000, 0, 10_000, false, false);
    }
}
