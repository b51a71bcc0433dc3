package io.highwater.replication.recovery;

import io.highwater.replication.FetchPosition;

/**
 * Guesses what {@link MissedRemovals} knows, behind a leader that sends no mark, such as a Kafka. A tombstone or
 * transaction marker that the replica lacks was committed after it last had caught up, and stays in the leader's log for
 * {@code delete.retention.ms} from then on. Later, a gap in the leader's offsets may hide one.
 *
 * <p>Outlives roles. Times are of the wall clock, because they outlive the process too. Guarded by the partition's lock.
 */
public final class Absence {
    /** A copy that began empty may pause for this long, however short {@code delete.retention.ms} is. */
    static final long MIN_COPY_PAUSE_MS = 300_000;

    /** No later than the last time at which nothing was missing; 0 if unknown. */
    private long caughtUpAtMs;

    private long respondedAtMs;

    /** Whether the log began empty and has not caught up since. To begin again would not make that faster. */
    private boolean isFirstCopy;

    private long sampledAtMs;
    private long sampledLogEnd = Long.MAX_VALUE;

    /** An earlier process has stored this {@link #caughtUpAtMs()}. */
    public void onRestored(long storedMs) {
        caughtUpAtMs = storedMs;
    }

    /** The records of a response were appended, if it had any. Hot. */
    public void onFetched(FetchPosition asked, long leaderHighWatermark, long logEndOffset, long nowMs) {
        if (isEmpty(asked)) {
            isFirstCopy = true;
            caughtUpAtMs = nowMs;
        }
        if (logEndOffset >= leaderHighWatermark) {
            // Not now: the response may have waited for a frozen process. But it is newer than the one before.
            caughtUpAtMs = Math.max(caughtUpAtMs, respondedAtMs);
            isFirstCopy = false;
        }
        respondedAtMs = nowMs;
        sampledLogEnd = Long.MAX_VALUE;
    }

    /** Called now and then on a leader. It may be cut off and replaced, so only a later commit proves that it led. */
    public void onLeading(long highWatermark, long logEndOffset, long nowMs) {
        if (highWatermark > sampledLogEnd) {
            caughtUpAtMs = sampledAtMs;
        }
        sampledAtMs = nowMs;
        sampledLogEnd = logEndOffset;
        isFirstCopy = false;
    }

    /** Whether records with a gap in their offsets must not be appended: the log has to be copied anew instead. Hot. */
    public boolean refusesGaps(FetchPosition asked, long deleteRetentionMs, long nowMs) {
        return !isEmpty(asked)
                && (isFirstCopy
                        ? nowMs - respondedAtMs >= Math.max(deleteRetentionMs, MIN_COPY_PAUSE_MS)
                        : nowMs - caughtUpAtMs >= deleteRetentionMs);
    }

    /** To be stored. An older value is safe. */
    public long caughtUpAtMs() {
        return caughtUpAtMs;
    }

    private static boolean isEmpty(FetchPosition asked) {
        return asked.fetchOffset() == asked.logStartOffset();
    }
}
