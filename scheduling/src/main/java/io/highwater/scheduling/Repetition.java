package io.highwater.scheduling;

import org.jspecify.annotations.Nullable;

/** The state of {@link Scheduler#every}. Any thread. */
final class Repetition {
    private final Scheduler scheduler;
    private final long intervalMs;
    private final Runnable task;

    /** Null after the end. Guarded by this. */
    private @Nullable Runnable cancelNext = () -> {};

    Repetition(Scheduler scheduler, long intervalMs, Runnable task) {
        this.scheduler = scheduler;
        this.intervalMs = intervalMs;
        this.task = task;
    }

    synchronized void runAfter(long delayMs) {
        if (cancelNext != null) {
            cancelNext = scheduler.after(delayMs, () -> {
                Timers.runLogging(task);
                runAfter(intervalMs);
            });
        }
    }

    synchronized void end() {
        if (cancelNext != null) {
            cancelNext.run();
            cancelNext = null;
        }
    }
}
