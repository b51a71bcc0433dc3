package io.highwater.broker.partition;

import io.highwater.replication.EpochEnd;
import io.highwater.replication.RemovalMark;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of a read from one partition. The caller must release the slice.
 *
 * @param error if it is not NONE, all offsets are -1, unless the records {@link #isRemote}
 * @param highWatermark all below is committed
 * @param lastStableOffset no open transaction below it
 * @param logStartOffset first offset kept
 * @param slice the records, possibly none
 * @param aborted transactions to skip, for read_committed only, else null
 * @param diverging where the follower's log differs from this one; null if it does not
 * @param preferredReplica a better broker for this reader; {@link #NO_OTHER} if there is none
 * @param damageEndOffset if known damage has caused the error, where that ends; otherwise -1
 * @param mark for a follower, if the log is or was compacted, or has had a DeleteRecords; else null
 */
public record FetchOutcome(
        Errors error,
        long highWatermark,
        long lastStableOffset,
        long logStartOffset,
        LogSlice slice,
        @Nullable List<AbortedTxn> aborted,
        @Nullable EpochEnd diverging,
        int preferredReplica,
        long damageEndOffset,
        @Nullable RemovalMark mark) {
    /** There is no better broker. */
    public static final int NO_OTHER = -1;

    /** Whether the records are in tiered storage. A consumer gets them from {@link RemotePart#read}. */
    public boolean isRemote() {
        return error == Errors.OFFSET_MOVED_TO_TIERED_STORAGE;
    }

    /** Whether a reader at that offset has all that is committed, and there is nothing else to tell it. */
    public boolean isAtEnd(long fetchOffset) {
        return error == Errors.NONE && diverging == null && slice.isEmpty() && highWatermark == fetchOffset;
    }

    static FetchOutcome of(Errors error, ReadBounds bounds, LogSlice slice, @Nullable List<AbortedTxn> aborted) {
        return new FetchOutcome(
                error,
                bounds.highWatermark(),
                bounds.lastStableOffset(),
                bounds.logStartOffset(),
                slice,
                aborted,
                null,
                NO_OTHER,
                -1,
                null);
    }

    /** Releases the slice, and returns the same watermarks without it. */
    public FetchOutcome withoutRecords() {
        slice.release();
        LogSlice none = LogSlice.empty(slice.fetchOffset(), -1, -1);
        return new FetchOutcome(
                error,
                highWatermark,
                lastStableOffset,
                logStartOffset,
                none,
                aborted == null ? null : List.of(),
                diverging,
                preferredReplica,
                damageEndOffset,
                mark);
    }

    FetchOutcome withDiverging(EpochEnd end) {
        return new FetchOutcome(
                error, highWatermark, lastStableOffset, logStartOffset, slice, aborted, end, NO_OTHER, -1, null);
    }

    FetchOutcome withMark(RemovalMark ofLog) {
        return new FetchOutcome(
                error, highWatermark, lastStableOffset, logStartOffset, slice, aborted, diverging, NO_OTHER, -1, ofLog);
    }

    FetchOutcome withPreferredReplica(int id) {
        return new FetchOutcome(
                error, highWatermark, lastStableOffset, logStartOffset, slice, aborted, null, id, -1, null);
    }

    /** Nothing, because of {@code error}. */
    public static FetchOutcome refused(Errors error) {
        return refused(error, -1);
    }

    static FetchOutcome refused(Errors error, long damageEndOffset) {
        return new FetchOutcome(
                error, -1, -1, -1, LogSlice.empty(-1, -1, -1), null, null, NO_OTHER, damageEndOffset, null);
    }
}
