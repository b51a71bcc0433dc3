package io.highwater.storage.log;

import io.highwater.scheduling.Clock;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamageWatcher;
import io.highwater.storage.damage.RepeatedReads;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.BatchIterator;
import io.highwater.storage.segment.CachedRange;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** The reads and lookups of a {@link LogView}. Hot. */
final class LogReader {
    private final LogState state;
    private final CheckedReads checked;
    private final RepeatedReads repeated = new RepeatedReads();

    LogReader(LogState state) {
        this.state = state;
        this.checked = new CheckedReads(state);
    }

    /** See {@link SharedLog#read}. */
    @Nullable
    LogSlice read(LogView view, long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch, boolean checks)
            throws IOException {
        checkUsable();
        if (fetchOffset < view.localStartOffset() || fetchOffset > view.logEndOffset()) {
            return null;
        }
        long bound = Math.min(upperBound, view.logEndOffset());
        if (fetchOffset >= bound) {
            return LogSlice.empty(fetchOffset, -1, -1);
        }
        if (!state.damage.isEmpty()) {
            bound = checked.boundBeforeDamage(fetchOffset, bound);
        }
        for (SegmentLease segment = view.segmentAt(fetchOffset);
                segment != null;
                segment = view.segmentAbove(segment.baseOffset())) {
            try {
                boolean mayBeCold = (minOneBatch || maxBytes > 0) && !isHot(fetchOffset);
                CachedRange range = mayBeCold ? state.readAhead.rangeIn(segment, fetchOffset, maxBytes) : null;
                LogSlice slice;
                if (checks || needsWalk(segment) || (mayBeCold && range == null && segment.isCut())) {
                    slice = checked.read(view, segment, fetchOffset, maxBytes, bound, minOneBatch);
                } else if (range != null) {
                    slice = segment.read(range, fetchOffset, maxBytes, bound, minOneBatch);
                } else {
                    slice = segment.read(fetchOffset, maxBytes, bound, minOneBatch);
                }
                if (slice != null) {
                    return slice;
                }
                checked.checkMaySkip(segment, fetchOffset, bound);
            } catch (CorruptRecordException | InternalError e) {
                if (e instanceof InternalError && !segment.hasLostPages()) {
                    throw e; // it may come from any other file that this thread has read
                }
                throw checked.failed(view, segment, fetchOffset, e);
            }
        }
        return LogSlice.empty(fetchOffset, -1, -1);
    }

    /** See {@link LogView#serve}. */
    @Nullable
    LogSlice serve(LogView view, long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        if (!state.wasServed) {
            state.wasServed = true;
        }
        DamageWatcher watcher = state.checks.watcher();
        boolean checks = maxBytes > 0 && (watcher.checksEveryRead() || (!isHot(fetchOffset) && watcher.mayCheckRead()));
        LogSlice slice = read(view, fetchOffset, maxBytes, upperBound, minOneBatch, checks);
        if (checks) {
            watcher.onReadChecked(slice == null ? 0 : slice.sizeBytes());
        } else if (slice != null && !slice.isEmpty() && repeated.onRead(fetchOffset, Clock.SYSTEM.monotonicMs())) {
            watcher.onReadRepeated(fetchOffset);
        }
        return slice;
    }

    private boolean needsWalk(SegmentLease segment) {
        return segment.isDamaged() || state.hasWrongIndex(segment.baseOffset());
    }

    /** See {@link SharedLog#firstRefusedOffset}. */
    long firstRefused(long offset, boolean committedOnly) {
        if (state.damage.isEmpty()) {
            return Long.MAX_VALUE;
        }
        Damage next = state.damage.from(offset, committedOnly ? null : Damage.Kind.RECORDS);
        return next == null ? Long.MAX_VALUE : Math.max(offset, next.firstOffset());
    }

    /** See {@link LogView#abortedTransactions(LogSlice)}. */
    List<AbortedTxn> abortedTransactions(LogView view, LogSlice slice) throws IOException {
        SegmentLease segment = view.segmentAt(slice.segmentBaseOffset());
        if (segment == null) {
            throw new KafkaStorageException("the log of " + state.topicPartition + " is closed");
        }
        if (state.damage.isEmpty() && !state.segments.mayHaveAbortedFrom(slice.segmentBaseOffset())) {
            return List.of();
        }
        long end;
        try {
            end = state.damage.isEmpty() ? segment.offsetBehind(slice) : endOffsetOf(slice);
        } catch (NoSuchFileException | EOFException | CorruptRecordException e) {
            throw checked.failed(view, segment, slice.fetchOffset(), e);
        }
        return collectAborted(view, segment, slice.fetchOffset(), end >= 0 ? end : segment.endOffset());
    }

