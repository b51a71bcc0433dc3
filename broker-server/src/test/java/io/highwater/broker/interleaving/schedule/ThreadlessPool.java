package io.highwater.broker.interleaving.schedule;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Delayed;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionHandler;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Stands in for each thread pool of the product, and leaves its work to {@link Tasks}. */
public class ThreadlessPool extends ScheduledThreadPoolExecutor {
    private final Tasks.Lane lane;

    public ThreadlessPool(int threads, ThreadFactory factory) {
        super(1);
        lane = new Tasks.Lane(threads == 1);
    }

    public ThreadlessPool(
            int core, int max, long idle, TimeUnit unit, BlockingQueue<Runnable> queue, ThreadFactory factory) {
        this(max, factory);
    }

    public ThreadlessPool(
            int core,
            int max,
            long idle,
            TimeUnit unit,
            BlockingQueue<Runnable> queue,
            ThreadFactory factory,
            RejectedExecutionHandler onRejected) {
        super(1, onRejected);
        lane = new Tasks.Lane(max == 1);
    }

    @Override
    public void execute(Runnable task) {
        Accesses.object(this, "", false, "ThreadlessPool.execute");
        if (isShutdown()) {
            getRejectedExecutionHandler().rejectedExecution(task, this);
        } else {
            Tasks.add(lane, task, false);
        }
    }

    @Override
    public ScheduledFuture<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return schedule(Executors.callable(task), delay, unit);
    }

    @Override
    public <T> ScheduledFuture<T> schedule(Callable<T> task, long delay, TimeUnit unit) {
        Scheduled<T> scheduled = new Scheduled<>(task);
        if (delay <= 0 || isShutdown()) {
            execute(scheduled);
        } else {
            Tasks.later(unit.toMillis(delay), () -> {
                if (!isShutdown()) {
                    Tasks.add(lane, scheduled, false);
                }
            });
        }
        return scheduled;
    }

    @Override
    public void shutdown() {
        Accesses.object(this, "", true, "ThreadlessPool.shutdown");
        super.shutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        Tasks.await(lane::isIdle, "ThreadlessPool.awaitTermination");
        return true;
    }

    private static final class Scheduled<T> extends FutureTask<T> implements ScheduledFuture<T> {
        Scheduled(Callable<T> task) {
            super(task);
        }

        @Override
        public long getDelay(TimeUnit unit) {
            return 0;
        }

        @Override
        public int compareTo(Delayed other) {
            return Long.compare(0, other.getDelay(TimeUnit.NANOSECONDS));
        }
    }
}
