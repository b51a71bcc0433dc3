package io.highwater.replication;

import org.jspecify.annotations.Nullable;

/**
 * What the leader knows about one follower from its fetches. Owned by a {@link LeaderReplica}.
 *
 * <p>Kafka: {@code Replica} and its {@code ReplicaState}.
 */
final class FollowerProgress {
    static final long UNKNOWN = -1;

    /** A time before every limit. */
    private static final long LONG_AGO = Long.MIN_VALUE / 4;

    /** Compaction waits for a follower that has advanced within this time. */
    static final long MAX_COPY_PAUSE_MS = 5 * 60_000;

    /** And for at most so long after it was last in sync, or began its log. */
    static final long MAX_COPY_MS = 7 * 86_400_000L;

    private final int replicaId;

    /**
     * Whether the leader's {@code maximalInSyncReplicas} contain it; stored here so that the high watermark needs no
     * set lookup.
     */
    private boolean inMaximalSet;

    /** Whether it has ever been in the agreed in-sync replicas of this leader. */
    private boolean wasInSync;

    /** Whether the controller has taken it out of the in-sync replicas since its last fetch. */
    private boolean wasRemoved;

    private long logStartOffset = UNKNOWN;
    private long logEndOffset = UNKNOWN;
    private long brokerEpoch = UNKNOWN;

    /** Its latest broker epoch that the metadata was known to contain. */
    private long knownEpoch = UNKNOWN;

    private long leaderEndAtPreviousFetch = UNKNOWN;
    private long previousFetchAtMs = LONG_AGO;
    private long caughtUpAtMs = LONG_AGO;
    private long expiredAtMs = LONG_AGO;
    private long advancedAtMs = LONG_AGO;
    private long copiesSinceMs = LONG_AGO;
    private @Nullable LagMarks lagMarks;
    private final DisconnectGrace disconnectGrace = new DisconnectGrace();

    FollowerProgress(int replicaId) {
        this.replicaId = replicaId;
    }

    /**
     * Called by a new leader, which knows nothing about the follower yet. An in-sync follower gets the whole lag limit
     * to find this leader, or an election would shrink the ISR. Kafka: {@code Replica.resetReplicaState}.
     */
    void startUnderNewLeader(boolean inSync, long nowMs) {
        caughtUpAtMs = inSync ? nowMs : LONG_AGO;
        advancedAtMs = nowMs;
        copiesSinceMs = nowMs;
    }

    /** Called when the leader stays the same in a new epoch: offsets stay valid, times start again. */
    void startNewEpoch(boolean inSync, long leaderEnd, long nowMs) {
        leaderEndAtPreviousFetch = leaderEnd;
        previousFetchAtMs = inSync ? nowMs : LONG_AGO;
        caughtUpAtMs = inSync ? nowMs : LONG_AGO;
    }

    /**
     * Notes a fetch: the follower has all records below {@code fetchOffset}. That may be fewer than before, if it has
     * lost some in a crash. Kafka: {@code Replica.updateFetchStateOrThrow}, where {@link #caughtUpAtMs} is
     * {@code lastCaughtUpTimeMs}.
     */
    void fetchedFrom(long fetchOffset, long followerLogStart, long followerBrokerEpoch, long leaderEnd, long nowMs) {
        long caughtUpBeforeMs = caughtUpAtMs;
        if (fetchOffset >= leaderEnd) {
            caughtUpAtMs = Math.max(caughtUpAtMs, nowMs);
        } else if (fetchOffset >= leaderEndAtPreviousFetch) {
            // While records are appended steadily, a follower never reaches the current end. It counts as caught up if
            // it has reached what was the end at its previous fetch.
            caughtUpAtMs = Math.max(caughtUpAtMs, previousFetchAtMs);
        }
        assert caughtUpAtMs >= caughtUpBeforeMs : "a fetch increases the follower's lag";
        assert fetchOffset >= leaderEnd || caughtUpAtMs <= Math.max(caughtUpBeforeMs, previousFetchAtMs)
                : "a follower that is behind counts as caught up now";
        if (inMaximalSet || logEndOffset == UNKNOWN || fetchOffset < logEndOffset) {
            copiesSinceMs = nowMs;
        }
        if (fetchOffset != logEndOffset || fetchOffset >= leaderEnd) {
            advancedAtMs = nowMs;
        }
        logStartOffset = followerLogStart;
        logEndOffset = fetchOffset;
        brokerEpoch = followerBrokerEpoch;
        leaderEndAtPreviousFetch = Math.max(leaderEnd, leaderEndAtPreviousFetch);
        previousFetchAtMs = nowMs;
        wasRemoved = false;
        lagMarks = inMaximalSet ? null : LagMarks.next(lagMarks, leaderEnd - fetchOffset, nowMs);
    }

