package io.highwater.broker.backup.store;

import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.GuardedCall;
import io.highwater.scheduling.Retry;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Threads;
import io.highwater.storage.system.SystemError;
import io.highwater.tiering.store.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the calls to a store on threads of their own, so that no caller waits for ever, and repeats them after transient
 * failures. Any thread.
 */
public final class StoreCalls {
    private static final Backoff PAUSES = new Backoff(100, 5_000, 0.2);

    private final ObjectStore objects;
    private final Duration limit;
    private final ThreadPoolExecutor pool;
    private final Clock clock;
    private volatile long answeredAtMs;

    /** @param limit of one call, unless the store has its own */
    StoreCalls(ObjectStore objects, int threads, Duration limit, Clock clock) {
        this.objects = objects;
        this.limit = limit;
        this.clock = clock;
        answeredAtMs = clock.monotonicMs();
        pool = new ThreadPool("highwater-backup-store", threads, ThreadPool.LIMITED_BY_CALLER);
    }

    /**
     * @param key for messages
     * @param work may run several times, also after it has had its effect
     */
    <T> Call<T> begin(String key, StoreRetries retries, Callable<T> work) {
        return new Call<>(key, retries, work);
    }

    Clock clock() {
        return clock;
    }

    void onAnswer() {
        answeredAtMs = clock.monotonicMs();
    }

    long answeredAtMs() {
        return answeredAtMs;
    }

    /** Gives up all calls. Does not wait. */
    void close() {
        pool.shutdown();
        // To interrupt a thread closes its file, and that waits as long as a file server does.
        Threads.start(
                "highwater-backup-cancel",
                () -> pool.shutdownNow().forEach(waiting -> ((GuardedCall<?>) waiting).giveUp()));
    }

    /** A call to the store. For one caller; only its own thread is ever interrupted. */
    public final class Call<T> {
        private final String key;
        private final StoreRetries retries;
        private final Callable<T> work;
        private GuardedCall<T> attempt;

        /** From the first failure on. */
        private Retry.@Nullable Pauses pauses;

        private Call(String key, StoreRetries retries, Callable<T> work) {
            this.key = key;
            this.retries = retries;
            this.work = work;
            attempt = GuardedCall.start(pool, clock, work);
        }

        /** Waits for its end. */
        public T await() throws IOException {
            try {
                while (true) {
                    try {
                        return awaitAttempt();
                    } catch (ExecutionException e) {
                        if (!(e.getCause() instanceof IOException failure)) {
                            throw new IOException("cannot use " + objects.locationOf(key) + ": " + e.getCause(), e);
                        }
                        if (!isTransient(objects, failure) || pool.isShutdown()) {
                            throw failure;
                        }
                        beforeRetry(failure).pause();
                        attempt = GuardedCall.start(pool, clock, work);
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted at " + objects.locationOf(key));
            } finally {
                cancel();
            }
        }

        /** A call to a directory that hangs is not repeated: it goes on by itself when the server is back. */
        private T awaitAttempt() throws IOException, ExecutionException, InterruptedException {
            long waitMs = objects.endsHungCalls() ? Long.MAX_VALUE : limit.toMillis();
            while (true) {
                try {
                    T value = attempt.await(waitMs);
                    onAnswer();
                    return value;
                } catch (TimeoutException e) {
                    IOException hang = new IOException("the store hangs: no answer about " + objects.locationOf(key)
                            + " in " + limit.toSeconds() + " s");
                    waitMs = Math.min(limit.toMillis(), beforeRetry(hang).leftMs());
                }
            }
        }

        /** Throws the failure if no time is left. */
        private Retry.Pauses beforeRetry(IOException failure) throws IOException {
            Retry.Pauses begun = pauses == null ? new Retry(clock, PAUSES, retries.waitMs()).begin() : pauses;
            pauses = begun;
            if (begun.isOver()) {
                throw failure;
            }
            retries.listener().onRetry(String.valueOf(failure.getMessage()));
            return begun;
        }

        /** Gives it up, without waiting. It may still take effect. */
        public void cancel() {
            pool.remove(attempt);
            attempt.giveUp();
        }
    }

    /** The stores cannot judge errors of the system, because Kafka loads them without the module {@code storage}. */
    static boolean isTransient(ObjectStore objects, IOException failure) {
        return objects.isTransient(failure)
                || SystemError.FILE_SERVER_AWAY.causes(failure.getCause())
                || SystemError.INPUT_OUTPUT.causes(failure.getCause());
    }
}
