package io.highwater.broker.time;

import static org.awaitility.Awaitility.await;

import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;

/**
 * The machine's time, of which a test can skip parts; for code with threads and sockets. The test sets timeouts that no
 * slow machine reaches, and skips them.
 */
public final class SkippingClock implements Clock {
    /** Longer than any test. */
    public static final long HOUR_MS = 3_600_000;

    /** A thread that waits by itself looks at this clock so often. */
    private static final long NOTICED_WITHIN_MS = 20;

    private final AtomicLong skippedMs = new AtomicLong();
    private final Queue<Timer> timers = new ConcurrentLinkedQueue<>();

    private record Timer(ScheduledExecutorService executor, FutureTask<?> task, long delayMs, long dueNanos) {}

    @Override
    public long wallMs() {
        return SYSTEM.wallMs() + skippedMs.get();
    }

    @Override
    public long monotonicMs() {
        return SYSTEM.monotonicMs() + skippedMs.get();
    }

    @Override
    public long nanos() {
        return SYSTEM.nanos() + TimeUnit.MILLISECONDS.toNanos(skippedMs.get());
    }

    @Override
    public Future<?> schedule(ScheduledExecutorService executor, Runnable task, long delay, TimeUnit unit) {
        FutureTask<?> once = new FutureTask<>(task, true);
        timers.add(new Timer(executor, once, unit.toMillis(delay), nanos() + unit.toNanos(delay)));
        var unused = executor.schedule(once, delay, unit);
        return once;
    }

    @Override
    public void sleep(long ms) throws InterruptedException {
        for (long endMs = monotonicMs() + ms; monotonicMs() < endMs; ) {
            Thread.sleep(Math.clamp(endMs - monotonicMs(), 0, NOTICED_WITHIN_MS));
        }
    }

    @Override
    @SuppressWarnings("WaitNotInLoop")
    public void awaitSignal(Condition condition, long nanos) throws InterruptedException {
        condition.awaitNanos(Math.min(nanos, TimeUnit.MILLISECONDS.toNanos(NOTICED_WITHIN_MS)));
    }

    /** How many timers have been set with this delay, including those that have ended. */
    public long timersOf(long delayMs) {
        return timers.stream().filter(timer -> timer.delayMs == delayMs).count();
    }

    /** Waits until a timer with this delay has been set. */
    public void awaitTimer(long delayMs) {
        await("a timer of " + delayMs + " ms").until(() -> timersOf(delayMs) > 0);
    }

    /** Lets time pass at once. Returns when the timers that became due have run. */
    public void skip(long ms) {
        skippedMs.addAndGet(ms);
        for (Timer timer : List.copyOf(timers)) {
            if (!timer.task.isDone() && nanos() - timer.dueNanos >= 0) {
                run(timer);
            }
        }
    }

    private static void run(Timer timer) {
        try {
            CompletableFuture.runAsync(timer.task, timer.executor).join();
        } catch (RejectedExecutionException stopped) {
            timer.task.cancel(false);
        }
    }

    /** Skips this time again and again, until the condition holds. */
    public void skipUntil(long stepMs, Callable<Boolean> condition) {
        await().until(() -> {
            skip(stepMs);
            return condition.call();
        });
    }
}