    /** Until it catches up again, it counts as having lagged beyond any limit. */
    void expire() {
        expiredAtMs = caughtUpAtMs;
    }

    void onRemoved() {
        wasRemoved = true;
    }

    void noteInSync() {
        wasInSync = true;
    }

    boolean wasInSync() {
        return wasInSync;
    }

    void setInMaximalSet(boolean inMaximalSet) {
        this.inMaximalSet = inMaximalSet;
    }

    DisconnectGrace disconnectGrace() {
        return disconnectGrace;
    }

    int replicaId() {
        return replicaId;
    }

    boolean hasFetchedSince(long atMs) {
        return previousFetchAtMs >= atMs;
    }

    boolean inMaximalSet() {
        return inMaximalSet;
    }

    long logStartOffset() {
        return logStartOffset;
    }

    long logEndOffset() {
        return logEndOffset;
    }

    long brokerEpoch() {
        return brokerEpoch;
    }

    /** False while it fetches with a broker epoch that {@code membership} does not know yet. */
    boolean hasKnownBrokerEpoch(Membership membership) {
        if (brokerEpoch <= knownEpoch) {
            return true; // the usual case, without a metadata lookup
        }
        long registered = membership.brokerEpoch(replicaId);
        if (registered != UNKNOWN && brokerEpoch > registered) {
            return false;
        }
        knownEpoch = brokerEpoch;
        return true;
    }

    /**
     * Whether it has the whole log, or was caught up within {@code replica.lag.time.max.ms}. Lag is a time and not a
     * number of records, so that a burst of writes does not remove healthy followers (KIP-16). Kafka:
     * {@code ReplicaState.isCaughtUp}.
     */
    boolean isCaughtUp(long leaderEnd, long nowMs, long maxLagMs) {
        return logEndOffset == leaderEnd || (nowMs - caughtUpAtMs <= maxLagMs && caughtUpAtMs != expiredAtMs);
    }

    /**
     * Whether the controller would take it into the in-sync replicas.
     *
     * <p>A broker that is fenced or shutting down must not become leader (KIP-841), and the fetches of an earlier
     * process say nothing about the present log (KIP-903). Kafka: {@code Partition.isReplicaIsrEligible}.
     */
    boolean isEligible(Membership membership) {
        return membership.isActive(replicaId)
                && (brokerEpoch == UNKNOWN || brokerEpoch == membership.brokerEpoch(replicaId));
    }

    boolean isAboutToJoin(long leaderEnd, ReplicaSettings settings, Membership membership, long nowMs) {
        // The high watermark must not wait for a follower that has handed over or is disconnected, until it fetches
        // again.
        boolean isAway = wasRemoved || (settings.removesEarly() && disconnectGrace.isDisconnected());
        return isCaughtUp(leaderEnd, nowMs, settings.maxLagMs()) && isEligible(membership) && !isAway;
    }

    /** Whether compaction must leave the tombstones and markers that it has not reached. */
    boolean isAwaitedByCompaction(Membership membership, long nowMs) {
        return membership.isActive(replicaId)
                && nowMs - advancedAtMs <= MAX_COPY_PAUSE_MS
                && nowMs - copiesSinceMs <= MAX_COPY_MS;
    }

    FollowerView view(long leaderEnd, long nowMs) {
        long lagMs = logEndOffset == leaderEnd ? 0 : ageMs(caughtUpAtMs, nowMs);
        return new FollowerView(
                replicaId,
                logStartOffset,
                logEndOffset,
                lagMs,
                ageMs(previousFetchAtMs, nowMs),
                lagMarks == null ? null : lagMarks.trend(leaderEnd - logEndOffset, nowMs));
    }

    private static long ageMs(long sinceMs, long nowMs) {
        return sinceMs == LONG_AGO ? UNKNOWN : nowMs - sinceMs;
    }
}
