package io.highwater.storage.segment;

import java.io.IOException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.jspecify.annotations.Nullable;

/**
 * Finds the positions of batches in a segment's file, below its published {@link SegmentTail}. Hot. One writer, the
 * segment's owner; readers have a lease.
 */
final class SegmentPositions {
    /** The result of {@link #find} if there is no such batch. */
    static final long NOWHERE = -1;

    private final LogFile logFile;
    private final OffsetIndex index;
    private final HotTail hotTail;
    private final PageCacheClock clock;
    private volatile SegmentTail tail;

    /** Number of truncations; each outdates {@link #recent}. */
    private volatile int truncations;

    /** The last upper bound of a read. Mostly the high watermark, from which the reader will continue. */
    private volatile @Nullable Boundary recent;

    /** Null until it is needed. Guarded by this. */
    private @Nullable Landmarks landmarks;

    private record Boundary(long offset, int position, int truncations) {}

    SegmentPositions(LogFile logFile, OffsetIndex index, HotTail hotTail, PageCacheClock clock, SegmentTail tail) {
        this.hotTail = hotTail;
        this.clock = clock;
        this.logFile = logFile;
        this.index = index;
        this.tail = tail;
    }

    SegmentTail tail() {
        return tail;
    }

    void publish(SegmentTail newTail) {
        tail = newTail;
    }

    /** Publishes the tail after a truncation. */
    void truncate(SegmentTail newTail) {
        tail = newTail;
        int version = truncations + 1; // one writer
        truncations = version;
        synchronized (this) {
            landmarks = null;
        }
    }

    synchronized Landmarks landmarks() {
        if (landmarks == null) {
            landmarks = new Landmarks();
        }
        return landmarks;
    }

    /**
     * Finds the bytes for {@link SegmentLease#read}.
     *
     * @return position and size, for {@link #position} and {@link #size}; or {@link #NOWHERE}
     * @throws CorruptRecordException if a batch is damaged
     */
    long find(long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch) throws IOException {
        int version = truncations;
        SegmentTail t = tail;
        if (t.endPosition() == 0) {
            return NOWHERE;
        }
        MappedBatches batches = batches(t);
        int end = boundary(upperBound, t, batches, version);
        return between(fetchOffset, positionOf(fetchOffset, t, batches), end, batches, maxBytes, minOneBatch);
    }

    /** As {@link #find}, with the results of the searches for both offsets. */
    long between(long fetchOffset, int start, int end, MappedBatches batches, int maxBytes, boolean minOneBatch)
            throws IOException {
        int size = sizeToRead(start, end, batches, maxBytes, minOneBatch);
        if (size == BatchScan.DAMAGED) {
            throw new CorruptRecordException(damage(fetchOffset));
        }
        return start == BatchScan.NONE ? NOWHERE : (long) start << Integer.SIZE | size;
    }

    static int position(long found) {
        return (int) (found >>> Integer.SIZE);
    }

    static int size(long found) {
        return (int) found;
    }

    /** For the owner: the offset behind the last batch, which must exist; searched from the last index entry on. */
    long findEndOffset() throws IOException {
        MappedBatches batches = batches(tail);
        int last = lastBatch(batches);
        return BatchHeader.lastOffset(batches.header(last), last) + 1;
    }

    /** For the owner: the leader epoch of the last batch, which must exist. */
    int newestLeaderEpoch() throws IOException {
        MappedBatches batches = batches(tail);
        int last = lastBatch(batches);
        return BatchHeader.leaderEpoch(batches.header(last), last);
    }

    private int lastBatch(MappedBatches batches) throws IOException {
        int last = BatchScan.last(batches, index.floorPosition(Long.MAX_VALUE));
        if (last < 0) {
            throw new CorruptRecordException(damage(index.lastOffset()));
        }
        return last;
    }

    /** The batches below a tail. */
    MappedBatches batches(SegmentTail t) throws IOException {
        return batchesBelow(t.endPosition());
    }

    MappedBatches batchesBelow(int endPosition) throws IOException {
        return new MappedBatches(logFile, hotTail, clock, endPosition);
    }

    private int sizeToRead(int start, int end, MappedBatches batches, int maxBytes, boolean minOneBatch)
            throws IOException {
        if (start == BatchScan.DAMAGED || end == BatchScan.DAMAGED) {
            return BatchScan.DAMAGED;
        }
        if (start == BatchScan.NONE || start >= end) {
            return 0;
        }
        int first = BatchScan.sizeAt(batches, start, batches.end());
        if (first < 0) {
            return BatchScan.DAMAGED;
        }
        if (first > maxBytes) {
            return minOneBatch ? first : 0;
        }
        return Math.min(maxBytes, end - start);
    }

    /**
     * @param version {@link #truncations} before {@code t} was read, so that a result from an older tail is not reused
     *     after a truncation
     */
    private int boundary(long upperBound, SegmentTail t, MappedBatches batches, int version) throws IOException {
        if (upperBound >= t.endOffset()) {
            return t.endPosition();
        }
        int position = positionOf(upperBound, t, batches);
        if (position == BatchScan.NONE) {
            return t.endPosition();
        }
        if (position >= 0) {
            recent = new Boundary(upperBound, position, version);
        }
        return position;
    }

    /** Position of the first batch whose last offset is at least {@code offset}. */
    private int positionOf(long offset, SegmentTail t, MappedBatches batches) throws IOException {
        if (offset == t.lastBaseOffset()) {
            return t.lastPosition();
        }
        Boundary known = recent;
        if (known != null && known.offset == offset && known.truncations == truncations) {
            return known.position;
        }
        // The search for a hot offset stays behind the mark: older entries and batches may have left the memory.
        HotTail.Mark hot = hotTail.beforeOffset(offset);
        long entry = offset <= index.baseOffset() ? 0 : index.floorEntry(offset, hot);
        if (OffsetIndex.positionOf(entry) >= t.endPosition() && offset >= t.endOffset()) {
            return BatchScan.NONE; // an append indexes its batches before it publishes them
        }
        int first = hot == null ? 0 : hot.position();
        int from = OffsetIndex.positionOf(entry) == 0 ? first : batchOf(entry, batches);
        return from < 0 ? BatchScan.DAMAGED : BatchScan.firstEndingFrom(batches, from, offset);
    }

    /** An offset above all batches before a position, from the index; -1 if it has none that a batch confirms. */
    long offsetFrom(long position) throws IOException {
        SegmentTail t = tail;
        long entry = index.ceilingEntry(position, hotTail.beforePosition(position));
        return OffsetIndex.positionOf(entry) >= position && batchOf(entry, batches(t)) >= 0
                ? index.offsetOf(entry)
                : -1;
    }

    /** The position of the batch with an entry's offset; negative if the entry leads to none, and so is wrong. */
    int batchOf(long entry, MappedBatches batches) throws IOException {
        long offset = index.offsetOf(entry);
        int found = BatchScan.firstEndingFrom(batches, OffsetIndex.positionOf(entry), offset);
        return found >= 0 && BatchHeader.mayContain(batches.header(found), found, offset) ? found : BatchScan.DAMAGED;
    }

    private String damage(long offset) {
        return "no valid batch where offset " + offset + " should be in " + logFile.path();
    }
}
