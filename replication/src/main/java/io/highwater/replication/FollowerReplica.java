package io.highwater.replication;

import org.jspecify.annotations.Nullable;

/**
 * The follower's side of one partition: decides from the leader's responses what to append and where to truncate.
 * Guarded by its partition's lock.
 *
 * <p>Only one leader writes in a leader epoch. So two logs that have the same epoch at an offset agree up to that
 * offset, and a follower finds the records to remove by comparing epochs (KIP-101). Kafka: the decisions of
 * {@code AbstractFetcherThread}.
 */
public final class FollowerReplica {
    private final int leaderId;
    private int leaderEpoch;
    private int partitionEpoch;
    private long highWatermark;

    /** Whether the leader has refused this leader epoch as outdated. */
    private boolean halted;

    /**
     * A replica that becomes a follower.
     *
     * @param leaderId -1 if there is no leader
     */
    public FollowerReplica(int leaderId, int leaderEpoch, int partitionEpoch, LogBounds log) {
        this.leaderId = leaderId;
        this.leaderEpoch = leaderEpoch;
        this.partitionEpoch = partitionEpoch;
        this.highWatermark = log.highWatermark();
    }

    /** New metadata, in which the leader is the same. Older metadata is ignored. */
    public void onFollowing(int newLeaderEpoch, int newPartitionEpoch) {
        if (newPartitionEpoch >= partitionEpoch) {
            halted = halted && newLeaderEpoch == leaderEpoch;
            leaderEpoch = newLeaderEpoch;
            partitionEpoch = newPartitionEpoch;
        }
    }

    /**
     * The records of a fetch response were appended. Only the leader knows what is committed, so the follower takes its
     * high watermark, even a lower one. It stops at this log's end, because consumers may read up to it here (KIP-392).
     * Kafka: {@code UnifiedLog.maybeUpdateHighWatermark}.
     *
     * @param leaderHighWatermark from the response
     */
    public void onFetched(long leaderHighWatermark, long logStartOffset, long logEndOffset) {
        highWatermark = Math.max(logStartOffset, Math.min(leaderHighWatermark, logEndOffset));
        assert highWatermark == logStartOffset || highWatermark <= leaderHighWatermark
                : "a follower commits ahead of its leader";
        assert highWatermark == logStartOffset || highWatermark <= logEndOffset
                : "a follower commits records that it lacks";
    }

    /**
     * The log now ends at {@code logEndOffset}. If that is below the high watermark, as after an unclean election, the
     * high watermark falls too: the records that will take these offsets may not be committed.
     */
    public void onTruncated(long logEndOffset) {
        highWatermark = Math.min(highWatermark, logEndOffset);
        assert highWatermark <= logEndOffset : "truncated records stay committed";
    }

    /** The log now starts at {@code logStartOffset}. */
    public void onLogStartRaised(long logStartOffset) {
        highWatermark = Math.max(highWatermark, logStartOffset);
    }

    /**
     * The first offset to fetch in a leader epoch: the log end if the log has leader epochs, else the high watermark.
     *
     * <p>A follower learns of a commit later than its leader. If it truncated to its high watermark, as all did before
     * KIP-101, it could remove committed records and then be elected. Kafka keeps that for logs without epochs too:
     * {@code AbstractFetcherThread.truncateToHighWatermark}.
     */
    long firstFetchOffset(boolean hasEpochs, long logEndOffset) {
        return hasEpochs ? logEndOffset : highWatermark;
    }

    /**
     * A leader epoch begins. A log without leader epochs cannot be compared with the leader's, so it is truncated to
     * the high watermark.
     *
     * @return TRUNCATE, or IGNORE if nothing has to be truncated
     */
    public FollowerAction onNewLeaderEpoch(ReplicaLog log) {
        long offset = firstFetchOffset(log.latestEpoch() >= 0, log.logEndOffset());
        return offset < log.logEndOffset() ? FollowerAction.truncateTo(offset) : FollowerAction.IGNORE;
    }

    /** The position for the next fetch; null while there is no leader, or while new metadata has to arrive first. */
    public @Nullable FetchPosition nextFetch(ReplicaLog log) {
        return leaderId < 0 || halted
                ? null
                : new FetchPosition(
                        leaderId,
                        leaderEpoch,
                        log.logEndOffset(),
                        log.latestEpoch(),
                        log.logStartOffset(),
                        highWatermark);
    }

    /**
     * The leader has answered a fetch.
     *
     * @param asked the position of the fetch, from {@link #nextFetch}
     */
    public FollowerAction onAnswer(FetchPosition asked, LeaderAnswer answer, ReplicaLog log) {
        if (isStale(asked, log)) {
            return FollowerAction.IGNORE;
        }
        assert asked.leaderEpoch() == leaderEpoch : "a follower acts on an answer of another leader epoch";
        Refusal refusal = answer.refusal();
        if (refusal != null) {
            return onRefused(refusal);
        }
        EpochEnd diverging = answer.diverging();
        if (diverging == null) {
            return FollowerAction.APPEND;
        }
        long offset = truncationOffset(diverging, log.endOffsetFor(diverging.epoch()), log.logEndOffset());
        return truncateOrRestart(offset, answer.logStartOffset(), log);
    }

