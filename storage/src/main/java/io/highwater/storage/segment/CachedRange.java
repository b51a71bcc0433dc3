package io.highwater.storage.segment;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Whole batches of a segment that a worker has found in memory, with their index entries. Like the {@link HotTail}, they
 * can be read without a system call until the {@link PageCacheClock} ends that. Immutable. A truncation outdates it, which
 * its user must notice.
 */
public final class CachedRange {
    /** It has room for so many reads, but for no less than {@link #MIN_BYTES}. */
    private static final int READS = 8;

    private static final int MIN_BYTES = 1 << 20;

    /** For larger reads, the hand-over to a worker costs next to nothing. */
    public static final int MAX_READ_BYTES = 4 << 20;

    private final Segment segment;
    private final long foundAt;
    private final int maxBytes;

    // The index entries, and the bytes. The ends are exclusive.
    private final int firstSlot;
    private final int endSlot;
    private final int position;
    private final int endPosition;

    // The fetch offsets from which maxBytes end in the range, or at the end of the segment. Inclusive.
    private final long firstOffset;
    private final long lastOffset;

    /** Where the batch with {@link #lastOffset} begins. */
    private final int lastPosition;

    /** No batch of the range has this offset or a higher one. */
    private final long offsetBehind;

    /**
     * Looks whether the next reads from an offset on are in memory, and loads none of their batches. For a caller with a
     * pin. May wait for the disk.
     *
     * @return null if they are not, or the index has no entry for them
     */
    static @Nullable CachedRange find(Segment segment, long fetchOffset, int maxBytes) throws IOException {
        SegmentTail tail = segment.positions().tail();
        OffsetIndex index = segment.indexes().offsets();
        long now = segment.shape().cache().clock().now();
        CachedRange range = new CachedRange(segment, tail, index.loadedEntries(), fetchOffset, maxBytes, now);
        var unused = MappedFaults.raise(maxBytes);
        boolean isPlausible = range.lastOffset >= fetchOffset
                && range.position >= 0
                && range.position < range.endPosition
                && range.endPosition <= tail.endPosition();
        return isPlausible && segment.positions().batches(tail).isCached(range.position, range.sizeBytes())
                ? range
                : null;
    }

    private CachedRange(
            Segment segment, SegmentTail tail, OffsetIndex.Entries index, long fetchOffset, int maxBytes, long now) {
        this.segment = segment;
        this.foundAt = now;
        this.maxBytes = maxBytes;
        int published = index.firstFrom(tail.endPosition());
        int floor = index.floorSlot(fetchOffset, 0, published);
        firstSlot = Math.max(0, floor);
        firstOffset = floor < 0 ? segment.baseOffset() : index.offset(floor);
        position = floor < 0 ? 0 : index.position(floor);
        endSlot = Math.min(published, index.firstFrom((long) position + Math.max(MIN_BYTES, READS * maxBytes)));
        boolean endsSegment = endSlot == published;
        endPosition = endsSegment ? tail.endPosition() : index.position(endSlot);
        offsetBehind = endsSegment ? tail.endOffset() : index.offset(endSlot);
        int last = (endsSegment ? endSlot : index.firstFrom((long) endPosition - maxBytes + 1)) - 1;
        lastOffset = last < 0 ? -1 : index.offset(last);
        lastPosition = last < 0 ? -1 : index.position(last);
    }

    /** Whether it has all that a read from this offset needs. */
    public boolean covers(long fetchOffset, int readBytes) {
        return fetchOffset >= firstOffset && fetchOffset <= lastOffset && readBytes <= maxBytes;
    }

    /** Whether its segment has bytes behind this slice of it, which the range does not cover. */
    public boolean endsWith(LogSlice slice) {
        return (long) slice.position() + slice.sizeBytes() >= lastPosition && endPosition < segment.sizeBytes();
    }

    /** Whether it is of that segment, whose files are still open. */
    public boolean isOf(@Nullable SegmentCondition other) {
        return segment.condition().isSame(other)
                && segment.isOpen()
                && segment.logFile().isMapped(endPosition);
    }

    /** When it was in memory, by the {@link PageCacheClock}. */
    public long foundAt() {
        return foundAt;
    }

    /** As {@link SegmentLease#read}, for a read that it {@link #covers}. For a caller with a lease and a pin. */
    @Nullable
    LogSlice read(long fetchOffset, int readBytes, long upperBound, boolean minOneBatch) throws IOException {
        MappedBatches batches = segment.positions().batchesBelow(endPosition);
        batches.assumeLoadedFrom(position);
        OffsetIndex.Entries index = segment.indexes().offsets().entriesInMemory(endSlot);
        int start = positionOf(fetchOffset, index, batches);
        int end = upperBound >= offsetBehind ? BatchScan.NONE : positionOf(upperBound, index, batches);
        long found = segment.positions()
                .between(
                        fetchOffset, start, end == BatchScan.NONE ? endPosition : end, batches, readBytes, minOneBatch);
        if (found == SegmentPositions.NOWHERE) {
            return null;
        }
        int size = SegmentPositions.size(found);
        return size == 0
                ? LogSlice.empty(fetchOffset, segment.baseOffset(), start)
                : LogSlice.in(segment, batches, fetchOffset, start, size, foundAt);
    }

    private int positionOf(long offset, OffsetIndex.Entries index, MappedBatches batches) throws IOException {
        int slot = index.floorSlot(offset, firstSlot, endSlot);
        int from = slot < firstSlot ? position : segment.positions().batchOf(index.entry(slot), batches);
        return from < 0 ? BatchScan.DAMAGED : BatchScan.firstEndingFrom(batches, from, offset);
    }

    private int sizeBytes() {
        return endPosition - position;
    }
}