    /** See {@link LogView#abortedTransactions(long, long)}. */
    List<AbortedTxn> abortedBetween(LogView view, long start, long end) throws IOException {
        checkUsable();
        checked.checkIndexed(start, view.localStartOffset() + 1); // known damage begins there at the earliest
        return collectAborted(view, view.segmentAt(start), start, end);
    }

    private List<AbortedTxn> collectAborted(LogView view, @Nullable SegmentLease first, long start, long end)
            throws IOException {
        checked.checkIndexed(start, end);
        List<AbortedTxn> found = new ArrayList<>();
        for (SegmentLease segment = first;
                segment != null;
                segment = view.segmentWithAbortedAbove(segment.baseOffset())) {
            try {
                if (segment.collectAborted(start, end, found)) {
                    break;
                }
            } catch (NoSuchFileException | EOFException | CorruptRecordException e) {
                throw checked.failed(view, segment, start, e);
            }
        }
        return found;
    }

    /** The offset behind the last whole batch of a slice, from the headers; -1 if it has none. */
    private static long endOffsetOf(LogSlice slice) {
        long end = -1;
        for (RecordBatch batch : BatchIterator.over(MemoryRecords.readableRecords(slice.view()))) {
            end = Math.max(end, batch.nextOffset());
        }
        return end;
    }

    TimestampedOffset withEpoch(long start) {
        return new TimestampedOffset(-1, start, state.epochs.epochAt(start));
    }

    /** See {@link LogView#offsetOfMaxTimestamp}. */
    @Nullable
    TimestampedOffset ofMaxTimestamp(LogView view) throws IOException {
        checkUsable();
        long start = view.localStartOffset();
        Damage damage = state.damage.from(start);
        if (damage != null) {
            throw checked.refusal(damage);
        }
        TimestampedOffset largest = null;
        List<SegmentCondition> all = state.segments.conditionsFrom(start);
        for (int i = all.size() - 1; i >= 0; i--) { // the newest first, so that mostly one is read
            SegmentLease segment = view.segmentAt(all.get(i).baseOffset());
            if (segment == null) {
                break;
            }
            try {
                long wantedMs = largest == null ? 0 : largest.timestampMs();
                TimestampedOffset found = segment.maxTimestampMs() < wantedMs ? null : segment.findLargestTimestamp();
                largest = found != null && found.timestampMs() >= wantedMs ? found : largest;
            } catch (CorruptRecordException e) {
                throw checked.failed(view, segment, start, e);
            }
        }
        return largest;
    }

    /** See {@link LogView#offsetForTimestamp}. */
    @Nullable
    TimestampedOffset ofTimestamp(LogView view, long timestampMs) throws IOException {
        checkUsable();
        long start = view.localStartOffset();
        for (SegmentLease segment = view.segmentAt(start);
                segment != null;
                segment = view.segmentAbove(segment.baseOffset())) {
            try {
                TimestampedOffset found = find(segment, timestampMs, start);
                if (found != null) {
                    checked.checkSearch(found);
                    return found;
                }
            } catch (CorruptRecordException e) {
                throw checked.failed(view, segment, start, e);
            }
        }
        checked.checkSearch(null);
        return null;
    }

    private @Nullable TimestampedOffset find(SegmentLease segment, long timestampMs, long start) throws IOException {
        if (segment.isDamaged()) {
            return checked.find(segment, timestampMs, start);
        }
        checked.checkSearchable(segment);
        return segment.maxTimestampMs() >= timestampMs ? segment.find(timestampMs, start) : null;
    }

    /** See {@link SharedLog#isHot}. */
    boolean isHot(long fetchOffset) {
        SegmentCondition active = state.segments.activeCondition();
        return active.isHotFrom(fetchOffset) && !state.hasWrongIndex(active.baseOffset());
    }

    private void checkUsable() {
        String unusable = state.whyUnusable();
        if (unusable != null) {
            throw new KafkaStorageException(unusable);
        }
    }
}
