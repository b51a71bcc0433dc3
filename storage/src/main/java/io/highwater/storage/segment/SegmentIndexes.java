package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The three indexes of one segment. */
record SegmentIndexes(OffsetIndex offsets, TimeIndex times, AbortedTxnIndex txns) {

    /**
     * The indexes of an existing or a new segment; the two mapped files are opened when they are needed.
     *
     * @param suffix of the files' names, or ""
     */
    static SegmentIndexes at(Path directory, long baseOffset, String suffix, boolean hasTxnIndex, MappingArena arena)
            throws IOException {
        return new SegmentIndexes(
                new OffsetIndex(
                        SegmentFiles.lazily(directory, baseOffset, SegmentFiles.OFFSET_INDEX, suffix),
                        baseOffset,
                        arena),
                new TimeIndex(
                        SegmentFiles.lazily(directory, baseOffset, SegmentFiles.TIME_INDEX, suffix), baseOffset, arena),
                new AbortedTxnIndex(
                        SegmentFiles.lazily(directory, baseOffset, SegmentFiles.TXN_INDEX, suffix),
                        baseOffset,
                        hasTxnIndex));
    }

    /** Creates or resets the two mapped indexes, with their full size. */
    void create(int indexBytes) throws IOException {
        offsets.file().create(indexBytes);
        times.file().create(indexBytes);
    }

    /**
     * Checks the first and last entry of the two mapped indexes and all entries of the third; returns what is wrong, or
     * null.
     *
     * @param logSizeBytes size of the segment's batches
     * @param endOffset end of the segment (exclusive)
     */
    @Nullable
    String flaw(int logSizeBytes, long endOffset) throws IOException {
        String flaw = offsets.flaw(logSizeBytes, endOffset);
        if (flaw != null) {
            return offsets.file().path().getFileName() + ": " + flaw;
        }
        flaw = times.flaw(logSizeBytes, endOffset);
        if (flaw != null) {
            return times.file().path().getFileName() + ": " + flaw;
        }
        return txns.isPlausible(endOffset) ? null : txns.path().getFileName() + ": its entries are invalid";
    }

    /** Opens the files, unless they are. */
    void open() throws IOException {
        offsets.entries();
        times.entries();
        if (txns.exists()) {
            txns.open();
        }
    }

    /** Whether a fetch needs to open nothing. */
    boolean isOpenForReads() {
        return offsets.file().isMapped() && (txns.isOpen() || !txns.exists());
    }

    /** Extends the files to their full size, after a trim. */
    void extend(int indexBytes) throws IOException {
        offsets.file().extend(indexBytes);
        times.file().extend(indexBytes);
    }

    /** Allocates disk space for {@code more} entries. */
    void reserve(int more) throws IOException {
        offsets.file().reserve(more);
        times.file().reserve(more);
    }

    /** As {@link #reserve}, but loads nothing. */
    void allocateFor(int more) throws IOException {
        offsets.file().allocateFor(more);
        times.file().allocateFor(more);
    }

    /** Whether {@link #reserve} has nothing to do, and an aborted transaction finds its file. */
    boolean isReadyFor(int more, boolean aborts) {
        return offsets.file().isReserved(more) && times.file().isReserved(more) && (!aborts || txns.isOpen());
    }

    int retiredMappings() {
        return offsets.file().retiredMappings() + times.file().retiredMappings();
    }

    boolean isFull() throws IOException {
        return offsets.isFull() || times.isFull();
    }

    void trim() throws IOException {
        offsets.file().trim();
        times.file().trim();
    }

    /** Removes the entries from an offset on. {@code beforeErasing} runs once new readers no longer see them. */
    void truncateTo(long offset, Runnable beforeErasing) throws IOException {
        offsets.hideFrom(offset);
        times.hideFrom(offset);
        txns.hideFrom(offset);
        beforeErasing.run();
        offsets.file().eraseHidden();
        times.file().eraseHidden();
        txns.eraseHidden();
    }

    void force() throws IOException {
        offsets.file().force();
        times.file().force();
        txns.force();
    }

    void unmap() {
        offsets.file().close();
        times.file().close();
    }

    void close() throws IOException {
        unmap();
        txns.close();
    }
}
