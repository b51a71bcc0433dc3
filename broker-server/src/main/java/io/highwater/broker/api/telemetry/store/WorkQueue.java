package io.highwater.broker.api.telemetry.store;

import io.highwater.scheduling.ThreadPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Threads that exist only while there is work, behind a queue with a limit in bytes. Any thread. */
final class WorkQueue implements AutoCloseable {
    /** Of all tasks that wait or run. A single task may be larger. */
    static final int MAX_BYTES = 16 << 20;

    /** The least that a task counts as, so that there are at most 1,024. */
    static final int MIN_TASK_BYTES = 16 << 10;

    private final ExecutorService threads;
    private final AtomicLong usedBytes = new AtomicLong();

    WorkQueue(String name, int maxThreads) {
        threads = new ThreadPool("highwater-" + name, maxThreads, ThreadPool.LIMITED_BY_CALLER);
    }

    /** Null if the queue is full or closed. The task has left the queue when the result completes. */
    <T> @Nullable CompletableFuture<T> offer(int sizeBytes, Supplier<T> task) {
        long bytes = Math.max(sizeBytes, MIN_TASK_BYTES);
        long before = usedBytes.getAndAdd(bytes);
        if (before > 0 && before + bytes > MAX_BYTES) {
            usedBytes.addAndGet(-bytes);
            return null;
        }
        try {
            return CompletableFuture.supplyAsync(task, threads)
                    .whenComplete((result, failure) -> usedBytes.addAndGet(-bytes));
        } catch (RejectedExecutionException closed) {
            usedBytes.addAndGet(-bytes);
            return null;
        }
    }

    boolean isIdle() {
        return usedBytes.get() == 0;
    }

    /** Does not wait. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
