package io.highwater.tiering.read;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * Cuts a remote segment into ranges of whole batches. Made of its offset index, of which it keeps about one entry for
 * each range. Any thread.
 */
final class RangeIndex implements RemoteCache.Value {
    private static final int ENTRY_BYTES = 8;
    private static final int BYTES_PER_RANGE = 240;

    private final int segmentBytes;
    private final int rangeBytes;

    /** No batch before the position has the offset, or a later one. Grows as ranges are read. */
    private final NavigableMap<Long, Integer> positions = new ConcurrentSkipListMap<>();

    /** The end offset of each range that was read, by its end position. */
    private final Map<Integer, Long> endOffsets = new ConcurrentHashMap<>();

    private final NavigableSet<Integer> ends = new TreeSet<>();

    /** Entries from the first that does not rise are ignored, such as the zeros of an index that was not trimmed. */
    RangeIndex(RemoteLogSegmentMetadata segment, ByteBuffer offsetIndex, int rangeBytes) {
        this.rangeBytes = rangeBytes;
        segmentBytes = segment.segmentSizeInBytes();
        positions.put(Long.MIN_VALUE, 0);
        int start = 0;
        int previous = 0;
        long previousOffset = -1;
        while (offsetIndex.remaining() >= ENTRY_BYTES) {
            long offset = segment.startOffset() + offsetIndex.getInt();
            int position = offsetIndex.getInt();
            if (position < previous || position >= segmentBytes || offset <= previousOffset) {
                break;
            }
            if (position - start > rangeBytes && previous > start) {
                start = cutAt(previousOffset, previous);
            }
            previous = position;
            previousOffset = offset;
        }
        if (segmentBytes - start > rangeBytes && previous > start) {
            cutAt(previousOffset, previous);
        }
        ends.add(segmentBytes);
    }

    private int cutAt(long offset, int position) {
        positions.put(offset, position);
        ends.add(position);
        return position;
    }

    /** The position of a range that is not behind the one with this offset. */
    int positionBefore(long offset) {
        return Objects.requireNonNull(positions.floorEntry(offset)).getValue();
    }

    /** The end of the range at a position; -1 if the next entry is far away, so that only its batches can tell. */
    int endOf(int position) {
        int end = Objects.requireNonNull(ends.higher(position));
        return end - position <= 2 * rangeBytes ? end : -1;
    }

    /** The bytes to read for the range at a position. */
    int sizeAt(int position) {
        int end = endOf(position);
        return end < 0 ? rangeBytes : end - position;
    }

    void onRead(Range range) {
        if (range.endPosition() < segmentBytes) {
            positions.put(range.endOffset(), range.endPosition());
            endOffsets.put(range.endPosition(), range.endOffset());
        }
    }

    /** Whether the range begins inside the one before it, so that its first offset is damaged. */
    boolean overlaps(Range range) {
        return range.startOffset() < endOffsets.getOrDefault(range.position(), 0L);
    }

    @Override
    public long sizeBytes() {
        return (segmentBytes / rangeBytes + 1L) * BYTES_PER_RANGE;
    }
}
