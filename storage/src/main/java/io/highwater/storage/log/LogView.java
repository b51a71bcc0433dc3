package io.highwater.storage.log;

import io.highwater.storage.epoch.LeaderEpochHistory.EpochEndOffset;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.lang.invoke.VarHandle;
import java.util.List;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One state of a log, and the only way to its segments without the partition's lock. A read gets a view, and may ask it
 * any number of questions. Its offsets stay as they are while the log grows. If a deletion, a compaction, a repair, a
 * truncation or a close comes in between, the read's result or exception is dropped, and it runs again with a new view.
 * Neither side waits for the other. For one thread, and only until the read returns. Hot.
 */
public final class LogView implements LogOffsets {
    private static final Logger log = LoggerFactory.getLogger(LogView.class);

    /** A read that is overtaken so often fails with an error after which clients ask again. */
    static final int MAX_ATTEMPTS = 100;

    private final LogState state;
    private final int truncations;
    private final int removals;
    private final boolean wasUsable;
    private final LogState.Start start;
    private final long logEndOffset;

    /** The last segment that was handed out. */
    private @Nullable SegmentLease segment;

    /** The last result of {@link #read}. */
    private @Nullable LogSlice slice;

    /** Releases what the read would have kept, if its result is dropped. */
    private @Nullable Runnable releaseKept;

    /** Questions to one state of a log. It may run several times, so it reports what it finds only in its result. */
    @NullUnmarked // as the JDK's functions are: NullAway does not follow nullable type arguments
    public interface Read<T extends @Nullable Object, E extends Exception> {
        T from(LogView view) throws E;
    }

    private LogView(LogState state) {
        this.state = state;
        this.truncations = state.truncationVersion();
        this.removals = state.segments.removals();
        this.wasUsable = state.whyUnusable() == null;
        this.start = state.start;
        this.logEndOffset = state.logEndOffset;
    }

