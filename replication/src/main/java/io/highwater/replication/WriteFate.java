package io.highwater.replication;

/**
 * What has become of a write that was still waiting for its commit when its leader lost the partition. Kafka fails such a
 * write, although the successor often has it, and the retry of a producer without idempotence then duplicates it.
 *
 * <p>The former leader asks the present one as a follower would: with a fetch from the end of the write, in the leader
 * epoch of the write. Only one leader writes in an epoch, so a log that has this epoch up to that offset has the write.
 */
public enum WriteFate {
    COMMITTED,

    /** The leader lacks the records, so a retry duplicates nothing. */
    DROPPED,

    /** The question has to be asked again. */
    PENDING,

    /** The leader has deleted the offsets of the write, so it cannot tell. */
    UNKNOWABLE;

    /**
     * Decides by the leader's answer to that fetch.
     *
     * @param write its leader epoch, and the offset behind its last record
     * @param asked the position of the fetch: this write, or a later one of the same partition
     */
    public static WriteFate of(EpochEnd write, EpochEnd asked, LeaderAnswer answer) {
        Refusal refusal = answer.refusal();
        if (refusal != null) {
            boolean isDeleted = refusal == Refusal.OFFSET_OUT_OF_RANGE || refusal == Refusal.MOVED_TO_TIER;
            return isDeleted && write.equals(asked) ? UNKNOWABLE : PENDING;
        }
        if (write.offset() <= answer.logStartOffset()) {
            return UNKNOWABLE; // a log answers for any epoch before its start with its start
        }
        EpochEnd diverging = answer.diverging();
        EpochEnd shared = diverging == null ? asked : diverging;
        if (write.epoch() < shared.epoch()) {
            return PENDING;
        }
        if (write.epoch() > shared.epoch() || write.offset() > shared.offset()) {
            return DROPPED;
        }
        return write.offset() <= answer.highWatermark() ? COMMITTED : PENDING;
    }
}
