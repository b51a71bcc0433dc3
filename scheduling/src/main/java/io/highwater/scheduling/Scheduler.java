package io.highwater.scheduling;

import java.util.concurrent.Executor;

/** Runs tasks later. Any thread. */
@FunctionalInterface
public interface Scheduler {
    /**
     * Runs a task once, after a delay.
     *
     * @return cancels the task if it has not begun
     */
    Runnable after(long delayMs, Runnable task);

    /**
     * Repeats a task, {@code intervalMs} after the end of each run, also of one that has failed.
     *
     * @return ends the repetition
     */
    default Runnable every(long firstMs, long intervalMs, Runnable task) {
        Repetition repetition = new Repetition(this, intervalMs, task);
        repetition.runAfter(firstMs);
        return repetition::end;
    }

    /** Runs each task after this delay. */
    default Executor delayed(long delayMs) {
        return task -> after(delayMs, task);
    }
}
