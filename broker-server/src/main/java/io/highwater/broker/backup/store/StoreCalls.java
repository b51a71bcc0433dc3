package io.highwater.broker.backup.store;

import io.highwater.broker.thread.Threads;
import io.highwater.broker.time.Clock;
import io.highwater.tiering.store.ObjectStore;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;

/** Runs the calls to a store on threads of their own, so that no caller waits for ever. Any thread. */
public final class StoreCalls {
    private final ObjectStore objects;
    private final Duration limit;
    private final ThreadPoolExecutor pool;
    private volatile long answeredAtMs = Clock.SYSTEM.monotonicMs();

    /** @param limit of one call, unless the store has its own */
    StoreCalls(ObjectStore objects, int threads, Duration limit) {
        this.objects = objects;
        this.limit = limit;
        pool = new ThreadPoolExecutor(
                threads,
                threads,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(), // a caller waits for its calls, and takes them back if they are late
                Threads.numbered("highwater-backup-store"));
        pool.allowCoreThreadTimeOut(true);
    }

    /** @param key for messages */
    <T> Call<T> begin(String key, Callable<T> work) {
        Call<T> call = new Call<>(key, new FutureTask<>(work));
        pool.execute(call.result);
        return call;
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
        Threads.named("highwater-backup-cancel").newThread(interruption).start();
    }

    /** A call to the store. Only its own thread is ever interrupted. */
    public final class Call<T> {
        private final String key;
        private final FutureTask<T> result;

        private Call(String key, FutureTask<T> result) {
            this.key = key;
            this.result = result;
        }

        /** Waits for its end. */
        public T await() throws IOException {
            return await(() -> 0);
        }

        /** It does not count as hung while that number grows. */
        T await(LongSupplier progress) throws IOException {
            long before = progress.getAsLong();
            try {
                T value = objects.endsHungCalls() ? result.get() : result.get(limit.toMillis(), TimeUnit.MILLISECONDS);
                onAnswer();
                return value;
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException failure
                        ? failure
                        : new IOException("cannot use " + objects.locationOf(key) + ": " + e.getCause(), e);
            } catch (TimeoutException e) {
                if (progress.getAsLong() > before) {
                    return await(progress);
                }
                cancel();
                throw new IOException("the store hangs: no answer about " + objects.locationOf(key) + " in "
                        + limit.toSeconds() + " s");
            } catch (InterruptedException e) {
                cancel();
                Thread.currentThread().interrupt();
                throw new InterruptedIOException("interrupted at " + objects.locationOf(key));
            }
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
}
