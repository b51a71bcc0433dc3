package io.highwater.scheduling;

import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import org.jspecify.annotations.Nullable;

/**
 * The current time, as a wall clock and as a monotonic clock, and the timers that follow it. A node gets its clock from
 * its host, so a test can skip time. Any thread.
 */
public interface Clock extends Scheduler {
    /** The machine's clocks. {@code ArchitectureTest} lists who may use them. */
    Clock SYSTEM = new Clock() {
        @Override
        public long wallMs() {
            return System.currentTimeMillis();
        }

        @Override
        public long monotonicMs() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }

        @Override
        public long nanos() {
            return System.nanoTime();
        }
    };

    /** Milliseconds since 1970, for timestamps and retention of records. May jump. */
    long wallMs();

    /** Milliseconds since some fixed moment, to measure durations. Never goes back. */
    long monotonicMs();

    /** {@link #monotonicMs} in nanoseconds. */
    default long nanos() {
        return TimeUnit.MILLISECONDS.toNanos(monotonicMs());
    }

    /** {@link #wallMs} as an instant. */
    default Instant now() {
        return Instant.ofEpochMilli(wallMs());
    }

    /** The time since an earlier value of {@link #nanos}. */
    default long msSince(long nanos) {
        return TimeUnit.NANOSECONDS.toMillis(nanos() - nanos);
    }

    /** Runs a task on an executor after a delay. A test's clock may end the delay early. */
    default Future<?> schedule(ScheduledExecutorService executor, Runnable task, long delay, TimeUnit unit) {
        return executor.schedule(task, delay, unit);
    }

    /** The task runs on a thread that all nodes of the JVM share, and must not wait. */
    @Override
    default Runnable after(long delayMs, Runnable task) {
        Future<?> timer = schedule(SharedTimer.THREAD, () -> Timers.runLogging(task), delayMs, TimeUnit.MILLISECONDS);
        return () -> timer.cancel(false);
    }

    /** As {@link CompletableFuture#orTimeout}, by {@link #after}. */
    default <T extends @Nullable Object> CompletableFuture<T> orTimeout(CompletableFuture<T> future, long timeoutMs) {
        return unlessDone(future, timeoutMs, () -> future.completeExceptionally(new TimeoutException()));
    }

    /** As {@link CompletableFuture#completeOnTimeout}, by {@link #after}. */
    default <T extends @Nullable Object> CompletableFuture<T> completeOnTimeout(
            CompletableFuture<T> future, @Nullable T value, long timeoutMs) {
        return unlessDone(future, timeoutMs, () -> future.complete(value));
    }

    private <T extends @Nullable Object> CompletableFuture<T> unlessDone(
            CompletableFuture<T> future, long timeoutMs, Runnable onTimeout) {
        if (!future.isDone()) {
            Runnable cancel = after(timeoutMs, onTimeout);
            var unused = future.whenComplete((result, failure) -> cancel.run());
        }
        return future;
    }

    /** Lets this thread wait. A test's clock may end the wait early. */
    default void sleep(long ms) throws InterruptedException {
        Thread.sleep(ms);
    }

    /** As {@link Condition#awaitNanos}. It can return early, so the caller reads the clock again. */
    @SuppressWarnings("WaitNotInLoop") // the loop is the caller's
    default void awaitSignal(Condition condition, long nanos) throws InterruptedException {
        condition.awaitNanos(nanos);
    }
}
