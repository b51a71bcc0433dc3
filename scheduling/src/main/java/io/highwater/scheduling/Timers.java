package io.highwater.scheduling;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Named threads for tasks that run later or repeatedly, by a {@link Clock}. The tasks may wait; their owner limits their
 * number. What a task throws is logged. The shutdown cancels the tasks that are not due yet. Any thread.
 */
public final class Timers extends ScheduledThreadPoolExecutor {
    private static final Logger LOG = LoggerFactory.getLogger(Timers.class);

    private final Clock clock;

    /** One thread, from the first task on. */
    public Timers(String name, Clock clock) {
        super(1, Threads.ofPool(name, 1, 0));
        this.clock = clock;
        forgetUnwantedTasks();
    }

    /** For a number of threads that {@link #setCorePoolSize} can change. */
    public Timers(String name, int threads, Clock clock) {
        super(threads, Threads.ofPool(name, Integer.MAX_VALUE, 0));
        this.clock = clock;
        forgetUnwantedTasks();
    }

    private void forgetUnwantedTasks() {
        setRemoveOnCancelPolicy(true);
        setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /**
     * Runs a task once. Does nothing after the shutdown.
     *
     * @return cancels the task if it has not begun
     */
    public Runnable after(long delayMs, Runnable task) {
        try {
            Future<?> timer = clock.schedule(this, () -> runLogging(task), delayMs, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException stopped) {
            return () -> {};
        }
    }

    /**
     * Repeats a task, {@code intervalMs} after the end of each run, also of one that has failed.
     *
     * @return ends the repetition
     */
    public Runnable every(long firstMs, long intervalMs, Runnable task) {
        Repetition repetition = new Repetition(intervalMs, task);
        repetition.runAfter(firstMs);
        return repetition::end;
    }

    static void runLogging(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            FatalErrors.check(e);
            LOG.error(
                    "A task of the thread {} has failed", Thread.currentThread().getName(), e);
        }
    }

    private final class Repetition {
        private final long intervalMs;
        private final Runnable task;

        /** Null after the end. Guarded by this. */
        private @Nullable Runnable cancelNext = () -> {};

        Repetition(long intervalMs, Runnable task) {
            this.intervalMs = intervalMs;
            this.task = task;
        }

        synchronized void runAfter(long delayMs) {
            if (cancelNext != null) {
                cancelNext = after(delayMs, () -> {
                    runLogging(task);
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
}
