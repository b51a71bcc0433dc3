package io.highwater.storage.log;

import java.util.Arrays;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongUnaryOperator;

/**
 * The timestamps of the records that groups will read next. It keeps the last answer for each log, so a group that
 * stands still costs no read, and keeps no segment open. One thread at a time.
 */
public final class KnownTimestamps {
    private static final Known NOTHING = new Known(-1, new long[0], new long[0]);

    /** Weak, so that a deleted log is not kept. */
    private final Map<SharedLog, Known> known = new WeakHashMap<>();

    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Known(long logVersion, long[] offsets, long[] timestampsMs) {}

    /**
     * The timestamp for each of the ascending offsets.
     *
     * @param read gives the timestamp of an offset; a negative one is not kept
     */
    public long[] of(SharedLog log, long[] offsets, LongUnaryOperator read) {
        long version = log.inOneState(LogView::version);
        Known before = known.getOrDefault(log, NOTHING);
        long[] timestampsMs = new long[offsets.length];
        for (int i = 0; i < offsets.length; i++) {
            int at = before.logVersion == version ? Arrays.binarySearch(before.offsets, offsets[i]) : -1;
            if (i > 0 && offsets[i] == offsets[i - 1]) {
                timestampsMs[i] = timestampsMs[i - 1];
            } else if (at >= 0 && before.timestampsMs[at] >= 0) {
                timestampsMs[i] = before.timestampsMs[at];
            } else {
                timestampsMs[i] = read.applyAsLong(offsets[i]);
            }
        }
        known.put(log, new Known(version, offsets, timestampsMs));
        return timestampsMs;
    }
}
