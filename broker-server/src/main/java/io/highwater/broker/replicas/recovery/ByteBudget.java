package io.highwater.broker.replicas.recovery;

import io.highwater.broker.time.Clock;
import java.util.function.LongSupplier;

/** Allows so many bytes a second, and saves up for at most one second. Any thread. */
final class ByteBudget {
    /** Opening and reading a few bytes costs about as much as reading so many. */
    private static final int MIN_BYTES = 64 << 10;

    private static final double MS_PER_SECOND = 1_000;

    private final LongSupplier bytesPerSecond;
    private final Clock clock;

    // Guarded by this.
    private double availableBytes;
    private long countedAtMs;

    ByteBudget(LongSupplier bytesPerSecond, Clock clock) {
        this.bytesPerSecond = bytesPerSecond;
        this.clock = clock;
        this.countedAtMs = clock.monotonicMs();
    }

    /** How long it takes until bytes may be taken again; 0 if they may now. */
    synchronized long waitMs() {
        double rate = (double) bytesPerSecond.getAsLong();
        long nowMs = clock.monotonicMs();
        availableBytes = Math.min(rate, availableBytes + (nowMs - countedAtMs) * rate / MS_PER_SECOND);
        countedAtMs = nowMs;
        return availableBytes >= 0 ? 0 : (long) Math.ceil(-availableBytes / rate * MS_PER_SECOND);
    }

    synchronized void take(int bytes) {
        availableBytes -= Math.max(bytes, MIN_BYTES);
    }
}
