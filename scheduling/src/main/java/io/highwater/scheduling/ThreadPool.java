package io.highwater.scheduling;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Named threads with a limited queue. They start when they are needed, and end when they are idle. A task for which
 * there is no room, or that comes after the shutdown, is refused with a {@link RejectedExecutionException}. Any thread.
 */
public final class ThreadPool extends ThreadPoolExecutor {
    /** In place of a limit, where the caller has one of its own, such as one task for each partition. */
    public static final int LIMITED_BY_CALLER = Integer.MAX_VALUE;

    private static final long IDLE_SECONDS = 10;

    private final String name;
    private final int maxWaiting;

    /** @param maxWaiting tasks that may wait for a thread. With 0, a task gets a thread at once or is refused */
    public ThreadPool(String name, int maxThreads, int maxWaiting) {
        this(name, maxThreads, maxWaiting, 0);
    }

    /** For tasks that need more than the usual stack. */
    public ThreadPool(String name, int maxThreads, int maxWaiting, long stackBytes) {
        super(
                maxWaiting == 0 ? 0 : maxThreads,
                maxThreads,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                queueOf(maxWaiting),
                Threads.ofPool(name, maxThreads, stackBytes));
        this.name = name;
        this.maxWaiting = maxWaiting;
        allowCoreThreadTimeOut(true);
        setRejectedExecutionHandler((task, pool) -> {
            throw new RejectedExecutionException(whyRefused());
        });
    }

    /** One thread, which runs its tasks in order. */
    public static ThreadPool single(String name, int maxWaiting) {
        return new ThreadPool(name, 1, maxWaiting);
    }

    /** Drops the tasks that come after the shutdown, instead of refusing them. */
    public ThreadPool droppingLateTasks() {
        setRejectedExecutionHandler((task, pool) -> {
            if (!isShutdown()) {
                throw new RejectedExecutionException(whyRefused());
            }
        });
        return this;
    }

    /** For a pool that all nodes of the JVM share. */
    public ThreadPool shared() {
        setThreadFactory(Threads.shared(name));
        return this;
    }

    /** Changes the number of threads of a pool that has a queue. Surplus ones end when they are idle. */
    public synchronized void resize(int maxThreads) {
        setMaximumPoolSize(Math.max(maxThreads, getCorePoolSize()));
        setCorePoolSize(maxThreads);
        setMaximumPoolSize(maxThreads);
    }

    /**
     * Shuts a pool down, and waits for the tasks that it has accepted. It interrupts none of them, because that would
     * close a file that the task uses.
     *
     * @return false if they have not ended in time, or the caller was interrupted
     */
    public static boolean stop(ExecutorService pool, long maxWaitSeconds) {
        pool.shutdown();
        try {
            return pool.awaitTermination(maxWaitSeconds, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private String whyRefused() {
        if (isShutdown()) {
            return "the threads " + name + " have stopped";
        }
        return maxWaiting == 0
                ? "all " + getMaximumPoolSize() + " threads " + name + " are busy"
                : maxWaiting + " tasks wait for the threads " + name;
    }

    private static BlockingQueue<Runnable> queueOf(int maxWaiting) {
        return maxWaiting == 0 ? new SynchronousQueue<>() : new LinkedBlockingQueue<>(maxWaiting);
    }
}
