package io.highwater.storage.log;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What tiered storage may ask and tell a log. The records from the log start to the local start are only in the remote
 * store. <em>Owner</em> is meant as in {@link PartitionLog}.
 */
public final class LogTiering {
    /** It is not known yet what the store has. */
    public static final long UNKNOWN = -1;

    private final LogState state;
    private final LogFlush flush;
    private final LogTruncation truncation;
    private final LogReader reads;

    LogTiering(LogState state, LogFlush flush, LogTruncation truncation, LogReader reads) {
        this.state = state;
        this.flush = flush;
        this.truncation = truncation;
        this.reads = reads;
    }

    /** The store has all local records below this offset; or {@link #UNKNOWN}. */
    public long copiedEndOffset() {
        return state.copiedEndOffset;
    }

    /**
     * Owner. Sets {@link #copiedEndOffset}, so that local retention may delete the segments below it.
     *
     * @param epochs the history that the store was compared with; if it has changed since, nothing happens
     */
    public void onCopied(long endOffset, List<LeaderEpoch> epochs) {
        if (state.settings.tiering().enabled() && epochs.equals(state.epochs.entries())) {
            state.copiedEndOffset = Math.min(endOffset, state.logEndOffset);
        }
    }

    /** Local retention leaves the records from this offset on alone, because their copies may be gone, or may go. */
    public void keepFrom(long offset) {
        state.keptFromOffset = offset;
    }

    /** Owner. If tiered storage has been switched off, the log now starts on this disk. Returns whether that is news. */
    public boolean forgetIfOff() {
        return truncation.forgetRemotePart();
    }

    /** Owner. Replaces a history that has lost its beginning, unless it has changed meanwhile. */
    public void restoreEpochs(List<LeaderEpoch> incomplete, List<LeaderEpoch> whole) {
        if (incomplete.equals(state.epochs.entries())) {
            state.epochs.replace(whole);
            state.epochs.truncateFromStart(state.logStartOffset);
            flush.flushEpochsSoon();
        }
    }

    /**
     * Owner. Removes all local records, and continues behind a remote segment.
     *
     * @throws IOException if the disk failed; the log is then unusable until it has been recovered
     */
    public void restartAt(RemoteEnd end, long nowMs) throws IOException {
        truncation.restartAt(end, nowMs);
    }

    /** The segment that contains an offset, to be closed; null if that is the active one, or none. */
    public @Nullable SegmentExport export(long offset) {
        Segment segment = state.segments.floor(offset);
        Segment next = state.segments.higher(offset);
        SegmentLease lease = segment == null || next == null ? null : segment.lease();
        return lease == null || next == null ? null : new SegmentExport(state, lease, next.baseOffset());
    }

    /** The sizes in bytes of the segments from the one with this offset on. The last is that of the active one. */
    public List<Integer> sizesFrom(long offset) {
        return state.segments.from(offset).stream().map(Segment::sizeBytes).toList();
    }

    /** Bytes of the segments that begin at or behind an offset. */
    public long bytesBehind(long offset) {
        return state.segments.from(offset).stream()
                .filter(segment -> segment.baseOffset() >= offset)
                .mapToLong(Segment::sizeBytes)
                .sum();
    }

    /**
     * The aborted transactions with records in [start, end), whose markers are in local segments. May wait for the disk.
     * The list is incomplete if the local start has moved during the call.
     */
    public List<AbortedTxn> abortedTransactions(long start, long end) throws IOException {
        return reads.abortedTransactions(start, end);
    }
}
