package io.highwater.broker.api.records;

import io.highwater.scheduling.Threads;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Threads for checks and appends that would take too long on an event loop: one for each processor. Each connection has
 * at most one request here, so the queue is limited.
 */
public final class BatchWorkers implements Executor, AutoCloseable {
    private static final long IDLE_SECONDS = 10;

    private final ThreadPoolExecutor threads;

    /** Starts no thread yet. */
    public BatchWorkers() {
        int count = Runtime.getRuntime().availableProcessors();
        threads = new ThreadPoolExecutor(
                count,
                count,
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Threads.numbered("highwater-batches"));
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    /** Stops. A request that has begun fails with its next batch. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
