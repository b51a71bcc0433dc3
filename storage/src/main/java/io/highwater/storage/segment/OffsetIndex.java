package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Maps offsets to positions in a segment's file. Entries of 8 bytes: (last offset of a batch minus the segment's base
 * offset, position of that batch), both ascending. Sparse: one entry for each {@code index.interval.bytes} or so of
 * batches.
 */
final class OffsetIndex extends SparseIndex {
    static final int ENTRY_SIZE = 8;

    OffsetIndex(Supplier<Path> path, long baseOffset) {
        super(path, baseOffset, ENTRY_SIZE, 0);
    }

    @Override
    long key(ByteBuffer bytes, int slot) {
        return offset(bytes, slot);
    }

    @Override
    boolean isFull() throws IOException {
        return entries() >= file().maxEntries();
    }

    @Override
    @Nullable
    String flawOfEnds(ByteBuffer firstAndLast, int logSizeBytes) {
        int first = position(firstAndLast, 0);
        int last = position(firstAndLast, 1);
        return first < 0 || last < first || last >= logSizeBytes
                ? "entries for the positions " + first + " and " + last + " cannot be its first and last"
                : null;
    }

    /** Position in the last entry whose offset is at most {@code offset}; 0 if there is none, or it is negative by damage. */
    int floorPosition(long offset) throws IOException {
        int slot = floorSlot(offset);
        return slot < 0 ? 0 : Math.max(0, position(file().bytes(), slot));
    }

    /** The last entry whose offset is at most {@code offset}, for {@link #offsetOf} and {@link #positionOf}; else 0. */
    long floorEntry(long offset) throws IOException {
        int slot = floorSlot(offset);
        return slot < 0 ? 0 : file().bytes().getLong(slot * ENTRY_SIZE);
    }

    /** The first entry whose position is at least {@code position}; else 0. */
    long ceilingEntry(long position) throws IOException {
        int entries = entries();
        ByteBuffer bytes = file().bytes();
        int low = 0;
        int high = entries;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (position(bytes, middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low == entries ? 0 : bytes.getLong(low * ENTRY_SIZE);
    }

    /** Offset of the first entry whose position is at least {@code position}, or -1. */
    long ceilingOffset(long position) throws IOException {
        long entry = ceilingEntry(position);
        return entry == 0 ? -1 : offsetOf(entry);
    }

    long offsetOf(long entry) {
        return baseOffset() + (int) (entry >> Integer.SIZE);
    }

    static int positionOf(long entry) {
        return (int) entry;
    }

    /** Adds an entry, unless the index is full. Space must have been reserved; offsets and positions must ascend. */
    void append(long lastOffset, int position) throws IOException {
        int entries = entries();
        if (entries >= file().maxEntries()) {
            return; // within one large append, or while rolls are put off
        }
        ByteBuffer bytes = file().bytes();
        if (entries > 0 && lastOffset <= offset(bytes, entries - 1)) {
            throw new IllegalStateException(
                    "offset " + lastOffset + " is not above the last one of " + file().path() + ", " + lastOffset());
        }
        putOffset(bytes, entries, lastOffset);
        bytes.putInt(entries * ENTRY_SIZE + Integer.BYTES, position);
        file().setEntries(entries + 1);
    }

    @Override
    int entriesBelow(long offset) throws IOException {
        return floorSlot(offset - 1) + 1;
    }

    private int floorSlot(long offset) throws IOException {
        int entries = entries();
        ByteBuffer bytes = file().bytes();
        int low = 0;
        int high = entries;
        // Most reads are near the end: search the last two pages first, which are in the processor's cache.
        int recent = entries - 8192 / ENTRY_SIZE;
        if (recent > 0) {
            if (offset(bytes, recent) <= offset) {
                low = recent;
            } else {
                high = recent;
            }
        }
        return firstAbove(bytes, low, high, offset) - 1;
    }

    private static int position(ByteBuffer bytes, int slot) {
        return bytes.getInt(slot * ENTRY_SIZE + Integer.BYTES);
    }
}
