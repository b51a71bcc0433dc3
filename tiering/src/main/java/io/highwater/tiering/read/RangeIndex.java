package io.highwater.tiering.read;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * Cuts a remote segment into ranges of whole batches, of the sizes that its readers want, and remembers them while they are
 * cached. Made of the offset index, of which it keeps about {@link #MAX_CUTS} entries. Any thread.
 */
final class RangeIndex implements RemoteCache.Value {
    private static final int MIN_STEP_BYTES = 64 << 10;
    private static final int MAX_CUTS = 1024;
    private static final int ENTRY_BYTES = 8;
    private static final int BYTES_PER_CUT = 13;
    private static final int OBJECT_BYTES = 512;

    private final int segmentBytes;
    private final int stepBytes;
    // The places where a batch begins, ascending. No batch before a position has its offset, or a later one.
    private int[] positions;
    private long[] offsets;
    /** Whether the batch before was read, and ends at exactly that offset. */
    private boolean[] isRead;

    private int cuts;
    /** The ranges that may be in the cache, by their positions. */
    private final NavigableMap<Integer, Extent> planned = new TreeMap<>();

    /**
     * The bytes of a range.
     *
     * @param endsWithBatch false if the index has no entry nearby, so that only the batches can tell the end
     */
    record Extent(int position, int sizeBytes, boolean endsWithBatch) {
        int end() {
            return position + sizeBytes;
        }
    }

    /** Entries from the first that does not rise are ignored, such as the zeros of an index that was not trimmed. */
    RangeIndex(RemoteLogSegmentMetadata segment, ByteBuffer offsetIndex) {
        segmentBytes = segment.segmentSizeInBytes();
        stepBytes = Math.max(MIN_STEP_BYTES, segmentBytes / MAX_CUTS);
        positions = new int[] {0};
        offsets = new long[] {Long.MIN_VALUE};
        isRead = new boolean[1];
        cuts = 1;
        int previous = 0;
        long previousOffset = -1;
        while (offsetIndex.remaining() >= ENTRY_BYTES) {
            long offset = segment.startOffset() + offsetIndex.getInt();
            int position = offsetIndex.getInt();
            if (position < previous || position >= segmentBytes || offset <= previousOffset) {
                break;
            }
            cutIfFarFrom(position, previous, previousOffset);
            previous = position;
            previousOffset = offset;
        }
        cutIfFarFrom(segmentBytes, previous, previousOffset);
    }

    private void cutIfFarFrom(int next, int position, long offset) {
        if (next - positions[cuts - 1] > stepBytes && position > positions[cuts - 1]) {
            insert(cuts, position, offset);
        }
    }

    /** The position of a batch that is not behind the one with this offset. */
    synchronized int positionBefore(long offset) {
        int low = 0;
        for (int high = cuts; high - low > 1; ) {
            int middle = (low + high) >>> 1;
            if (offsets[middle] <= offset) {
                low = middle;
            } else {
                high = middle;
            }
        }
        return positions[low];
    }

    /**
     * The cached range with the batch at a position, or else a new one from there.
     *
     * @param wantedBytes a new one ends at the last cut within them
     */
    synchronized Extent rangeAt(int position, int wantedBytes, IntPredicate isCached) {
        Map.Entry<Integer, Extent> before = planned.floorEntry(position);
        if (before != null && position < before.getValue().end() && isCached.test(before.getKey())) {
            return before.getValue();
        }
        planned.keySet().removeIf(start -> !isCached.test(start));
        int limit = Objects.requireNonNullElse(planned.higherKey(position), segmentBytes);
        Extent extent = cut(position, (int) Math.min(limit, (long) position + wantedBytes));
        planned.put(position, extent);
        return extent;
    }

    private Extent cut(int position, int wantedEnd) {
        int end = wantedEnd == segmentBytes ? segmentBytes : positions[cutAtOrBefore(wantedEnd)];
        if (end <= position) {
            int next = cutAtOrBefore(position) + 1;
            end = next < cuts ? positions[next] : segmentBytes;
        }
        // Batches can be larger than a step. A much larger distance means that the index has few entries.
        int maxBytes = Math.max(wantedEnd - position, 2 * stepBytes);
        return new Extent(position, Math.min(end - position, maxBytes), end - position <= maxBytes);
    }

    /** Learns where a range really ends. May be repeated. */
    synchronized void onRead(Range range) {
        planned.computeIfPresent(
                range.position(), (start, old) -> new Extent(start, range.endPosition() - start, true));
        if (range.endPosition() < segmentBytes) {
            int at = cutAtOrBefore(range.endPosition());
            if (positions[at] < range.endPosition()) {
                insert(++at, range.endPosition(), range.endOffset());
            }
            offsets[at] = range.endOffset();
            isRead[at] = true;
        }
    }

    /** Whether the range begins inside the one before it, so that its first offset is damaged. */
    synchronized boolean overlaps(Range range) {
        int at = cutAtOrBefore(range.position());
        return positions[at] == range.position() && isRead[at] && range.startOffset() < offsets[at];
    }

    @Override
    public synchronized long sizeBytes() {
        return OBJECT_BYTES + (long) positions.length * BYTES_PER_CUT;
    }

    private int cutAtOrBefore(int position) {
        int found = Arrays.binarySearch(positions, 0, cuts, position);
        return found >= 0 ? found : -found - 2;
    }

    private void insert(int at, int position, long offset) {
        if (cuts == positions.length) {
            int length = cuts + cuts / 8 + 1;
            positions = Arrays.copyOf(positions, length);
            offsets = Arrays.copyOf(offsets, length);
            isRead = Arrays.copyOf(isRead, length);
        }
        System.arraycopy(positions, at, positions, at + 1, cuts - at);
        System.arraycopy(offsets, at, offsets, at + 1, cuts - at);
        System.arraycopy(isRead, at, isRead, at + 1, cuts - at);
        positions[at] = position;
        offsets[at] = offset;
        isRead[at] = false;
        cuts++;
    }
}
