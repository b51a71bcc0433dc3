package io.highwater.broker.observe.http;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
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
    private final Semaphore placesToWait = new Semaphore(AnswerQueue.MOST_WAITING_IN_ALL);

    /** No thread yet. */
    public AnswerThread() {
        executor = new ScheduledThreadPoolExecutor(1, task -> {
            Thread thread = new Thread(task, "highwater-answers");
            thread.setDaemon(true);
            return thread;
        });
        executor.setRemoveOnCancelPolicy(true);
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

    /** For the requests of one route. */
    AnswerQueue newQueue() {
        return new AnswerQueue(this, placesToWait);
    }

    /** Runs it again and again, that long after the end of each run, until it is cancelled or this is closed. */
    public Future<?> every(long periodMs, Runnable task) {
        return executor.scheduleWithFixedDelay(guarded(task), periodMs, periodMs, TimeUnit.MILLISECONDS);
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

    /** Ends the thread; what it has not begun is dropped. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