    /**
     * Called with the bounds of the leader's log, after the leader has refused an offset as out of range.
     *
     * <p>Either the leader has fewer records, as after an unclean election, or it has deleted those that this follower
     * needs next. Kafka: {@code AbstractFetcherThread.fetchOffsetAndTruncate}.
     *
     * @param leaderLogStart log start offset of the leader
     * @param leaderLogEnd end of the leader's log (exclusive), committed or not
     */
    public FollowerAction onLeaderBounds(FetchPosition asked, long leaderLogStart, long leaderLogEnd, ReplicaLog log) {
        if (isStale(asked, log)) {
            return FollowerAction.IGNORE;
        }
        long logEndOffset = log.logEndOffset();
        if (leaderLogEnd < logEndOffset) {
            return truncateOrRestart(leaderLogEnd, leaderLogStart, log);
        }
        // An epoch from the future is damage, which only local batches could have repaired.
        boolean isEmpty =
                (log.latestEpoch() > leaderEpoch ? log.localStartOffset() : log.logStartOffset()) == logEndOffset;
        // In all other cases the follower fetches again after a pause.
        return isEmpty || leaderLogStart > logEndOffset
                ? FollowerAction.restartAt(leaderLogStart)
                : FollowerAction.BACK_OFF;
    }

    /**
     * Called with the end of a remote segment, after the leader has said that an offset is only in tiered storage.
     *
     * <p>All replicas share the remote segments, so the follower skips them (KIP-405). Kafka:
     * {@code AbstractFetcherThread.handleOffsetsMovedToTieredStorage}.
     */
    public FollowerAction onRemoteEnd(FetchPosition asked, long remoteEndOffset, ReplicaLog log) {
        return !isStale(asked, log) && remoteEndOffset > log.logEndOffset()
                ? FollowerAction.restartAt(remoteEndOffset)
                : FollowerAction.IGNORE;
    }

    /**
     * Truncates the log; if the offset is before the local log, or the leader has no record before it, restarts it at
     * the leader's log start offset instead. A log that is merely emptied keeps its offset: this replica may be in sync,
     * and lead next. If it is not, the leader refuses its next fetch; see {@link LeaderReplica#mayFetch}.
     */
    private static FollowerAction truncateOrRestart(long offset, long leaderLogStart, ReplicaLog log) {
        boolean nothingRemains = offset < log.localStartOffset() || offset <= leaderLogStart;
        return nothingRemains ? FollowerAction.restartAt(leaderLogStart) : FollowerAction.truncateTo(offset);
    }

    /**
     * The offset from which records are kept aside before a TRUNCATE or RESTART; -1 if it removes nothing that this replica
     * knows to be committed. Records below the offset of a RESTART do not count: the log keeps them as it does all that a leader has deleted.
     */
    public long keepAsideFrom(FollowerAction truncation, ReplicaLog log) {
        long from = Math.max(truncation.offset(), log.localStartOffset());
        return from < highWatermark ? from : -1;
    }

    private FollowerAction onRefused(Refusal refusal) {
        return switch (refusal) {
            case OFFSET_OUT_OF_RANGE -> FollowerAction.ASK_BOUNDS;
            case MOVED_TO_TIER -> FollowerAction.ASK_TIER;
            case FENCED_EPOCH -> {
                halted = true;
                yield FollowerAction.HALT;
            }
            case NOT_LEADER, UNKNOWN_EPOCH, NOT_ASSIGNED, STALE_BROKER_EPOCH, NOT_ENOUGH_REPLICAS ->
                FollowerAction.BACK_OFF;
        };
    }

    /**
     * An answer holds only for the leader epoch and the log end of its request. The leader has compared no other log
     * with its own, and may have been replaced. Kafka: the checks in {@code AbstractFetcherThread.processFetchRequest}.
     */
    private boolean isStale(FetchPosition asked, ReplicaLog log) {
        return asked.leaderEpoch() != leaderEpoch
                || asked.fetchOffset() != log.logEndOffset()
                || asked.lastFetchedEpoch() != log.latestEpoch();
    }

    /**
     * Where to truncate a log that differs from the leader's, in which {@code leaderEnd.epoch()} ends at
     * {@code leaderEnd.offset()}. The follower then fetches from there. If it still has other epochs than the leader,
     * the next response contains the next difference.
     *
     * <p>The logs can agree only as far as both have that epoch, so the lower end counts. The leader's offset alone is
     * not enough: after two quick elections, this log may have records below it from an epoch that the leader never saw
     * (KIP-279). Kafka: {@code AbstractFetcherThread.getOffsetTruncationState}.
     *
     * @param leaderEnd from the leader's response
     * @param ownEnd end of the same epoch, or of the next older one, in this log; undefined if it has none
     * @return the offset to truncate to, at most {@code logEndOffset}
     */
    static long truncationOffset(EpochEnd leaderEnd, EpochEnd ownEnd, long logEndOffset) {
        if (!ownEnd.isDefined()) {
            return Math.min(leaderEnd.offset(), logEndOffset);
        }
        if (ownEnd.epoch() != leaderEnd.epoch()) {
            return Math.min(ownEnd.offset(), logEndOffset);
        }
        return Math.min(Math.min(ownEnd.offset(), leaderEnd.offset()), logEndOffset);
    }

    /** The broker to fetch from, -1 if none. */
    public int leaderId() {
        return leaderId;
    }

    /** Leader epoch in which it follows. */
    public int leaderEpoch() {
        return leaderEpoch;
    }

    /** The high watermark as far as this replica knows (exclusive). */
    public long highWatermark() {
        return highWatermark;
    }
}
