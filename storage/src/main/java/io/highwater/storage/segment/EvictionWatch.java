package io.highwater.storage.segment;

import java.util.function.LongSupplier;

/** Notices that a broker closes segments all the time to open others. A single burst does not count. Any thread. */
public final class EvictionWatch {
    private static final long INTERVAL_MS = 10_000;
    private static final int BUSY_INTERVALS = 3;

    /** As in the alert {@code SegmentsEvicted}. */
    private static final int MAX_PER_SECOND = 10;

    private final LongSupplier evictions;
    private final LongSupplier monotonicMs;
    private long counted;
    private long countedAtMs;
    private int busyIntervals;

    /** @param evictions how many there were so far */
    public EvictionWatch(LongSupplier evictions, LongSupplier monotonicMs) {
        this.evictions = evictions;
        this.monotonicMs = monotonicMs;
        this.countedAtMs = monotonicMs.getAsLong();
    }

    /** To be called regularly. */
    public synchronized boolean isEvicting() {
        long elapsedMs = monotonicMs.getAsLong() - countedAtMs;
        if (elapsedMs >= INTERVAL_MS) {
            long more = evictions.getAsLong() - counted;
            busyIntervals = more * 1000 > MAX_PER_SECOND * elapsedMs ? busyIntervals + 1 : 0;
            counted += more;
            countedAtMs += elapsedMs;
        }
        return busyIntervals >= BUSY_INTERVALS;
    }
}
