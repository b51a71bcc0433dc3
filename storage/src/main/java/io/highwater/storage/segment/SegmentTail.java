package io.highwater.storage.segment;

/**
 * The published end of a segment. Immutable, so that readers always see matching values.
 *
 * @param endOffset next offset to be written (exclusive)
 * @param endPosition bytes of the file that readers may touch (exclusive)
 * @param lastBaseOffset first offset of the last append, which a reader at the end of the log requests next; -1 if
 *     unknown
 * @param lastPosition position of the last append
 * @param maxTimestampMs largest timestamp of the segment's records, -1 if none has one, {@link #UNKNOWN} until it is
 *     needed
 * @param maxTimestampOffset last offset of the batch with that timestamp
 */
record SegmentTail(
        long endOffset,
        int endPosition,
        long lastBaseOffset,
        int lastPosition,
        long maxTimestampMs,
        long maxTimestampOffset) {

    /** The time index has not been read yet. */
    static final long UNKNOWN = Long.MIN_VALUE;

    /** The tail of a segment that was just opened or truncated. */
    static SegmentTail opened(long endOffset, int endPosition) {
        return new SegmentTail(endOffset, endPosition, -1, 0, UNKNOWN, -1);
    }

    /** The tail of a segment without batches. */
    static SegmentTail empty(long baseOffset) {
        return opened(baseOffset, 0).withLargest(-1, baseOffset);
    }

    SegmentTail withEndOffset(long newEndOffset) {
        return new SegmentTail(
                newEndOffset, endPosition, lastBaseOffset, lastPosition, maxTimestampMs, maxTimestampOffset);
    }

    SegmentTail withEndPosition(int position) {
        return new SegmentTail(endOffset, position, lastBaseOffset, lastPosition, maxTimestampMs, maxTimestampOffset);
    }

    SegmentTail withLargest(long timestampMs, long offset) {
        return new SegmentTail(endOffset, endPosition, lastBaseOffset, lastPosition, timestampMs, offset);
    }
}
