package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import io.highwater.storage.system.FileRules;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * The only way to a segment's files for work beside the log's owner: reads, flushes, compactions, copies. Until
 * {@link #close} it works even if the segment is deleted or replaced, so it has no path; {@link Segment#closeWithinLimit}
 * is the exception. For one thread. Hot.
 *
 * <p>Only if a log is closed during a backup, with more segments than can be open, do its leases fail. A log directory
 * fails only if its device does.
 */
public final class SegmentLease implements AutoCloseable {
    private final Segment segment;
    private boolean closed;

    /** Becomes the owner of the caller's lease. */
    SegmentLease(Segment segment) {
        this.segment = segment;
    }

    /** What is known of the segment without its files. */
    public SegmentCondition condition() {
        return segment.condition();
    }

    /** Whether this is a lease on that segment. */
    public boolean isOf(Segment other) {
        return segment == other;
    }

    /** See {@link Segment#baseOffset}. */
    public long baseOffset() {
        return segment.baseOffset();
    }

    /** See {@link Segment#endOffset}. */
    public long endOffset() {
        return segment.endOffset();
    }

    /** Size of all batches in bytes. */
    public int sizeBytes() {
        return segment.sizeBytes();
    }

    /** Whether it has no batch. */
    public boolean isEmpty() {
        return segment.isEmpty();
    }

    /** What the segment holds now. */
    public SegmentVersion version() {
        return segment.version();
    }

    /** When its file was last changed; wall clock. */
    public long modifiedMs() {
        return segment.logFile().modifiedMs();
    }

    /**
     * Reads from the batch that contains {@code fetchOffset}, or else the first one behind it, up to a limit. Waits
     * for the disk until the bytes are in memory.
     *
     * @param maxBytes limit in bytes; it may cut a later batch, but not the first
     * @param upperBound only batches below this offset (exclusive)
     * @param minOneBatch whether the first batch is returned even if it is larger than the limit; otherwise the slice
     *     is then empty, as it is if too many segments are in use
     * @return a slice, which has a lease of its own; null if the segment has no such batch
     */
    public @Nullable LogSlice read(long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        SegmentHandles handles = handles();
        if (!minOneBatch && (maxBytes == 0 || !handles.hasRoom())) {
            return LogSlice.empty(fetchOffset, baseOffset(), -1);
        }
        return handles.find(() -> slice(fetchOffset, maxBytes, upperBound, minOneBatch));
    }

    /** As {@link #read(long, int, long, boolean)}, without the disk, in a range of this segment that covers the read. */
    public @Nullable LogSlice read(
            CachedRange range, long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        return handles().find(() -> range.read(fetchOffset, maxBytes, upperBound, minOneBatch));
    }

    /** See {@link CachedRange#find}. Null too if something else has cut a file. */
    public @Nullable CachedRange findCached(long fetchOffset, int maxBytes) throws IOException {
        try {
            return isCut() ? null : handles().find(() -> CachedRange.find(segment, fetchOffset, maxBytes));
        } catch (InternalError e) {
            if (!hasLostPages()) {
                throw e;
            }
            return null; // the next read reports it
        }
    }

    private @Nullable LogSlice slice(long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        long found = segment.positions().find(fetchOffset, maxBytes, upperBound, minOneBatch);
        if (found == SegmentPositions.NOWHERE) {
            return null;
        }
        return sliceAt(fetchOffset, SegmentPositions.position(found), SegmentPositions.size(found));
    }

    /**
     * Whether one of the batches from the one that contains {@code start} up to {@code end} (exclusive) is wanted. A batch
     * is valid only during its test.
     */
    public boolean anyMatch(long start, long end, Predicate<RecordBatch> wanted) throws IOException {
        return handles().get(() -> {
            long found = segment.positions().find(start, Integer.MAX_VALUE, end, true);
            if (found == SegmentPositions.NOWHERE) {
                return false;
            }
            int from = SegmentPositions.position(found);
            int to = from + SegmentPositions.size(found);
            return segment.positions().batchesBelow(to).anyMatch(from, to, wanted);
        });
    }

    /** Brings the pages into memory that the next append changes. Waits for the disk. */
    public void loadEnd() throws IOException {
        handles().run(() -> {
            segment.indexes().offsets().file().loadEnd();
            segment.indexes().times().file().loadEnd();
            segment.loadLastPage();
        });
    }

    /** The batches that a check has found for a fetch; the slice has a lease of its own. */
    public LogSlice checkedSlice(long fetchOffset, int position, int size) throws IOException {
        return handles().get(() -> sliceAt(fetchOffset, position, size));
    }

    /** Whether a read would keep the limit of open segments. */
    public boolean mayOpen() {
        return handles().hasRoom();
    }

    /** See {@link SegmentCondition#isDamaged}. */
    public boolean isDamaged() {
        return segment.logFile().isDamaged();
    }

    /**
     * Whether something else has cut the open file; costs a system call. Its mapping must not be touched then: the JVM
     * throws the error some time later, in whatever the thread does by then.
     */
    public boolean isCut() throws IOException {
        int sizeBytes = sizeBytes(); // first: the file may grow
        return handles().isOpen()
                && handles().get(() -> segment.logFile().channel().size() < sizeBytes);
    }

    /** Whether a cut file, which a check would find too, explains an {@link InternalError} during a read. */
    public boolean hasLostPages() throws IOException {
        return isCut() || segment.condition().changedIndex(!segment.space().isSealed()) != null;
    }

    /** Reads from a position until the buffer is full or the file ends, which something else may have cut. */
    public void readExisting(ByteBuffer buffer, int position) throws IOException {
        handles().run(() -> FileBytes.read(segment.logFile().channel(), buffer, position));
    }

    private LogSlice sliceAt(long fetchOffset, int position, int size) throws IOException {
        return size == 0
                ? LogSlice.empty(fetchOffset, baseOffset(), position)
                : LogSlice.in(segment, fetchOffset, position, size);
    }

    /** Reads from a position until the buffer is full or the segment ends, without mapping the file. */
    public void readInto(ByteBuffer buffer, int position) throws IOException {
        handles().run(() -> segment.logFile().readInto(buffer, position, sizeBytes()));
    }

    /** Writes up to {@code maxBytes} from a position on to {@code target}; returns how many. */
    public long transferTo(long position, long maxBytes, FileChannel target) throws IOException {
        return handles().get(() -> segment.logFile().channel().transferTo(position, maxBytes, target));
    }

    /** The first record from {@code startOffset} on with this timestamp or a later one; null if there is none. */
    public @Nullable TimestampedOffset find(long timestampMs, long startOffset) throws IOException {
        return handles().find(() -> segment.timestamps().find(timestampMs, startOffset));
    }

    /** The first record with the largest timestamp of the segment; null if no record has one. */
    public @Nullable TimestampedOffset findLargestTimestamp() throws IOException {
        return handles().find(() -> segment.timestamps().findLargest());
    }

    /** Largest timestamp of the first batch in ms, -1 if there is no batch or it has none. */
    public long firstTimestampMs() throws IOException {
        return leased().timestamps().firstMs();
    }

    /** Largest timestamp of a record in ms, -1 if no record has one. */
    public long maxTimestampMs() throws IOException {
        return leased().timestamps().largestMs();
    }

    /** See {@link SegmentCondition#isLargestTimestampConfirmed}. */
    public boolean isLargestTimestampConfirmed() {
        return segment.timestamps().isLargestConfirmed();
    }

    /** The last entry of the time index; null if it has none. */
    public @Nullable TimestampedOffset lastTimeEntry() throws IOException {
        TimeIndex times = leased().indexes().times();
        return handles()
                .find(() -> times.entries() == 0
                        ? null
                        : new TimestampedOffset(times.lastTimestamp(), times.lastOffset(), -1));
    }

    /** The batches of that version have been read, and this is their largest timestamp. */
    public void confirmLargestTimestamp(SegmentVersion read, long timestampMs) {
        segment.timestamps().confirmLargest(read.truncations(), timestampMs);
    }

    /** Closes the files until they are needed again, unless they are in use. */
    public void closeFiles() {
        handles().closeIfUnused();
    }

    /** Whether its files are open. */
    public boolean isOpen() {
        return handles().isOpen();
    }

    /** See {@link Segment#lastUsedMs}. */
    public long lastUsedMs() throws IOException {
        return leased().lastUsedMs();
    }

    /** Position of a batch that is not behind the one that contains {@code offset}, from the offset index. */
    public int positionBefore(long offset) throws IOException {
        return handles().get(() -> segment.indexes().offsets().floorPosition(offset));
    }

    /**
     * An offset above all batches of the slice, from the index; -1 if the index has none, so that only the end of the
     * segment is one.
     */
    public long offsetBehind(LogSlice slice) throws IOException {
        return handles().get(() -> segment.positions().offsetFrom((long) slice.position() + slice.sizeBytes()));
    }

    /** For reads that must not use the offset index. */
    public Landmarks landmarks() {
        return segment.positions().landmarks();
    }

    /** An offset of the first batch at or behind {@code position} that has an index entry; -1 if none has one. */
    public long indexedOffsetFrom(long position) throws IOException {
        return handles().get(() -> segment.indexes().offsets().ceilingOffset(position));
    }

    /** Size of the offset index's entries in bytes. */
    public int offsetIndexBytes() throws IOException {
        return handles().get(() -> segment.indexes().offsets().entries() * OffsetIndex.ENTRY_SIZE);
    }

    /** Size of the time index's entries in bytes. */
    public int timeIndexBytes() throws IOException {
        return handles().get(() -> segment.indexes().times().entries() * TimeIndex.ENTRY_SIZE);
    }

    /**
     * Adds the aborted transactions that overlap [fetchOffset, upperBound) to {@code found}.
     * @return whether no later segment can hold more of them
     * @throws org.apache.kafka.common.errors.CorruptRecordException if something else has changed the index
     */
    public boolean collectAborted(long fetchOffset, long upperBound, List<AbortedTxn> found) throws IOException {
        AbortedTxnIndex index = leased().indexes().txns();
        return index.mayAnswer() && handles().get(() -> index.collect(fetchOffset, upperBound, found));
    }

    /** See {@link SegmentCondition#hasAborted}. */
    public boolean hasAborted() {
        return segment.condition().hasAborted();
    }

    /** A repair has found that the transaction index may be wrong: {@link #collectAborted} fails from now on. */
    public void distrustAborted() {
        segment.indexes().txns().distrust();
    }

    /** See {@link Segment#trimIndexes}. */
    public void trimIndexes() throws IOException {
        leased().trimIndexes();
    }

    /** Writes everything to the disk and waits for it. */
    public void flush() throws IOException {
        handles().run(() -> {
            segment.logFile().force();
            segment.indexes().force();
        });
    }

    /** Writes the batches to the disk and waits for it, but not the indexes. */
    public void syncBatches() throws IOException {
        handles().run(() -> FileRules.sync(segment.logFile().channel(), false));
    }

    /** Returns the lease. May be called twice. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            segment.release();
        }
    }

    private SegmentHandles handles() {
        return leased().handles();
    }

    /** The files may be unmapped after {@link #close}, and then an access would fail. */
    private Segment leased() {
        if (closed) {
            throw new IllegalStateException("the lease on " + this + " has been returned");
        }
        return segment;
    }

    @Override
    public String toString() {
        return "segment " + baseOffset();
    }
}