    /** See {@link SharedLog#inOneState}. */
    static <T extends @Nullable Object, E extends Exception> T inOneState(LogState state, Read<T, E> read) throws E {
        for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
            LogView view = new LogView(state);
            try {
                T result = read.from(view);
                if (view.isCurrent()) {
                    view.releaseKept = null;
                    return result;
                }
            } catch (Exception e) {
                if (view.isCurrent()) {
                    throw e;
                }
            } finally {
                view.release();
            }
        }
        String why = "the log of " + state.topicPartition + " has changed during each of " + MAX_ATTEMPTS + " reads";
        log.warn("A read gives up: {}", why);
        throw new KafkaStorageException(why);
    }

    /** Grows whenever records of the log are removed or replaced. */
    long version() {
        return (long) truncations + removals;
    }

    @Override
    public long logStartOffset() {
        return start.log();
    }

    @Override
    public long localStartOffset() {
        return start.local();
    }

    @Override
    public long logEndOffset() {
        return logEndOffset;
    }

    @Override
    public int latestEpoch() {
        return state.epochs.latestEpoch();
    }

    @Override
    public EpochEndOffset endOffsetForEpoch(int leaderEpoch) {
        return state.epochs.endOffsetFor(leaderEpoch, logEndOffset);
    }

    /** As {@link SharedLog#read}, but the view releases the slice: at the next call, or when the read returns. */
    public @Nullable LogSlice read(long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        return hold(state.reader.read(this, fetchOffset, maxBytes, upperBound, minOneBatch, false));
    }

    /** As {@link #read}, up to the log end and at least one batch; checks each. Waits for the disk. */
    public @Nullable LogSlice readChecked(long fetchOffset, int maxBytes) throws IOException {
        return hold(state.reader.read(this, fetchOffset, maxBytes, Long.MAX_VALUE, true, true));
    }

    /** Brings the pages into memory that the next append changes. Waits for the disk. */
    public void loadEnd() throws IOException {
        SegmentLease last = state.whyUnusable() == null ? segmentAt(logEndOffset()) : null;
        if (last != null) {
            last.loadEnd();
        }
    }

    /** As {@link #read}, for a fetch: checks old batches if the watcher allows it, and notices readers that are stuck. */
    public @Nullable LogSlice serve(long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        return hold(state.reader.serve(this, fetchOffset, maxBytes, upperBound, minOneBatch));
    }

    /** The last slice becomes part of the read's result, whose receiver must release it. */
    public void keepSlice() {
        if (slice != null) {
            keep(slice::release);
            slice = null;
        }
    }

    /**
     * The aborted transactions that have records in a slice of this view, and possibly some more.
     *
     * @throws io.highwater.storage.damage.DamagedReadException if the index for some of its offsets is damaged
     */
    public List<AbortedTxn> abortedTransactions(LogSlice of) throws IOException {
        return of.isEmpty() ? List.of() : state.reader.abortedTransactions(this, of);
    }

    /** The aborted transactions that begin below {@code to}, and have a local marker at or beyond {@code from}. */
    public List<AbortedTxn> abortedTransactions(long from, long to) throws IOException {
        return state.reader.abortedBetween(this, from, to);
    }

    /**
     * The first record with this timestamp (ms) or a later one; null if there is none. May read a whole segment.
     *
     * @throws io.highwater.storage.damage.DamagedReadException if records that have to be searched are damaged
     */
    public @Nullable TimestampedOffset offsetForTimestamp(long timestampMs) throws IOException {
        return state.reader.ofTimestamp(this, timestampMs);
    }

    /** The first record with the largest timestamp of the log; null if no record has one. */
    public @Nullable TimestampedOffset offsetOfMaxTimestamp() throws IOException {
        return state.reader.ofMaxTimestamp(this);
    }

    /** The segment with an offset, or the first one, until another is asked for. Null if the log is closed. */
    @Nullable
    SegmentLease segmentAt(long offset) {
        Segment found = state.segments.floor(offset);
        return moveTo(found == null ? state.segments.first() : found);
    }

    /** As {@link #segmentAt}, for the first one that begins above an offset; null if none does. */
    @Nullable
    SegmentLease segmentAbove(long offset) {
        return moveTo(state.segments.higher(offset));
    }

    /** As {@link #segmentAbove}, but passes those without aborted transactions, and takes no lease on them. */
    @Nullable
    SegmentLease segmentWithAbortedAbove(long offset) {
        return moveTo(state.segments.higherWithAborted(offset));
    }

    /** The last segment becomes part of the read's result, whose receiver must close it. */
    void keepSegment() {
        if (segment != null) {
            keep(segment::close);
            segment = null;
        }
    }

    /** The same for the segment with {@code from} and all later ones, as far as they begin below {@code to}. */
    LeasedSegments keepSegments(long from, long to) {
        LeasedSegments leased = LeasedSegments.below(to, state.segments.from(from));
        keep(leased::close);
        return leased;
    }

    /** Whether the log has only grown since this view was taken. */
    boolean isCurrent() {
        VarHandle.acquireFence(); // reads of mapped files are plain, and must not move beyond the check
        return truncations == state.truncationVersion()
                && start.equals(state.start)
                && removals == state.segments.removals()
                && wasUsable == (state.whyUnusable() == null);
    }

    private void keep(Runnable release) {
        assert releaseKept == null : "a read keeps two results";
        releaseKept = release;
    }

    private @Nullable LogSlice hold(@Nullable LogSlice next) {
        if (slice != null) {
            slice.release();
        }
        slice = next;
        return next;
    }

    /** A segment refuses a lease only after it has left the list, or the log was closed. */
    private @Nullable SegmentLease moveTo(@Nullable Segment next) {
        if (segment != null) {
            segment.close();
        }
        segment = next == null ? null : next.lease();
        return segment;
    }

    private void release() {
        hold(null);
        moveTo(null);
        if (releaseKept != null) {
            releaseKept.run();
        }
    }
}
