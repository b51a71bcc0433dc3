package io.highwater.storage.log;

import io.highwater.storage.damage.CheckedRange;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.damage.SegmentWalk;
import io.highwater.storage.damage.StoredBatch;
import io.highwater.storage.segment.Landmarks;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/** Reads that check every batch, and the refusals of reads that meet damage. For threads that may wait for the disk. */
final class CheckedReads {
    private final LogState state;

    CheckedReads(LogState state) {
        this.state = state;
    }

    /** Where damaged records end a read; refuses one that begins in them. Any thread. */
    long boundBeforeDamage(long fetchOffset, long upperBound) {
        Damage next = state.damage.from(fetchOffset, Damage.Kind.RECORDS);
        if (next != null && next.contains(fetchOffset)) {
            throw refusal(next);
        }
        return next == null ? upperBound : Math.min(upperBound, next.firstOffset());
    }

    /** Refuses to tell the aborted transactions among offsets whose index is known to be wrong. Any thread. */
    void checkIndexed(long start, long end) {
        Damage next = state.damage.from(start, Damage.Kind.INDEX);
        if (next != null && next.firstOffset() < end) {
            throw refusal(next);
        }
    }

    /** As {@link SegmentLease#read}. */
    @Nullable
    LogSlice read(
            LogView view, SegmentLease segment, long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        if (!minOneBatch && (maxBytes == 0 || !segment.mayOpen())) {
            return LogSlice.empty(fetchOffset, segment.baseOffset(), -1);
        }
        // The batch before the first one is needed to judge that.
        boolean hasWrongIndex = state.hasWrongIndex(segment.baseOffset());
        int position = hasWrongIndex
                ? segment.landmarks().positionBefore(fetchOffset - 1)
                : Math.max(0, segment.positionBefore(fetchOffset - 1));
        CheckedRange range = walk(segment, position, fetchOffset, maxBytes, upperBound);
        if (range.isRefused() && position > 0 && (hasWrongIndex || segment.isDamaged())) {
            range = walk(segment, 0, fetchOffset, maxBytes, upperBound);
        }
        String flaw = range.flaw();
        if (range.isRefused()) {
            throw new CorruptRecordException(flaw);
        }
        if (flaw != null && view.isCurrent()) {
            state.checks.watcher().onReadFailed(Math.max(fetchOffset, segment.baseOffset()), flaw);
        }
        return range.position() < 0
                ? null
                : segment.checkedSlice(fetchOffset, range.position(), range.sizeBytes(minOneBatch));
    }

    /** The segment has nothing from an offset on: refuses to go on with the next one if that skips records. Any thread. */
    void checkMaySkip(SegmentLease segment, long fetchOffset, long upperBound) throws IOException {
        long from = Math.max(fetchOffset, segment.baseOffset());
        if (from < upperBound
                && (!state.checks
                                .facts(segment.baseOffset(), segment.endOffset(), segment.sizeBytes(), false)
                                .mayEndAt(from)
                        || isIndexedFrom(segment, from))) {
            throw new CorruptRecordException("the offsets up to " + (segment.endOffset() - 1) + " are missing");
        }
    }

    /** Compaction explains a gap, but not one in which the indexes have entries. A check then finds which file is wrong. */
    private boolean isIndexedFrom(SegmentLease segment, long offset) throws IOException {
        if (offset >= segment.endOffset()
                || segment.condition().isSame(state.segments.activeCondition())
                || state.hasWrongIndex(segment.baseOffset())
                || segment.isDamaged()) {
            return false;
        }
        TimestampedOffset last = segment.lastTimeEntry();
        return (last != null && last.offset() >= offset) || segment.indexedOffsetFrom(segment.sizeBytes()) >= offset;
    }

    /** As {@link SegmentLease#find}, among the good batches of a damaged segment. */
    @Nullable
    TimestampedOffset find(SegmentLease segment, long timestampMs, long startOffset) throws IOException {
        List<TimestampedOffset> found = new ArrayList<>();
        SegmentBatches.anyGoodMatch(state.checks.walk(segment), startOffset, Long.MAX_VALUE, batch -> {
            TimestampedOffset first = TimestampedOffset.firstIn(batch, timestampMs, startOffset);
            return first != null && found.add(first);
        });
        return found.isEmpty() ? null : found.get(0);
    }

    /** Refuses a search by time that has come to a segment with a wrong index. */
    void checkSearchable(SegmentLease segment) {
        if (state.hasWrongIndex(segment.baseOffset())) {
            checkIndexed(segment.baseOffset(), Long.MAX_VALUE);
        }
    }

    /** Refuses the result of a search by time if the right one may be damaged: no older record lies between the two. */
    void checkSearch(@Nullable TimestampedOffset found) {
        long offset = found == null ? state.logEndOffset : found.offset();
        for (Damage damage : state.damage.list()) {
            if (damage.kind() == Damage.Kind.RECORDS
                    && !damage.isEmpty()
                    && offset >= damage.firstOffset()
                    && offset <= damage.endOffset()) {
                throw refusal(damage);
            }
        }
    }

    /** Asks for a check of the segment, unless a change of the log may be the cause. Returns what to throw. */
    DamagedReadException failed(LogView view, SegmentLease segment, long offset, Throwable cause) {
        long at = Math.max(offset, segment.baseOffset());
        if (view.isCurrent()) {
            state.checks.watcher().onReadFailed(at, cause.toString());
        }
        return new DamagedReadException(
                "offset " + at + " of " + state.topicPartition + " cannot be read: " + cause.getMessage());
    }

    DamagedReadException refusal(Damage damage) {
        return new DamagedReadException(state.topicPartition + " has " + damage);
    }

    private CheckedRange walk(SegmentLease segment, int position, long fetchOffset, int maxBytes, long upperBound)
            throws IOException {
        CheckedRange range = new CheckedRange(fetchOffset, maxBytes, upperBound, position == 0);
        SegmentWalk.Visitor visitor =
                state.hasWrongIndex(segment.baseOffset()) ? new Marking(segment.landmarks(), range) : range;
        ByteBuffer direct = DirectBuffers.FREE.poll();
        try {
            (direct == null ? state.checks.walk(segment) : state.checks.walk(segment, direct))
                    .runFrom(position, visitor);
        } finally {
            if (direct != null) {
                DirectBuffers.FREE.add(direct);
            }
        }
        return range;
    }

    /** A read into the heap copies twice. Made at the first check; further checks at the same time use the heap. */
    private static final class DirectBuffers {
        private static final int BYTES = 64 << 10;

        static final Queue<ByteBuffer> FREE = new ArrayBlockingQueue<>(
                2, false, List.of(ByteBuffer.allocateDirect(BYTES), ByteBuffer.allocateDirect(BYTES)));
    }

    /** Leaves landmarks, or each fetch would read the segment from its start. */
    private record Marking(Landmarks landmarks, CheckedRange range) implements SegmentWalk.Visitor {
        @Override
        public void onBatch(StoredBatch batch) {
            landmarks.add(batch.firstOffset(), batch.position(), batch.sizeBytes());
            range.onBatch(batch);
        }

        @Override
        public void onDamage(Damage damage) {
            range.onDamage(damage);
        }

        @Override
        public boolean isDone() {
            return range.isDone();
        }
    }
}
