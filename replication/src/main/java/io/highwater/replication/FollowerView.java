package io.highwater.replication;

import org.jspecify.annotations.Nullable;

/**
 * What a leader knows about a follower, for events and metrics.
 *
 * @param replicaId its broker
 * @param logStartOffset at its last fetch, -1 if it has not fetched yet
 * @param logEndOffset at its last fetch, -1 if it has not fetched yet
 * @param lagMs time since it was last caught up, 0 if it is now, -1 if it never was under this leader
 * @param silentMs time since it last fetched, -1 if it has not
 * @param trend null unless it is out of sync and behind, and has fetched so for a while
 */
public record FollowerView(
        int replicaId,
        long logStartOffset,
        long logEndOffset,
        long lagMs,
        long silentMs,
        @Nullable Trend trend) {
    /** By how many offsets its distance to the leader's log end has shrunk lately; negative if that has grown. */
    public record Trend(long gainedOffsets, long spanMs) {}

    /** Without a trend. */
    public FollowerView(int replicaId, long logStartOffset, long logEndOffset, long lagMs, long silentMs) {
        this(replicaId, logStartOffset, logEndOffset, lagMs, silentMs, null);
    }
}
