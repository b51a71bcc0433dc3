package io.highwater.replication.recovery;

import io.highwater.replication.FetchPosition;
import io.highwater.replication.RemovalMark;

/**
 * Decides by its leader's {@link RemovalMark} whether a follower may continue its log. It may not if the leader has
 * removed a tombstone or marker that the follower has not reached, and the follower may have a record that this one made
 * void. A copy that began after that record was gone has none, so the first copy of a compacted log can end.
 *
 * <p>Outlives roles. Guarded by the partition's lock. Hot.
 */
public final class MissedRemovals {
    /** The lowest {@link RemovalMark#cleanBelow} of the leaders that this log was copied from; 0 if that is unknown. */
    private long cleanBelow;

    /**
     * Whether the log has to be copied anew.
     *
     * @param ownMark the stored {@link RemovalMark#removedBelow} of the follower, which it has inherited during a copy
     * @param hasOpenTransaction whether a removed commit marker could leave a transaction of this log open for ever
     */
    public boolean areAny(FetchPosition asked, RemovalMark leader, long ownMark, boolean hasOpenTransaction) {
        long harmlessBelow = hasOpenTransaction ? ownMark : Math.max(cleanBelow, ownMark);
        return !isEmpty(asked) && leader.removedBelow() > Math.max(asked.fetchOffset(), harmlessBelow);
    }

    /** The records of a response are appended. */
    public void onFetched(FetchPosition asked, RemovalMark leader, long ownMark) {
        cleanBelow =
                isEmpty(asked) ? leader.cleanBelow() : Math.min(Math.max(cleanBelow, ownMark), leader.cleanBelow());
    }

    /** The log was truncated, or follows a leader without a mark. */
    public void forget() {
        cleanBelow = 0;
    }

    private static boolean isEmpty(FetchPosition asked) {
        return asked.fetchOffset() == asked.logStartOffset();
    }
}
