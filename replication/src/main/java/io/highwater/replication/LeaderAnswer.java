package io.highwater.replication;

import org.jspecify.annotations.Nullable;

/**
 * The response to a fetch, without its records; also used by a follower that answers a consumer. There are only records
 * if it is neither refused nor diverging.
 *
 * @param refusal why the fetch is refused, null if it is not
 * @param highWatermark all below it is committed (exclusive); may be -1 if refused
 * @param logStartOffset log start offset; may be -1 if refused
 * @param diverging end of the follower's last epoch in the leader's log, if the two logs differ; else null
 * @param mark null if the log was never compacted, or the leader does not tell
 */
public record LeaderAnswer(
        @Nullable Refusal refusal,
        long highWatermark,
        long logStartOffset,
        @Nullable EpochEnd diverging,
        @Nullable RemovalMark mark) {

    /** One without a mark. */
    public LeaderAnswer(
            @Nullable Refusal refusal, long highWatermark, long logStartOffset, @Nullable EpochEnd diverging) {
        this(refusal, highWatermark, logStartOffset, diverging, null);
    }

    /** A refusal. */
    public static LeaderAnswer refused(Refusal refusal) {
        return new LeaderAnswer(refusal, -1, -1, null);
    }

    /**
     * The answer to a fetch from {@code fetchOffset}. Hot.
     *
     * <p>The logs have diverged if this one lacks the follower's last epoch (KIP-279), or ends it before the fetch
     * offset (KIP-101). The follower then has other records at the same offsets, so its fetch must not count as
     * progress. It gets the diverging epoch instead of records (KIP-595). Kafka: {@code Partition.readRecords}.
     *
     * @param lastFetchedEpoch the leader epoch of the follower's last record; with -1 the logs are not compared
     */
    public static LeaderAnswer to(long fetchOffset, int lastFetchedEpoch, ReplicaLog log, long highWatermark) {
        long logStartOffset = log.logStartOffset();
        if (lastFetchedEpoch != -1) {
            EpochEnd end = log.endOffsetFor(lastFetchedEpoch);
            if (!end.isDefined() || fetchOffset < logStartOffset) {
                return refused(Refusal.OFFSET_OUT_OF_RANGE);
            }
            if (end.epoch() < lastFetchedEpoch || end.offset() < fetchOffset) {
                return new LeaderAnswer(null, highWatermark, logStartOffset, end);
            }
        }
        if (fetchOffset < logStartOffset || fetchOffset > log.logEndOffset()) {
            return refused(Refusal.OFFSET_OUT_OF_RANGE);
        }
        Refusal moved = fetchOffset < log.localStartOffset() ? Refusal.MOVED_TO_TIER : null;
        return new LeaderAnswer(moved, highWatermark, logStartOffset, null);
    }
}
