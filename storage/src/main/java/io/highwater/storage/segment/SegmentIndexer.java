package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Adds the batches that a segment gets to its indexes: one entry for every few KiB. For the owner only. Hot. */
final class SegmentIndexer {
    private final SegmentIndexes indexes;
    private final int intervalBytes;
    private int bytesSinceEntry;

    /** @param intervalBytes {@code index.interval.bytes} */
    SegmentIndexer(SegmentIndexes indexes, int intervalBytes) {
        this.indexes = indexes;
        this.intervalBytes = intervalBytes;
    }

    /** See {@link SegmentIndexes#truncateTo}. */
    void truncateTo(long offset, Runnable beforeErasing) throws IOException {
        indexes.truncateTo(offset, beforeErasing);
        bytesSinceEntry = 0;
    }

    /** Begins again, after the two mapped indexes were created anew. */
    void reset() throws IOException {
        indexes.txns().reset();
        bytesSinceEntry = 0;
    }

    /** Writes the entry with which the time index of a sealed segment ends. */
    void addLargestTimestamp(SegmentTail tail) throws IOException {
        if (tail.maxTimestampMs() > indexes.times().lastTimestamp()) {
            indexes.times().file().reserve(1);
            indexes.times()
                    .file()
                    .rewrite(indexes.times().entries(), indexes.times().entries() + 1);
            indexes.times().maybeAppend(tail.maxTimestampMs(), tail.maxTimestampOffset(), true);
        }
    }

    /** Most appends of one small batch add no entry, and so need no page of an index. */
    boolean mayAddEntry(boolean isOneBatch) {
        return !isOneBatch || bytesSinceEntry > intervalBytes;
    }

    /**
     * Adds batches that follow {@code before}; there must be space for their entries.
     *
     * @return the end of the segment with them
     */
    SegmentTail add(ByteBuffer batches, SegmentTail before) throws IOException {
        long maxTimestampMs = before.maxTimestampMs();
        long maxTimestampOffset = before.maxTimestampOffset();
        long lastOffset = -1;
        int filePosition = before.endPosition();
        for (int at = batches.position(); at < batches.limit(); ) {
            int size = BatchHeader.sizeInBytes(batches, at);
            lastOffset = BatchHeader.lastOffset(batches, at);
            long timestampMs = BatchHeader.maxTimestamp(batches, at);
            if (timestampMs > maxTimestampMs) {
                maxTimestampMs = timestampMs;
                maxTimestampOffset = lastOffset;
            }
            if (bytesSinceEntry > intervalBytes) {
                indexes.offsets().append(lastOffset, filePosition);
                indexes.times().maybeAppend(maxTimestampMs, maxTimestampOffset, false);
                bytesSinceEntry = 0;
            }
            bytesSinceEntry += size;
            filePosition += size;
            at += size;
        }
        return new SegmentTail(
                lastOffset + 1,
                filePosition,
                BatchHeader.baseOffset(batches, batches.position()),
                before.endPosition(),
                maxTimestampMs,
                maxTimestampOffset);
    }
}
