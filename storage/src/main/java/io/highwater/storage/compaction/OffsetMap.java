package io.highwater.storage.compaction;

import java.nio.ByteBuffer;
import java.security.DigestException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.BitSet;
import org.apache.kafka.common.record.internal.Record;

/**
 * The newest offset of each key in the part of a log that is being compacted. Keys are told apart by their MD5 alone,
 * so that a key takes {@link #SLOT_BYTES} however long it is. For one thread. Hot.
 *
 * <p>A large map misses the processor's cache on almost every access, which costs more than the hash. So keys are
 * inserted in groups, whose misses overlap, and most records that were put are not looked up again.
 */
final class OffsetMap {
    static final int SLOT_BYTES = 24;

    private static final int LONGS = SLOT_BYTES / Long.BYTES;
    private static final int GROUP_KEYS = 64;

    /** One byte for each slot. */
    private static final int MARKS_PER_SLOT = 8;

    /** For each slot both halves of a key's MD5, and its newest offset plus 1; 0 there means that the slot is free. */
    private final long[] slots;

    private final int mostKeys;
    private final MessageDigest md5;
    private final byte[] digest = new byte[2 * Long.BYTES];
    private final ByteBuffer hash = ByteBuffer.wrap(digest);
    private int keys;

    /** The contents of slots that were put, but are not inserted yet. */
    private final long[] group = new long[GROUP_KEYS * LONGS];

    private int grouped;

    /** A field, so that the compiler keeps the reads that fill the cache. */
    @SuppressWarnings("UnusedVariable")
    private long touched;

    /** For the first {@link #marks} offsets from {@link #startOffset} on, whether the key was put again. */
    private final BitSet replaced;

    private final int marks;
    private final long startOffset;

    /** Behind the last record whose key was put. */
    private long endOffset;

    /**
     * An empty map.
     *
     * @param slotCount above {@code mostKeys}; the closer the two, the slower
     * @param startOffset where the part of the log begins
     */
    OffsetMap(int slotCount, int mostKeys, long startOffset) {
        if (mostKeys < 1 || slotCount <= mostKeys) {
            throw new IllegalArgumentException(mostKeys + " keys in " + slotCount + " slots");
        }
        this.slots = new long[slotCount * LONGS];
        this.mostKeys = mostKeys;
        this.marks = MARKS_PER_SLOT * slotCount;
        this.replaced = new BitSet(marks);
        this.startOffset = startOffset;
        this.endOffset = startOffset;
        try {
            this.md5 = MessageDigest.getInstance("MD5");
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JVM has MD5", e);
        }
    }

    /**
     * A map for the records from one offset to another (exclusive), with all the memory that is allowed, or as much as
     * they can need.
     */
    static OffsetMap forRange(long startOffset, long endOffset, CleanerSettings settings) {
        int mostKeys = (int) Math.min(settings.mostKeys(), Math.max(1, endOffset - startOffset));
        int slots = Math.min(settings.slots(), mostKeys + mostKeys / 3 + 1);
        return new OffsetMap(slots, mostKeys, startOffset);
    }

    /** Puts the key of the next record, and consumes it; false, and the map has not changed, if it is full. */
    boolean put(ByteBuffer key, long offset) {
        if (grouped == GROUP_KEYS || keys + grouped == mostKeys) {
            insertGroup();
        }
        if (keys == mostKeys) {
            return false; // even for a key that is here, as in Kafka
        }
        digest(key);
        int at = LONGS * grouped++;
        group[at] = hash.getLong(0);
        group[at + 1] = hash.getLong(Long.BYTES);
        group[at + 2] = offset + 1;
        endOffset = offset + 1;
        return true;
    }

    /** Whether a newer record has the key of this one, which was put or lies before all that were. */
    boolean isReplaced(Record record) {
        if (grouped > 0) {
            insertGroup();
        }
        long offset = record.offset();
        if (isMarkable(offset)) {
            return replaced.get((int) (offset - startOffset));
        }
        digest(record.key());
        return offset < slots[slotOf(hash.getLong(0), hash.getLong(Long.BYTES)) + 2] - 1;
    }

    /** There are no keys from the last one that was put to {@code offset} (exclusive). */
    void completeUpTo(long offset) {
        endOffset = offset;
    }

    /** The map knows the newest offset of every key below (exclusive). */
    long endOffset() {
        return endOffset;
    }

    int keys() {
        insertGroup();
        return keys;
    }

    private void insertGroup() {
        int end = LONGS * grouped;
        long sum = 0;
        for (int at = 0; at < end; at += LONGS) {
            int home = homeOf(group[at]);
            sum += slots[home] + slots[home + 2];
        }
        touched = sum;
        for (int at = 0; at < end; at += LONGS) {
            int slot = slotOf(group[at], group[at + 1]);
            long former = slots[slot + 2] - 1;
            if (former < 0) {
                slots[slot] = group[at];
                slots[slot + 1] = group[at + 1];
                keys++;
            } else if (isMarkable(former)) {
                replaced.set((int) (former - startOffset));
            }
            slots[slot + 2] = group[at + 2];
        }
        grouped = 0;
    }

    private boolean isMarkable(long offset) {
        return offset >= startOffset && offset - startOffset < marks;
    }

    private void digest(ByteBuffer key) {
        md5.update(key);
        try {
            md5.digest(digest, 0, digest.length);
        } catch (DigestException e) {
            throw new IllegalStateException("an MD5 has 16 bytes", e);
        }
    }

    /** Where the key with this hash is, or the free slot where it would be. There always is a free one. */
    private int slotOf(long first, long second) {
        int slot = homeOf(first);
        while (slots[slot + 2] != 0 && (slots[slot] != first || slots[slot + 1] != second)) {
            slot = slot + LONGS == slots.length ? 0 : slot + LONGS;
        }
        return slot;
    }

    /** Scales 32 bits of the hash to the number of slots, without a division by it. */
    private int homeOf(long first) {
        return (int) (((first >>> Integer.SIZE) * (slots.length / LONGS)) >>> Integer.SIZE) * LONGS;
    }
}
