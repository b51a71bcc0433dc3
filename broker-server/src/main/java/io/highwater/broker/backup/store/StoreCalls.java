package io.highwater.broker.backup.store;

import io.highwater.scheduling.Backoff;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Threads;
import io.highwater.storage.system.SystemError;
import io.highwater.tiering.store.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/**
 * Runs the calls to a store on threads of their own, so that no caller waits for ever, and repeats them after transient
 * failures. Any thread.
 */
public final class StoreCalls {
    private static final Backoff PAUSES = new Backoff(100, 5_000, 0.2);

    private final ObjectStore objects;
    private final Duration limit;
    private final ThreadPoolExecutor pool;
    private volatile long answeredAtMs = Clock.SYSTEM.monotonicMs();

    /** @param limit of one call, unless the store has its own */
    StoreCalls(ObjectStore objects, int threads, Duration limit) {
        this.objects = objects;
        this.limit = limit;
        pool = new ThreadPool("highwater-backup-store", threads, ThreadPool.LIMITED_BY_CALLER);
    }

    /**
     * @param key for messages
     * @param work may run several times, also after it has had its effect
     */
    <T> Call<T> begin(String key, StoreRetries retries, Callable<T> work) {
        return new Call<>(key, retries, work);
    }

    private <T> FutureTask<T> start(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        pool.execute(task);
        return task;
    }

    void onAnswer() {
        answeredAtMs = Clock.SYSTEM.monotonicMs();
    }

    long answeredAtMs() {
        return answeredAtMs;
    }

    /** Gives up all calls. Does not wait. */
    void close() {
        pool.shutdown();
        aside(() -> pool.shutdownNow().forEach(waiting -> ((Future<?>) waiting).cancel(false)));
    }

    /** To interrupt a thread closes its file, and that waits as long as a file server does. */
    private static void aside(Runnable interruption) {
        Threads.start("highwater-backup-cancel", interruption);
    }

    /** A call to the store. For one caller; only its own thread is ever interrupted. */
    public final class Call<T> {
        private final String key;
        private final StoreRetries retries;
        private final Callable<T> work;
        private FutureTask<T> result;
        private int failures;
        private long giveUpAtMs;

        private Call(String key, StoreRetries retries, Callable<T> work) {
            this.key = key;
            this.retries = retries;
            this.work = work;
            result = start(work);
        }

        /** Waits for its end. */
        public T await() throws IOException {
            return await(() -> 0);
        }

        /** It does not count as hung while that number grows. */
        T await(LongSupplier progress) throws IOException {
            try {
                while (true) {
                    try {
                        return awaitAttempt(progress);
                    } catch (ExecutionException e) {
                        if (!(e.getCause() instanceof IOException failure)) {
                            throw new IOException("cannot use " + objects.locationOf(key) + ": " + e.getCause(), e);
                        }
                        if (!isTransient(objects, failure) || pool.isShutdown()) {
                            throw failure;
                        }
                        Thread.sleep(Math.min(PAUSES.pauseMs(failures), timeLeftAfter(failure)));
                        result = start(work);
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
        private T awaitAttempt(LongSupplier progress) throws IOException, ExecutionException, InterruptedException {
            long waitMs = limit.toMillis();
            while (true) {
                long before = progress.getAsLong();
                try {
                    T value = objects.endsHungCalls() ? result.get() : result.get(waitMs, TimeUnit.MILLISECONDS);
                    onAnswer();
                    return value;
                } catch (TimeoutException e) {
                    if (progress.getAsLong() == before) {
                        IOException hang = new IOException("the store hangs: no answer about " + objects.locationOf(key)
                                + " in " + limit.toSeconds() + " s");
                        waitMs = Math.min(limit.toMillis(), timeLeftAfter(hang));
                    }
                }
            }
        }

        /** In milliseconds. Throws the failure if there is none. */
        private long timeLeftAfter(IOException failure) throws IOException {
            long nowMs = Clock.SYSTEM.monotonicMs();
            if (failures++ == 0) {
                giveUpAtMs = nowMs + retries.waitMs();
            }
            if (nowMs >= giveUpAtMs) {
                throw failure;
            }
            retries.listener().onRetry(String.valueOf(failure.getMessage()));
            return giveUpAtMs - nowMs;
        }

        /** Gives it up, without waiting. It may still take effect. */
        public void cancel() {
            if (pool.remove(result)) {
                result.cancel(false);
            } else if (!result.isDone()) {
                aside(() -> result.cancel(true));
            }
        }
    }

    /** The stores cannot judge errors of the system, because Kafka loads them without the module {@code storage}. */
    static boolean isTransient(ObjectStore objects, IOException failure) {
        return objects.isTransient(failure)
                || SystemError.FILE_SERVER_AWAY.causes(failure.getCause())
                || SystemError.INPUT_OUTPUT.causes(failure.getCause());
    }
}
