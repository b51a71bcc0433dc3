package io.highwater.broker.time;

import io.highwater.scheduling.Clock;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** A time that stands still, also for timers on other threads, until the test moves it. */
public final class SteppedClock implements Clock {
    private static final int STEP_MS = 50;

    private final AtomicLong nowMs = new AtomicLong();
    private final AtomicLong readings = new AtomicLong();
    private final Queue<Timer> timers = new ConcurrentLinkedQueue<>();

    private record Timer(ScheduledExecutorService executor, FutureTask<?> task, long dueMs) {}

    @Override
    public long wallMs() {
        return nowMs.get();
    }

    @Override
    public long monotonicMs() {
        readings.incrementAndGet();
        return nowMs.get();
    }

    @Override
    public Future<?> schedule(ScheduledExecutorService executor, Runnable task, long delay, TimeUnit unit) {
        FutureTask<?> once = new FutureTask<>(task, true);
        timers.add(new Timer(executor, once, nowMs.get() + unit.toMillis(delay)));
        return once;
    }

    /** How often the monotonic time has been read. It shows that another thread has noticed an event. */
    public long readings() {
        return readings.get();
    }

    /** Lets time pass in small steps, so that timers are punctual. */
    public void pass(long ms) {
        for (long leftMs = ms; leftMs > 0; leftMs -= STEP_MS) {
            jump(Math.min(STEP_MS, leftMs));
        }
    }

    /** Lets time pass at once, as in a pause of the process. Returns when the timers that became due have run. */
    public void jump(long ms) {
        long atMs = nowMs.addAndGet(ms);
        for (Timer timer : List.copyOf(timers)) {
            if (timer.dueMs <= atMs && timers.remove(timer)) {
                CompletableFuture.runAsync(timer.task, timer.executor).join();
            }
        }
    }
}
