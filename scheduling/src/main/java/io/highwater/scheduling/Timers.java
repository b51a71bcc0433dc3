package io.highwater.scheduling;

import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Named threads for tasks that run later or repeatedly, by a {@link Clock}. The tasks may wait; their owner limits their
 * number. What a task throws is logged. The shutdown cancels the tasks that are not due yet. Any thread.
 */
public final class Timers extends ScheduledThreadPoolExecutor implements Scheduler {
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

    /** Does nothing after the shutdown. */
    @Override
    public Runnable after(long delayMs, Runnable task) {
        try {
            Future<?> timer = clock.schedule(this, () -> runLogging(task), delayMs, TimeUnit.MILLISECONDS);
            return () -> timer.cancel(false);
        } catch (RejectedExecutionException stopped) {
            return () -> {};
        }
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
}
