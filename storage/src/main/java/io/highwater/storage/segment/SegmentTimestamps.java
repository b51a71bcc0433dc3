package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Finds records of a segment by their timestamps; decompresses only batches that may contain them. For readers with a
 * lease.
 */
final class SegmentTimestamps {
    private final SegmentPositions positions;
    private final LogFile logFile;
    private final SegmentIndexes indexes;
    private final SegmentHandles handles;

    // Retention and the cleaner ask regularly, which must not keep the files open.
    private volatile @Nullable Remembered first;
    private volatile @Nullable Remembered largest;

    /** Null as long as only the time index tells the largest timestamp. */
    private volatile @Nullable Confirmed confirmed;

    /** What the batches have shown. Later appends raise the timestamp of the tail, and a truncation outdates it. */
    private record Confirmed(int truncations, long timestampMs) {}

    private record Remembered(SegmentTail tail, long timestampMs) {}

    SegmentTimestamps(SegmentPositions positions, LogFile logFile, SegmentIndexes indexes, SegmentHandles handles) {
        this.positions = positions;
        this.indexes = indexes;
        this.handles = handles;
        this.logFile = logFile;
        this.confirmed = positions.tail().endPosition() == 0 ? new Confirmed(logFile.truncations(), -1) : null;
    }

    /** Largest timestamp of the first batch, -1 if there is none. Needs no pin. */
    long firstMs() throws IOException {
        SegmentTail t = positions.tail();
        if (t.endPosition() == 0) {
            return -1;
        }
        Remembered found = remember(
                first, t, () -> BatchHeader.maxTimestamp(positions.batches(t).header(0), 0));
        first = found;
        return found.timestampMs;
    }

    /** Largest timestamp of a record, -1 if there is none. Needs no pin. */
    long largestMs() throws IOException {
        Confirmed read = currentConfirmed();
        return Math.max(indexedLargestMs(), read == null ? -1 : read.timestampMs);
    }

    boolean isLargestConfirmed() {
        return currentConfirmed() != null;
    }

    /** @param truncations of the file, before its batches were read */
    void confirmLargest(int truncations, long timestampMs) {
        confirmed = new Confirmed(truncations, timestampMs);
    }

    private @Nullable Confirmed currentConfirmed() {
        Confirmed read = confirmed;
        return read != null && read.truncations == logFile.truncations() ? read : null;
    }

    private long indexedLargestMs() throws IOException {
        SegmentTail t = positions.tail();
        if (t.maxTimestampMs() != SegmentTail.UNKNOWN) {
            return t.maxTimestampMs();
        }
        Remembered found = remember(largest, t, indexes.times()::lastTimestamp);
        largest = found;
        return found.timestampMs;
    }

    @SuppressWarnings("ReferenceEquality") // after a truncation, an equal tail may be of other records
    private Remembered remember(@Nullable Remembered before, SegmentTail t, SegmentHandles.Query<Long> read)
            throws IOException {
        return before != null && before.tail == t ? before : new Remembered(t, handles.peek(read));
    }

    /** The first record from {@code startOffset} on with this timestamp or a later one. */
    @Nullable
    TimestampedOffset find(long timestampMs, long startOffset) throws IOException {
        long from = Math.max(indexes.times().floorOffset(timestampMs), startOffset);
        return search(positions.tail(), from, timestampMs, startOffset);
    }

    /** The first record with the largest timestamp. */
    @Nullable
    TimestampedOffset findLargest() throws IOException {
        SegmentTail t = withLargest();
        return t.maxTimestampMs() < 0 ? null : search(t, t.maxTimestampOffset(), t.maxTimestampMs(), 0);
    }

    /** The tail, with the largest timestamp from the time index if no append has set it yet. */
    SegmentTail withLargest() throws IOException {
        SegmentTail t = positions.tail();
        return t.maxTimestampMs() != SegmentTail.UNKNOWN
                ? t
                : t.withLargest(indexes.times().lastTimestamp(), indexes.times().lastOffset());
    }

    /** The tail that a truncation will leave, with its largest timestamp. Changes nothing. */
    SegmentTail tailAt(long endOffset, int endPosition) throws IOException {
        TimestampedOffset indexed = indexes.times().lastBelow(endOffset);
        SegmentTail t = SegmentTail.opened(endOffset, endPosition).withLargest(indexed.timestampMs(), indexed.offset());
        int from = indexes.offsets().floorPosition(t.maxTimestampOffset());
        if (from >= t.endPosition()) {
            return t;
        }
        MappedBatches batches = positions.batches(t);
        int found = BatchScan.withLargestTimestamp(batches, from);
        if (found < 0) {
            return t;
        }
        ByteBuffer header = batches.header(found);
        return BatchHeader.maxTimestamp(header, found) > t.maxTimestampMs()
                ? t.withLargest(BatchHeader.maxTimestamp(header, found), BatchHeader.lastOffset(header, found))
                : t;
    }

    private @Nullable TimestampedOffset search(SegmentTail t, long from, long timestampMs, long startOffset)
            throws IOException {
        try {
            return scan(t, from, timestampMs, startOffset);
        } catch (KafkaException e) {
            throw e instanceof CorruptRecordException
                    ? e
                    : new CorruptRecordException(
                            "no records can be read near offset " + from + ": " + e.getMessage(), e);
        }
    }

    private @Nullable TimestampedOffset scan(SegmentTail t, long from, long timestampMs, long startOffset)
            throws IOException {
        int position = indexes.offsets().floorPosition(from);
        if (position >= t.endPosition()) {
            return null;
        }
        List<TimestampedOffset> found = new ArrayList<>(1);
        positions.batches(t).anyMatch(position, t.endPosition(), batch -> {
            TimestampedOffset first = TimestampedOffset.firstIn(batch, timestampMs, startOffset);
            return first != null && found.add(first);
        });
        return found.isEmpty() ? null : found.get(0);
    }
}
