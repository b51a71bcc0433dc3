package io.highwater.broker.api;

import java.util.concurrent.TimeUnit;

/** Runs things later. */
@FunctionalInterface
public interface Delays {
    /** Runs the task after the delay, on any thread, unless the broker stops before. The task must not block. */
    void after(long delayMs, Runnable task);

    /** The clock of the delays, and of {@link ApiRequest#arrivalNanos}. */
    default long nowNanos() {
        return System.nanoTime();
    }

    /** The time since an earlier value of {@link #nowNanos}. */
    default long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nowNanos() - nanos);
    }
}
