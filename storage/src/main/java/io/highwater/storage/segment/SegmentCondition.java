package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What may be known of a segment without a lease, and what checks for damage leave there. Any thread. */
public final class SegmentCondition {
    private final Segment segment;

    SegmentCondition(Segment segment) {
        this.segment = segment;
    }

    /** Whether both are of one segment, and not only of one base offset. */
    public boolean isSame(@Nullable SegmentCondition other) {
        return other != null && other.segment == segment;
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

    /** What the segment holds now. */
    public SegmentVersion version() {
        return segment.version();
    }

    /** Where its batches are now; a deletion or a compaction changes that. */
    public Path path() {
        return segment.path();
    }

    /** Whether everything from {@code offset} on was written recently and is therefore in memory. */
    public boolean isHotFrom(long offset) {
        return segment.isHotFrom(offset);
    }

    /** The position of the last append or of the next one, if that begins with this offset; otherwise -1. */
    public int positionAtEnd(long offset) {
        SegmentTail tail = segment.positions().tail();
        if (offset == tail.endOffset()) {
            return tail.endPosition();
        }
        return offset == tail.lastBaseOffset() ? tail.lastPosition() : -1;
    }

    /** Whether an offset is among the last few MiB that this process has appended. */
    public boolean isNearEnd(long offset) {
        return segment.isNearEnd(offset);
    }

    /** See {@link Segment#isOpen}. */
    public boolean isOpen() {
        return segment.isOpen();
    }

    /** Whether a truncation has left zeros after the data for its readers. They are cut off after the last one. */
    public boolean hasZeros() {
        return segment.logFile().hasZeros();
    }

    /** The bytes of its offset index that no append is writing. */
    public int completeOffsetIndexBytes() {
        return segment.indexes().offsets().file().completeBytes();
    }

    /** The bytes of its time index that no append is writing. */
    public int completeTimeIndexBytes() {
        return segment.indexes().times().file().completeBytes();
    }

    /** Whether it has bad bytes, so that every read has to check its batches. */
    public boolean isDamaged() {
        return segment.logFile().isDamaged();
    }

    /** From now on it {@link #isDamaged}, until it is replaced. */
    public void markDamaged() {
        segment.logFile().markDamaged();
    }

    /** Whether none of its files is about to be renamed. A swap renames the transaction index last. */
    public boolean hasFinalNames() {
        return segment.indexes().txns().path().toString().endsWith(SegmentFiles.TXN_INDEX);
    }

    /** Whether its largest timestamp is known from its batches, and not only from the time index. */
    public boolean isLargestTimestampConfirmed() {
        return segment.timestamps().isLargestConfirmed();
    }

    /** Of the transaction index as this process has read and written it, whatever has happened to the file since. */
    public int txnIndexChecksum() {
        return segment.indexes().txns().checksum();
    }

    /** About how many entries its transaction index has from that offset on. */
    public int abortsFrom(long offset) {
        return segment.indexes().txns().entriesFrom(offset);
    }

    /** Whether its transaction index has entries. */
    public boolean hasAborted() {
        return segment.indexes().txns().entries() > 0;
    }

    /**
     * The name of an index that is shorter than this process knows it, or of a transaction index that it knows with other
     * entries; null if there is none. The file may be valid, but reads of it fail. Waits for the disk.
     */
    public @Nullable Path changedIndex(boolean isActive) throws IOException {
        SegmentIndexes indexes = segment.indexes();
        for (IndexFile index : List.of(indexes.offsets().file(), indexes.times().file())) {
            if (!isActive && index.hasLostEntries()) {
                return index.path().getFileName();
            }
        }
        return indexes.txns().hasChanged() ? indexes.txns().path().getFileName() : null;
    }
}
