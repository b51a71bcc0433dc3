package io.highwater.scheduling;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The current time, as a wall clock and as a monotonic clock. Tests can set both. Any thread. */
public interface Clock {
    /** The machine's clocks. */
    Clock SYSTEM = new Clock() {
        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicMs() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }

        @Override
        public long nanos() {
            return System.nanoTime();
        }
    };

    /** Milliseconds since 1970, for timestamps and retention of records. May jump. */
    long wallMs();

    /** Milliseconds since some fixed moment, to measure durations. Never goes back. */
    long monotonicMs();

    /** {@link #monotonicMs} in nanoseconds. */
    default long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(monotonicMs());
    }

    /** Runs a task on an executor after a delay. A test's clock may end the delay early. */
    default Future<?> schedule(ScheduledExecutorService executor, Runnable task, long delay, TimeUnit unit) {
        return executor.schedule(task, delay, unit);
    }
}
