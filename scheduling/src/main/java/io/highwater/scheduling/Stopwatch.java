package io.highwater.scheduling;

import java.util.concurrent.TimeUnit;

/**
 * Measures real time, which a test cannot skip: how long work has taken, or how long ago a line was logged. A timeout
 * needs a {@link Clock}. Any thread.
 */
public final class Stopwatch {
    private volatile long startNanos = System.nanoTime();

    /** Since its creation or its last restart. */
    public long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }

    /** Since its creation or its last restart. */
    public long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(elapsedNanos());
    }

    /** Begins at zero again. */
    public void restart() {
        startNanos = System.nanoTime();
    }
}
