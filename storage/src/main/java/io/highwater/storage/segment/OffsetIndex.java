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

    OffsetIndex(Supplier<Path> path, long baseOffset, MappingArena arena) {
        super(path, baseOffset, ENTRY_SIZE, 0, arena);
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
        return Math.max(0, positionOf(floorEntry(offset, null)));
    }

    /**
     * The last entry whose offset is at most {@code offset}, for {@link #offsetOf} and {@link #positionOf}; else 0.
     *
     * @param hot if given, only the entries behind it are searched
     */
    long floorEntry(long offset, HotTail.@Nullable Mark hot) throws IOException {
        int entries = entries();
        int low = hot == null ? searchStart(offset, entries) : hot.slot();
        ByteBuffer bytes = hot == null ? file().bytes(low, entries) : file().bytesBehind(hot);
        int slot = firstAbove(bytes, low, entries, offset) - 1;
        return slot < low ? 0 : bytes.getLong(slot * ENTRY_SIZE);
    }

    /** The first entry whose position is at least {@code position}; else 0. See {@link #floorEntry} for the mark. */
    long ceilingEntry(long position, HotTail.@Nullable Mark hot) throws IOException {
        int entries = entries();
        ByteBuffer bytes = hot == null ? file().bytes(0, entries) : file().bytesBehind(hot);
        int slot = firstFrom(bytes, hot == null ? 0 : hot.slot(), entries, position);
        return slot >= entries ? 0 : bytes.getLong(slot * ENTRY_SIZE);
    }

    /** All entries. Waits for the disk until they are in memory. */
    Entries loadedEntries() throws IOException {
        int entries = entries();
        return new Entries(file().bytes(0, entries), entries);
    }

    /** So many entries, which the caller knows to be in memory. */
    Entries entriesInMemory(int count) throws IOException {
        return new Entries(file().bytes(0, 0), count);
    }

    /** The first entries of the index, for use at once. */
    final class Entries {
        private final ByteBuffer bytes;
        private final int count;

        private Entries(ByteBuffer bytes, int count) {
            this.bytes = bytes;
            this.count = count;
        }

        long entry(int slot) {
            return bytes.getLong(slot * ENTRY_SIZE);
        }

        long offset(int slot) {
            return offsetOf(entry(slot));
        }

        int position(int slot) {
            return positionOf(entry(slot));
        }

        /** The last slot below {@code high} whose offset is at most this one; below {@code low} if there is none. */
        int floorSlot(long offset, int low, int high) {
            return firstAbove(bytes, low, high, offset) - 1;
        }

        /** The first slot whose position is at least this one; their number if there is none. */
        int firstFrom(long position) {
            return OffsetIndex.firstFrom(bytes, 0, count, position);
        }
    }

    private static int firstFrom(ByteBuffer bytes, int from, int to, long position) {
        int low = from;
        int high = to;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (position(bytes, middle) < position) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Offset of the first entry whose position is at least {@code position}, or -1. */
    long ceilingOffset(long position) throws IOException {
        long entry = ceilingEntry(position, null);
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
        ByteBuffer bytes = file().bytes(entries - 1, entries + 1);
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
        int entries = entries();
        int low = searchStart(offset - 1, entries);
        return firstAbove(file().bytes(low, entries), low, entries, offset - 1);
    }

    /** Most searches are near the end, and then need only the last two pages. */
    private int searchStart(long offset, int entries) throws IOException {
        int recent = entries - 8192 / ENTRY_SIZE;
        return recent > 0 && offset(file().bytes(recent, recent + 1), recent) <= offset ? recent : 0;
    }

    private static int position(ByteBuffer bytes, int slot) {
        return bytes.getInt(slot * ENTRY_SIZE + Integer.BYTES);
    }
}
