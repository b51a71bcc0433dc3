package io.highwater.wire.frame;

import java.util.Arrays;

/**
 * Limits the work of Kafka's keyed collections. They probe linearly, and each removal, also when they grow, moves all
 * later neighbours again. So the work is cubic in the number of keys with one hash code: 2,000 take seconds.
 */
final class HashCrowding {
    /** The highest capacity with which a reader begins a collection. It grows when it is half full. */
    private static final int READER_CAPACITY = 2_001;

    /** The first capacity of a collection in a response. */
    private static final int LEAST_CAPACITY = 5;

    /** Fewer keys are harmless. */
    static final int MIN_CHECKED = 32;

    /** About 10 ms. */
    static final long MAX_QUICK_PROBES = 20_000_000;

    /** About a second. The controller reads a forwarded request again, on a thread that has other work. */
    private static final long MAX_REQUEST_PROBES = 1_500_000_000L;

    /** A few seconds of a worker. Counting ends here. */
    private static final long MAX_PROBES = 4_000_000_000L;

    /** No ordinary request repeats a key so often, so such a request gets far less time. */
    private static final int MAX_EQUAL_KEYS = 1_000;

    private static final int EMPTY = -1;

    private HashCrowding() {}

    /** Adds to a request's work what it takes to read keys with these hash codes, and to remove them. */
    static void ofRequest(int[] hashCodes, BoundedReadable cost) {
        add(hashCodes, Math.min(2 * hashCodes.length + 1, READER_CAPACITY), true, cost);
    }

    /** The same for keys that are added to a response, and stay there. */
    static void ofResponse(int[] hashCodes, BoundedReadable cost) {
        if (hashCodes.length >= MIN_CHECKED) {
            add(hashCodes, LEAST_CAPACITY, false, cost);
        }
    }

    private static void add(int[] hashCodes, int firstCapacity, boolean isOfRequest, BoundedReadable cost) {
        int capacity = firstCapacity;
        long probes = 0;
        for (; capacity / 2 < hashCodes.length && probes <= MAX_PROBES; capacity = 2 * capacity + 1) {
            probes += toEmpty(hashCodes, capacity);
        }
        probes += isOfRequest && probes <= MAX_PROBES ? toEmpty(hashCodes, capacity) : 0;
        long maxProbes = isOfRequest ? MAX_REQUEST_PROBES : MAX_PROBES;
        if (probes > MAX_QUICK_PROBES && hasTooManyEqual(hashCodes)) {
            throw new LimitException("over " + MAX_EQUAL_KEYS + " of its " + hashCodes.length
                    + " keys are equal or have one hash code, the limit for one request");
        }
        if (cost.spendProbes(probes) > maxProbes) {
            throw new LimitException("its " + hashCodes.length
                    + " keys have such similar hash codes that they would need over " + maxProbes / 1_000_000
                    + " million comparisons, the limit for one request; ask for less at once");
        }
    }

    private static boolean hasTooManyEqual(int[] hashCodes) {
        int[] sorted = hashCodes.clone();
        Arrays.sort(sorted);
        for (int i = MAX_EQUAL_KEYS; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - MAX_EQUAL_KEYS]) {
                return true;
            }
        }
        return false;
    }

    /** The probes to remove each key from a table that is as full as it gets. */
    private static long toEmpty(int[] hashCodes, int capacity) {
        int[] displacements = new int[capacity];
        Arrays.fill(displacements, EMPTY);
        long probes = 0;
        for (int i = 0; i < Math.min(hashCodes.length, capacity / 2); i++) {
            int slot = (hashCodes[i] & Integer.MAX_VALUE) % capacity;
            int displacement = 0;
            for (; displacements[slot] != EMPTY; displacement++) {
                slot = slot + 1 == capacity ? 0 : slot + 1;
            }
            displacements[slot] = displacement;
            // It is moved once for each key that it had to pass.
            probes += (long) displacement * displacement / 2;
            if (probes > MAX_PROBES) {
                return probes;
            }
        }
        probes = 0;
        long before = 0;
        for (int displacement : displacements) {
            probes += displacement == EMPTY ? 0 : before * (1 + displacement / 2);
            before = displacement == EMPTY ? 0 : before + 1;
        }
        return probes;
    }
}
