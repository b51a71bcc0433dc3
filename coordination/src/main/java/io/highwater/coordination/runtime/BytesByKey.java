package io.highwater.coordination.runtime;

/**
 * A map from hashes to positive numbers in one array, without an object for each entry. It has one for each committed
 * offset, where a {@code HashMap} would take half as much heap as the offset. Not thread-safe.
 */
final class BytesByKey {
    private static final int MIN_SLOTS = 2;

    /** Each key is followed by its number, which is 0 in a free slot. At least one slot is free. */
    private long[] slots = new long[2 * MIN_SLOTS];

    private int size;

    /** 0 if there is none. */
    long get(long key) {
        return slots[find(key) + 1];
    }

    /** Returns the former number. 0 removes the key. */
    long put(long key, long bytes) {
        int at = find(key);
        long former = slots[at + 1];
        slots[at] = key;
        slots[at + 1] = bytes;
        size += Long.signum(bytes) - Long.signum(former);
        if (bytes == 0 && former != 0) {
            closeGap(at);
        }
        int count = slots.length / 2;
        if (4L * size > 3L * count) {
            resize(2 * count);
        } else if (count > MIN_SLOTS && size < count / 8) {
            resize(count / 2);
        }
        return former;
    }

    /** The slot of the key, or the free one that it would get. */
    private int find(long key) {
        int at = (Long.hashCode(key) << 1) & (slots.length - 1);
        while (slots[at + 1] != 0 && slots[at] != key) {
            at = next(at);
        }
        return at;
    }

    /** A search ends at a free slot, so the keys behind a new one are placed again. */
    private void closeGap(int free) {
        for (int at = next(free); slots[at + 1] != 0; at = next(at)) {
            long bytes = slots[at + 1];
            slots[at + 1] = 0;
            place(slots[at], bytes);
        }
    }

    private void resize(int count) {
        long[] former = slots;
        slots = new long[2 * count];
        for (int at = 0; at < former.length; at += 2) {
            if (former[at + 1] != 0) {
                place(former[at], former[at + 1]);
            }
        }
    }

    private void place(long key, long bytes) {
        int at = find(key);
        slots[at] = key;
        slots[at + 1] = bytes;
    }

    private int next(int at) {
        return (at + 2) & (slots.length - 1);
    }
}
