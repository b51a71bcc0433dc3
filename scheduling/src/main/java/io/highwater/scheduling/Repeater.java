package io.highwater.scheduling;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that repeats one task. It sleeps for as long as the task says, or until an event needs the task sooner. */
public final class Repeater {
    /** As a delay: until {@link #runWithin}. */
    public static final long NEVER = Integer.MAX_VALUE;

    private static final Logger LOG = LoggerFactory.getLogger(Repeater.class);

    /** A thread that waits for a hung disk is left behind after this. */
    private static final long STOP_WAIT_MS = 5_000;

    private static final long RETRY_MS = 100;

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition sooner = lock.newCondition();
    private final Thread thread;
    private final Clock clock;
    private volatile boolean isStopped;

    /** Guarded by the lock. */
    private long dueMs;

    /**
     * Does nothing before {@link #start}.
     *
     * @param task returns the time from its start to that of its next run, in milliseconds
     * @param atEnd runs last on that thread
     */
    public Repeater(String name, LongSupplier task, Runnable atEnd, Clock clock) {
        this.clock = clock;
        dueMs = clock.monotonicMs();
        thread = Threads.create(name, () -> {
            while (awaitTurn()) {
                long startMs = clock.monotonicMs();
                runBy(startMs + runOnce(task));
            }
            atEnd.run();
        });
    }

    /** The first run comes at once. */
    public void start() {
        thread.start();
    }

    /** A run begins within this time, or after the one that is under way. Any thread; does not wait for the task. */
    public void runWithin(long delayMs) {
        runBy(clock.monotonicMs() + delayMs);
    }

    /** Waits for the task. It is not interrupted, because that would close a file that it syncs. */
    public void stop() {
        isStopped = true;
        runWithin(0);
        try {
            thread.join(STOP_WAIT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Interrupts the task, and does not wait for it. */
    public void stopNow() {
        isStopped = true;
        thread.interrupt();
    }

    public boolean isStopped() {
        return isStopped;
    }

    private void runBy(long atMs) {
        lock.lock();
        try {
            if (atMs < dueMs) {
                dueMs = atMs;
                sooner.signal();
            }
        } finally {
            lock.unlock();
        }
    }

    /** False if the thread is to end. */
    private boolean awaitTurn() {
        lock.lock();
        try {
            for (long leftMs; !isStopped && (leftMs = dueMs - clock.monotonicMs()) > 0; ) {
                clock.awaitSignal(sooner, TimeUnit.MILLISECONDS.toNanos(leftMs));
            }
            dueMs = Long.MAX_VALUE;
            return !isStopped;
        } catch (InterruptedException e) {
            if (!isStopped) {
                LOG.error("{} was interrupted and ends", Thread.currentThread().getName());
            }
            return false;
        } finally {
            lock.unlock();
        }
    }

    private static long runOnce(LongSupplier task) {
        try {
            return task.getAsLong();
        } catch (RuntimeException | Error e) {
            FatalErrors.check(e);
            LOG.error("{} failed and goes on", Thread.currentThread().getName(), e);
            return RETRY_MS;
        }
    }
}
