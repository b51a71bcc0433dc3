package io.highwater.coordination.txn;

import io.highwater.coordination.pattern.PatternThreads;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.Errors;

/**
 * A thread for searches that may be slow, and must delay neither an event loop nor a transaction: the patterns of
 * ListTransactions, which any client may send, or an {@link OutcomeSearch}. It ends while idle. Any thread.
 */
final class SearchThread implements AutoCloseable {
    private static final int MAX_WAITING = 100;

    private final ThreadPoolExecutor thread;

    SearchThread(String name) {
        thread = new ThreadPoolExecutor(
                0,
                1,
                10,
                TimeUnit.SECONDS,
                new ArrayBlockingQueue<>(MAX_WAITING),
                task -> PatternThreads.create(name, task));
    }

    /** If too many wait, it fails with an error after which clients ask again. */
    <T> CompletableFuture<T> run(Supplier<T> search) {
        try {
            return CompletableFuture.supplyAsync(search, thread);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(Errors.COORDINATOR_LOAD_IN_PROGRESS.exception());
        }
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
