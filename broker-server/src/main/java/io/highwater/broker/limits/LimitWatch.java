package io.highwater.broker.limits;

import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Keeps a {@link StateLimit} up to date. It counts rarely while there is much room. One thread, which may wait. */
public final class LimitWatch {
    /** The shortest interval of {@link #onTick}. */
    public static final long TICK_MS = 250;

    private static final int TICKS_PER_COUNT = 4;
    private static final long MAX_INTERVAL_MS = 10_000;

    /** The next count comes before growth at this speed has used up the room. */
    private static final long FAST_GROWTH_BYTES_PER_MS = 50_000;

    /** Counting costs time in proportion to the state, so it waits 1 ms for this much. */
    private static final long COUNTED_BYTES_PER_MS = 500_000;

    /** At the limit, expired state is removed so often. Each round visits all state. */
    private static final long RELIEF_INTERVAL_MS = 5_000;

    /** A relief looks at all state, so with more state it comes more rarely. */
    private static final long SCANNED_BYTES_PER_MS = 10_000;

    private final StateLimit limit;
    private final Supplier<StateCounts> census;
    private final LongPredicate isHeapFull;
    private StateCounts counts = StateCounts.NONE;
    private @Nullable Long countedAtMs;
    private long nextReliefMs = Long.MIN_VALUE;

    /** @param isHeapFull see {@link HeapWatch#isFull} */
    public LimitWatch(StateLimit limit, Supplier<StateCounts> census, LongPredicate isHeapFull) {
        this.limit = limit;
        this.census = census;
        this.isHeapFull = isHeapFull;
    }

    /** Whether to remove expired state now. Its regular rounds can be an hour apart. */
    public boolean takeRelief(long nowMs) {
        boolean isDue = nowMs >= nextReliefMs && !limit.fullKinds().isEmpty();
        nextReliefMs =
                isDue ? nowMs + Math.max(RELIEF_INTERVAL_MS, limit.usedBytes() / SCANNED_BYTES_PER_MS) : nextReliefMs;
        return isDue;
    }

    /** Looks at the heap, and counts if that is due. Returns the time until the next call. */
    public long onTick(long nowMs, long maxBytes) {
        long bytes = limit.usedBytes();
        long intervalMs = Math.max((maxBytes - bytes) / FAST_GROWTH_BYTES_PER_MS, bytes / COUNTED_BYTES_PER_MS);
        if (countedAtMs == null || nowMs - countedAtMs >= Math.min(intervalMs, MAX_INTERVAL_MS)) {
            counts = census.get();
            countedAtMs = nowMs;
        }
        limit.update(counts, maxBytes, isHeapFull.test(nowMs));
        long roomMs = (maxBytes - limit.usedBytes()) / FAST_GROWTH_BYTES_PER_MS;
        return Math.max(TICK_MS, Math.min(roomMs, MAX_INTERVAL_MS) / TICKS_PER_COUNT);
    }
}
