package io.highwater.replication;

/** What decisions need to know about one replica's log. Implementations answer from memory and have no side effects. */
public interface ReplicaLog {
    /** First offset of the log. */
    long logStartOffset();

    /** First offset on this disk. Those before it are only in tiered storage, and followers do not fetch them. */
    default long localStartOffset() {
        return logStartOffset();
    }

    /** Next offset to be written (exclusive end). */
    long logEndOffset();

    /** The latest leader epoch, -1 if there is none. */
    int latestEpoch();

    /**
     * The end of the largest epoch up to {@code epoch}: the start of the next epoch, or the log end for the latest one.
     * Undefined if there is no such epoch.
     */
    EpochEnd endOffsetFor(int epoch);
}
