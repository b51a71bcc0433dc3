package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The common part of a segment's offset and time index: a mapped file of ascending entries, each with an offset
 * relative to the segment's base offset. Hot: {@link #firstAbove}.
 */
abstract class SparseIndex {
    private final IndexFile file;
    private final long baseOffset;
    private final int entrySize;
    private final int offsetAt;

    /** @param offsetAt where in an entry the relative offset is */
    SparseIndex(Supplier<Path> path, long baseOffset, int entrySize, int offsetAt, MappingArena arena) {
        this.file = new IndexFile(path, entrySize, arena);
        this.baseOffset = baseOffset;
        this.entrySize = entrySize;
        this.offsetAt = offsetAt;
    }

    /** The value by which the entries are sorted. */
    abstract long key(ByteBuffer bytes, int slot);

    /** Whether there is no room for another entry. */
    abstract boolean isFull() throws IOException;

    /** The number of entries for offsets below this one. */
    abstract int entriesBelow(long offset) throws IOException;

    /** What is wrong with the first entry (slot 0) or the last one (slot 1); null if nothing. */
    abstract @Nullable String flawOfEnds(ByteBuffer firstAndLast, int logSizeBytes);

    /**
     * Checks a file after a clean shutdown by its length and its first and last entry; returns what is wrong, or null.
     * A broker opens tens of thousands of these files, so no more is read and nothing is mapped.
     *
     * @param logSizeBytes size of the segment's batches
     * @param endOffset end of the segment (exclusive)
     */
    final @Nullable String flaw(int logSizeBytes, long endOffset) throws IOException {
        try (FileChannel channel = FileChannel.open(file.path(), StandardOpenOption.READ)) {
            long size = channel.size();
            if (size % entrySize != 0) {
                return "its size of " + size + " bytes is not a multiple of the size of an entry";
            }
            if (size == 0) {
                return null;
            }
            ByteBuffer ends = ByteBuffer.allocate(2 * entrySize);
            FileBytes.read(channel, ends.limit(entrySize), 0);
            FileBytes.read(channel, ends.limit(2 * entrySize), size - entrySize);
            if (ends.hasRemaining() || IndexFile.isZero(ends, 1, entrySize)) {
                return null; // not trimmed, as after a crash: the last entry is somewhere before the zeros
            }
            long first = offset(ends, 0);
            long last = offset(ends, 1);
            return first < baseOffset || last < first || last >= endOffset
                    ? "entries for the offsets " + first + " and " + last + " cannot be its first and last"
                    : flawOfEnds(ends, logSizeBytes);
        } catch (NoSuchFileException e) {
            return null; // an empty one is created when it is needed
        }
    }

    /** Hides the entries for {@code offset} or later ones; see {@link IndexFile#hideFrom}. */
    final void hideFrom(long offset) throws IOException {
        file.hideFrom(entriesBelow(offset));
    }

    final IndexFile file() {
        return file;
    }

    final int entries() throws IOException {
        return file.entries();
    }

    /** Offset of the last entry, or the base offset if there is none. */
    final long lastOffset() throws IOException {
        int entries = file.entries();
        return entries == 0 ? baseOffset : offset(file.bytes(entries - 1, entries), entries - 1);
    }

    final long baseOffset() {
        return baseOffset;
    }

    final long offset(ByteBuffer bytes, int slot) {
        return baseOffset + bytes.getInt(slot * entrySize + offsetAt);
    }

    final void putOffset(ByteBuffer bytes, int slot, long offset) {
        bytes.putInt(slot * entrySize + offsetAt, (int) (offset - baseOffset));
    }

    /** The first slot from {@code low} on whose key is above {@code key}; {@code high} if there is none before that. */
    final int firstAbove(ByteBuffer bytes, int low, int high, long key) {
        int from = low;
        int to = high;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (key(bytes, middle) <= key) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }
}
