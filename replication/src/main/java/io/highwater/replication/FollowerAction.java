package io.highwater.replication;

/**
 * What a follower does after a response of its leader.
 *
 * @param kind the action
 * @param offset for TRUNCATE and RESTART, else -1
 */
public record FollowerAction(Kind kind, long offset) {
    /** Nothing is to be done. */
    public static final FollowerAction IGNORE = new FollowerAction(Kind.IGNORE, -1);

    static final FollowerAction APPEND = new FollowerAction(Kind.APPEND, -1);
    static final FollowerAction ASK_BOUNDS = new FollowerAction(Kind.ASK_BOUNDS, -1);
    static final FollowerAction ASK_TIER = new FollowerAction(Kind.ASK_TIER, -1);
    static final FollowerAction BACK_OFF = new FollowerAction(Kind.BACK_OFF, -1);
    static final FollowerAction HALT = new FollowerAction(Kind.HALT, -1);

    /** The actions. After all of them except {@link #HALT} the follower continues to fetch. */
    public enum Kind {
        /** The log or the leader epoch has changed since the request: the response is ignored. */
        IGNORE,
        /** Append the records, if any, then call {@link FollowerReplica#onFetched}. */
        APPEND,
        /** Truncate the log to {@link FollowerAction#offset}, then call {@link FollowerReplica#onTruncated}. */
        TRUNCATE,
        /**
         * Remove all records and begin the log at {@link FollowerAction#offset}, then call
         * {@link FollowerReplica#onTruncated} and {@link FollowerReplica#onLogStartRaised}.
         */
        RESTART,
        /** Request start and end of the leader's log, then call {@link FollowerReplica#onLeaderBounds}. */
        ASK_BOUNDS,
        /** Find where the leader's remote segments end, then call {@link FollowerReplica#onRemoteEnd}. */
        ASK_TIER,

        /** Wait a little before the next fetch. */
        BACK_OFF,
        /** Do not fetch again in this leader epoch: new metadata will arrive. */
        HALT
    }

    static FollowerAction truncateTo(long offset) {
        return new FollowerAction(Kind.TRUNCATE, offset);
    }

    static FollowerAction restartAt(long offset) {
        return new FollowerAction(Kind.RESTART, offset);
    }
}
