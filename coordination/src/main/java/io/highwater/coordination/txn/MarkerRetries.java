package io.highwater.coordination.txn;

import io.highwater.coordination.pattern.PatternThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that send markers again. They end while idle. At most one task waits for each decided transaction, and
 * tasks are dropped after the close, because the next leader sends the markers. Any thread.
 */
final class MarkerRetries implements Executor, AutoCloseable {
    /** More than one, because a marker for this broker is appended at once, and its disk can hang. */
    private static final int THREADS = 4;

    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            task -> PatternThreads.create("transaction-coordinator-markers", task),
            new ThreadPoolExecutor.DiscardPolicy());

    MarkerRetries() {
        threads.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        threads.execute(task);
    }

    @Override
    public void close() {
        threads.shutdown();
    }
}
