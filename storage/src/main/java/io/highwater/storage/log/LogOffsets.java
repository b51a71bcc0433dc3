package io.highwater.storage.log;

import io.highwater.storage.epoch.LeaderEpochHistory.EpochEndOffset;

/** Where a log begins and ends: a {@link SharedLog} now, or a {@link LogView} when it was taken. */
public interface LogOffsets {
    /** First offset of the log (inclusive). */
    long logStartOffset();

    /** First offset on this disk. With tiered storage, those before it are in the remote store. */
    long localStartOffset();

    /** Next offset to be written (exclusive end). */
    long logEndOffset();

    /** Latest leader epoch, -1 if there is none. */
    int latestEpoch();

    /** Where an epoch ended: the largest epoch up to the one asked for, and its end. */
    EpochEndOffset endOffsetForEpoch(int leaderEpoch);
}
