package io.highwater.scheduling;

import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A call that may never return, such as one to a dead mount, a bucket or a plug-in. It runs once, on a pool's thread.
 * Another thread watches how long it has made no progress, and gives it up. Any thread.
 */
public final class GuardedCall<T> implements Runnable {
    private static final ScopedValue<GuardedCall<?>> CURRENT = ScopedValue.newInstance();

    private final Clock clock;
    private final Callable<T> work;
    private final CompletableFuture<T> result = new CompletableFuture<>();
    private volatile long progressNanos;
    private volatile boolean isGivenUp;
    private volatile Runnable abort = () -> {};

    /** Null outside the work, where an interrupt could close the files of a log. Written under this lock. */
    private volatile @Nullable Thread thread;

    /** Does not begin yet. */
    public GuardedCall(Clock clock, Callable<T> work) {
        this.clock = clock;
        this.work = work;
        progressNanos = clock.nanos();
    }

    /** Hands the work to a pool, which may refuse it. */
    public static <T> GuardedCall<T> start(Executor pool, Clock clock, Callable<T> work) {
        GuardedCall<T> call = new GuardedCall<>(clock, work);
        pool.execute(call);
        return call;
    }

    /** The call whose work runs on this thread. */
    public static GuardedCall<?> current() {
        return CURRENT.get();
    }

    /** Runs the work for {@link #await}. */
    @Override
    public void run() {
        try {
            result.complete(runHere());
        } catch (Throwable e) { // a plug-in may throw anything
            result.completeExceptionally(e);
        }
    }

    /** Runs the work for a caller that is on a pool's thread already. No interrupt outlasts it. */
    public T runHere() throws Exception {
        setThread(Thread.currentThread());
        try {
            if (isGivenUp) {
                throw new CancellationException("given up");
            }
            return ScopedValue.where(CURRENT, this).call(work::call);
        } finally {
            setThread(null);
            Thread.interrupted();
        }
    }

    /**
     * Waits for the result. The limit starts now, and again with each progress.
     *
     * @throws TimeoutException at the limit; the call goes on until it is given up
     */
    public T await(long maxSilenceMs) throws ExecutionException, InterruptedException, TimeoutException {
        onProgress();
        while (!result.isDone()) {
            long leftMs = maxSilenceMs - silentMs();
            if (leftMs <= 0) {
                throw new TimeoutException();
            }
            clock.completeOnTimeout(result.handle((_, _) -> true), false, leftMs)
                    .get();
        }
        return result.get();
    }

    public void onProgress() {
        progressNanos = clock.nanos();
    }

    /** The time since its creation or its last progress. */
    public long silentMs() {
        return clock.msSince(progressNanos);
    }

    /** Sets what ends work that ignores an interrupt, such as the closing of its socket. It may wait. */
    public void abortBy(Runnable abort) {
        this.abort = abort;
    }

    /** Keeps the work from beginning, or interrupts and aborts it. Does not wait, so it may still take effect. */
    public void giveUp() {
        isGivenUp = true;
        if (thread != null) {
            // To interrupt a thread closes its file, and that waits as long as a file server does.
            Threads.start("highwater-give-up", () -> {
                interrupt();
                abort.run();
            });
        }
        result.cancel(false);
    }

    public boolean isGivenUp() {
        return isGivenUp;
    }

    private synchronized void setThread(@Nullable Thread running) {
        thread = running;
    }

    private synchronized void interrupt() {
        Thread running = thread;
        if (running != null) {
            running.interrupt();
        }
    }
}
