package io.highwater.scheduling;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the tasks that wait or run on several pools. A task that hands work to another pool does so before its own
 * end, so there is no moment between the two at which the count is zero. Any thread.
 */
public final class PendingTasks {
    private final AtomicInteger count = new AtomicInteger();

    /** Whether no task waits or runs. */
    public boolean isIdle() {
        return count.get() == 0;
    }

    /** Before a task is handed to its pool. */
    public void onAdded() {
        count.incrementAndGet();
    }

    /** After a task has run, or was refused. */
    public void onEnded() {
        count.decrementAndGet();
    }

    /** The same threads, whose tasks are counted. */
    public Executor counting(Executor threads) {
        return task -> {
            onAdded();
            try {
                threads.execute(() -> {
                    try {
                        task.run();
                    } finally {
                        onEnded();
                    }
                });
            } catch (RuntimeException | Error refused) {
                onEnded();
                throw refused;
            }
        };
    }
}
