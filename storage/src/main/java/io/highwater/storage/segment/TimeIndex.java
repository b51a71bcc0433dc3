package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Supplier;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Maps timestamps to offsets of a segment. Entries of 12 bytes: (timestamp in ms, offset minus base offset), meaning
 * "no record up to this offset has a later timestamp". Timestamps ascend strictly, offsets never descend.
 */
final class TimeIndex extends SparseIndex {
    static final int ENTRY_SIZE = 12;

    TimeIndex(Supplier<Path> path, long baseOffset, MappingArena arena) {
        super(path, baseOffset, ENTRY_SIZE, Long.BYTES, arena);
    }

    @Override
    long key(ByteBuffer bytes, int slot) {
        return timestamp(bytes, slot);
    }

    /** One entry stays free for the last one, which is written when the segment is sealed. */
    @Override
    boolean isFull() throws IOException {
        return entries() >= file().maxEntries() - 1;
    }

    @Override
    @Nullable
    String flawOfEnds(ByteBuffer firstAndLast, int logSizeBytes) {
        long first = timestamp(firstAndLast, 0);
        long last = timestamp(firstAndLast, 1);
        return first < 0 || last < first
                ? "entries for the times " + first + " and " + last + " cannot be its first and last"
                : null;
    }

    /** Offset in the last entry whose timestamp is at most {@code timestampMs}; the base offset if there is none. */
    long floorOffset(long timestampMs) throws IOException {
        int entries = entries();
        ByteBuffer bytes = file().bytes(0, entries);
        int above = firstAbove(bytes, 0, entries, timestampMs);
        return above == 0 ? baseOffset() : offset(bytes, above - 1);
    }

    /** Timestamp of the last entry in ms, or -1. */
    long lastTimestamp() throws IOException {
        int entries = entries();
        return entries == 0 ? RecordBatch.NO_TIMESTAMP : timestamp(file().bytes(entries - 1, entries), entries - 1);
    }

    /**
     * Adds an entry if its timestamp is above the last one's. Space must have been reserved.
     *
     * @param forced whether the entry that stays free for the sealing may be used; otherwise nothing is added to a full
     *     index
     */
    void maybeAppend(long timestampMs, long offset, boolean forced) throws IOException {
        int entries = entries();
        ByteBuffer bytes = file().bytes(entries - 1, entries + 1);
        long last = entries == 0 ? RecordBatch.NO_TIMESTAMP : timestamp(bytes, entries - 1);
        if (timestampMs <= last) {
            return;
        }
        if (forced && entries > 0 && entries == file().maxEntries()) {
            file().truncate(--entries); // a stop took the last slot, and the roll was put off
        }
        if (entries >= file().maxEntries() - (forced ? 0 : 1)) {
            return;
        }
        bytes.putLong(entries * ENTRY_SIZE, timestampMs);
        putOffset(bytes, entries, offset);
        file().setEntries(entries + 1);
    }

    @Override
    int entriesBelow(long offset) throws IOException {
        int entries = entries();
        ByteBuffer bytes = file().bytes(0, entries);
        while (entries > 0 && offset(bytes, entries - 1) >= offset) {
            entries--;
        }
        return entries;
    }

    /** The last entry for an offset below this one; timestamp -1 and the base offset if there is none. */
    TimestampedOffset lastBelow(long offset) throws IOException {
        int slot = entriesBelow(offset) - 1;
        ByteBuffer bytes = file().bytes(slot, slot + 1);
        return slot < 0
                ? new TimestampedOffset(RecordBatch.NO_TIMESTAMP, baseOffset(), -1)
                : new TimestampedOffset(timestamp(bytes, slot), offset(bytes, slot), -1);
    }

    private static long timestamp(ByteBuffer bytes, int slot) {
        return bytes.getLong(slot * ENTRY_SIZE);
    }
}
