package io.highwater.broker.metrics;

/**
 * Estimates for how long an event loop could not take new work, whatever held it up: a long task, a disk, a garbage
 * collection, or no free processor. A timer on the loop takes samples. If it is late, the whole time since the previous
 * sample counts. Any thread.
 */
final class LoopDelay {
    /** From one sample to the next. */
    static final long PERIOD_NANOS = 250_000_000;

    /** The timers of an idle loop are late by up to 1 ms, and by the slack that the system allows itself. */
    private static final long TOLERANCE_NANOS = 3_000_000;

    private long sampledAtNanos;
    private long delayedNanos;

    LoopDelay(long nowNanos) {
        sampledAtNanos = nowNanos;
    }

    /** The timer has run. */
    synchronized void onSample(long nowNanos) {
        delayedNanos = delayedNanos(nowNanos);
        sampledAtNanos = nowNanos;
    }

    /** The total so far, including a delay that has not ended. */
    synchronized long delayedNanos(long nowNanos) {
        long sinceNanos = nowNanos - sampledAtNanos;
        return delayedNanos + (sinceNanos > PERIOD_NANOS + TOLERANCE_NANOS ? sinceNanos : 0);
    }
}
