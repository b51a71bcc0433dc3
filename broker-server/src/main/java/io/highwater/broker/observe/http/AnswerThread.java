package io.highwater.broker.observe.http;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.scheduling.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread that computes answers and writes them as JSON, so that event loops only send them. It starts with its
 * first task. Any thread may use it.
 */
public final class AnswerThread implements Executor, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AnswerThread.class);

    private final ScheduledThreadPoolExecutor executor;
    private final TurnQueue writes = new TurnQueue(1, MemoryBudget.NEXT_TICK);

    /** No thread yet. */
    public AnswerThread() {
        executor = Threads.timer("highwater-answers");
        executor.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Runs it soon; not if this is closed. */
    @Override
    public void execute(Runnable task) {
        try {
            executor.execute(guarded(task));
        } catch (RejectedExecutionException e) {
            LOG.debug("a request comes too late: the broker stops");
        }
    }

    /**
     * Runs a task that writes an answer, in its client's turn and when there is room or the client has gone. Many
     * answers are computed at once, so without this they could all be added to a pool that had room for one.
     */
    public void whenRoom(ClientAccount client, Runnable write) {
        var unused = writes.ask(
                client.line(),
                () -> client.isGone() || client.hasRoom(),
                turn -> execute(() -> {
                    try {
                        write.run();
                    } finally {
                        turn.end();
                    }
                }));
    }

    /** Runs it again and again, that long after the end of each run, until it is cancelled or this is closed. */
    public Future<?> every(long periodMs, Runnable task) {
        return executor.scheduleWithFixedDelay(guarded(task), periodMs, periodMs, TimeUnit.MILLISECONDS);
    }

    /** Runs it once after that time; not if this is closed. */
    public void after(long delayMs, Runnable task) {
        try {
            var unused = executor.schedule(guarded(task), delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.debug("a task comes too late: the broker stops");
        }
    }

    private static Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("An answer could not be made", e);
            }
        };
    }

    /** Ends the thread; what it has not begun is dropped. It is not interrupted: that would close a log that it reads. */
    @Override
    public void close() {
        executor.getQueue().clear();
        executor.shutdown();
    }
}
