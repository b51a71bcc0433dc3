package io.highwater.broker.disk;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.FatalErrors;
import io.highwater.scheduling.PendingTasks;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Timers;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Threads for work that may block. Each log directory has threads of its own for each {@link Lane}, and for syncs, so
 * that a disk that hangs holds up no other. If more than {@link #MAX_WAITING} tasks wait for the same threads, new ones
 * fail. Any thread may submit. Not final, so that a simulation can do the work in its own thread.
 */
public class DiskWorkers implements AutoCloseable {
    /** With so many waiting tasks, the disk no longer responds. */
    static final int MAX_WAITING = 100_000;

    /** Far fewer tasks than may wait. */
    static final long MAX_FILES_TO_DELETE = 40_000;

    /** Its name, and the task that deletes it. */
    private static final int DELETED_FILE_BYTES = 1 << 10;

    private static final Logger LOG = LoggerFactory.getLogger(DiskWorkers.class);
    private static final long CLOSE_WAIT_SECONDS = 30;

    /** A disk that hangs holds the threads of several lanes, and their waits must not add up. */
    private static final long AFTER_HUNG_WORK_SECONDS = 5;

    private final Timers executor;

    /** Made at their first use. Changed under the lock of this map, like {@link #closedLanes}. */
    private final Map<LaneOfDirectory, ThreadPool> lanes = new ConcurrentHashMap<>();

    private final Set<Lane> closedLanes = EnumSet.noneOf(Lane.class);

    /** Has no queue. The {@link SyncQueue} of each log directory limits its threads. */
    private final ThreadPool syncers = new ThreadPool("highwater-sync", ThreadPool.LIMITED_BY_CALLER, 0);

    private final PendingTasks pending = new PendingTasks();
    private final AtomicLong filesToDelete = new AtomicLong();
    private final long maxFilesToDelete;
    private volatile long closeWaitSeconds = CLOSE_WAIT_SECONDS;

    /** The kinds of work on one log directory that do not wait for each other. */
    public enum Lane {
        /** Reads for requests. */
        READ("highwater-read"),
        /** Those of fetches near the end of their logs, which must not wait behind a catch-up. */
        TAIL("highwater-tail"),
        /** Appends that need new files, or pages from the disk. */
        APPEND("highwater-append"),
        /** Loads of the pages that appends will change. One request can ask for hundreds. */
        PRELOAD("highwater-preload"),
        /** The tasks of logs, such as flushes, truncations and retention. */
        LOG("highwater-log");

        private final String threadName;

        Lane(String threadName) {
            this.threadName = threadName;
        }
    }

    private record LaneOfDirectory(Lane lane, DirectoryDisk disk) {}

    /**
     * Starts {@code threads} workers, and up to as many for each lane of each log directory when they are needed.
     *
     * @param deletionBytes the heap for files that wait in {@link #deleteAfter}
     */
    public DiskWorkers(int threads, long deletionBytes, Clock clock) {
        maxFilesToDelete = Math.min(MAX_FILES_TO_DELETE, deletionBytes / DELETED_FILE_BYTES);
        executor = new Timers("highwater-disk", threads, clock);
    }

    /** Changes the number of workers. Surplus ones end when they are idle. */
    public void resize(int threads) {
        // A smaller size interrupts only idle threads, so no file is closed by it.
        synchronized (lanes) {
            executor.setCorePoolSize(threads);
            lanes.values().forEach(lane -> lane.resize(threads));
        }
    }

    /** Work that may wait for a disk. */
    @FunctionalInterface
    public interface Task {
        /** Does the work. An exception fails the future; for scheduled work it is logged. */
        void run() throws Exception;
    }

    /**
     * Does the work as soon as a thread is free. The future completes on that thread. It fails if the work throws an
     * exception or the queue is full.
     */
    public <T> Future<T> submit(Callable<T> work) {
        return submitTo(executor, work);
    }

    /** As {@link #submit(Callable)}, for work that may wait for the disk of one log directory. */
    public <T> Future<T> submit(Lane lane, DirectoryDisk disk, Callable<T> work) {
        LaneOfDirectory key = new LaneOfDirectory(lane, disk);
        ThreadPool threads = lanes.get(key);
        if (threads == null) {
            synchronized (lanes) {
                if (closedLanes.contains(lane)) {
                    return Future.failedFuture(new RejectedExecutionException("the disk workers are closed"));
                }
                threads = lanes.computeIfAbsent(
                        key, absent -> new ThreadPool(lane.threadName, executor.getCorePoolSize(), MAX_WAITING));
            }
        }
        return submitTo(threads, work);
    }

    /** The workers for one read of a fetch. {@code isFarBehind} chooses the lane once, when they are first needed. */
    public final ReadSequence.Workers readers(BooleanSupplier isFarBehind) {
        return new ReadSequence.Workers() {
            private @Nullable Lane lane;

            @Override
            public Future<?> run(DirectoryDisk disk, Runnable work) {
                if (lane == null) {
                    lane = isFarBehind.getAsBoolean() ? Lane.READ : Lane.TAIL;
                }
                return submit(lane, disk, Executors.callable(work));
            }
        };
    }

    /** Runs a read on the readers of a log directory. */
    public final Future<?> read(DirectoryDisk disk, Runnable work) {
        return submit(Lane.READ, disk, Executors.callable(work));
    }

    /** As {@link #run}, but at once. Only for a {@link SyncQueue}. */
    protected Future<?> sync(Runnable work) {
        return submitTo(syncers, Executors.callable(work));
    }

    <T> Future<T> submitTo(ThreadPoolExecutor executor, Callable<T> work) {
        Promise<T> promise = Promise.promise();
        if (executor.getQueue().size() >= MAX_WAITING) {
            return Future.failedFuture(new RejectedExecutionException("more than " + MAX_WAITING + " disk tasks wait"));
        }
        Runnable task = () -> {
            complete(promise, work);
            pending.onEnded();
        };
        pending.onAdded();
        try {
            executor.execute(task);
        } catch (RejectedExecutionException e) {
            pending.onEnded();
            return Future.failedFuture(e);
        } catch (OutOfMemoryError noThread) { // the JVM does not stop at the system's limit of threads
            executor.remove(task);
            pending.onEnded();
            return Future.failedFuture(new RejectedExecutionException(noThread.getMessage(), noThread));
        }
        return promise.future();
    }

    static <T> void complete(Promise<T> promise, Callable<T> work) {
        try {
            promise.complete(work.call());
        } catch (Throwable e) {
            FatalErrors.check(e);
            promise.tryFail(e);
        }
    }

    /** As {@link #submit}, for work without a result. */
    public Future<Void> run(Task work) {
        return submit(() -> {
            work.run();
            return null;
        });
    }

    /**
     * Does the work once, after {@code delayMs}, unless this object is closed before. Exceptions are logged.
     *
     * @return cancels the work if it has not started
     */
    public Runnable after(long delayMs, String name, Task work) {
        return executor.after(delayMs, () -> runLogging(name, work));
    }

    /**
     * As {@link #after}, for the deletion of so many files, but without the delay if too many wait: their names are on
     * the heap. Readers do not need the delay, because their leases keep the files open.
     */
    public void deleteAfter(long delayMs, int files, String name, Task work) {
        boolean hasRoom = filesToDelete.addAndGet(files) <= maxFilesToDelete;
        after(hasRoom ? delayMs : 0, name, () -> {
            filesToDelete.addAndGet(-files);
            work.run();
        });
    }

    /**
     * Repeats the work, {@code intervalMs} after the end of the last time. Exceptions are logged and do not stop the
     * repetition.
     *
     * @param firstMs delay before the first time
     * @return stops the repetition
     */
    public Runnable every(long firstMs, long intervalMs, String name, Task work) {
        return executor.every(firstMs, intervalMs, () -> runLogging(name, work));
    }

    /** Counts the submitted work and the syncs, but no work that is scheduled for later. */
    public PendingTasks pending() {
        return pending;
    }

    /** The number of waiting tasks, including scheduled ones. */
    public int waiting() {
        return executor.getQueue().size()
                + lanes.values().stream()
                        .mapToInt(lane -> lane.getQueue().size())
                        .sum();
    }

    /** Accepts no more work, finishes submitted work and cancels scheduled work. Blocks. */
    @Override
    public void close() {
        stop(Lane.READ);
        stop(Lane.TAIL);
        stop(Lane.APPEND);
        stop(Lane.PRELOAD);
        stop(syncers);
        stop(executor);
        stop(Lane.LOG);
    }

    private void stop(Lane lane) {
        synchronized (lanes) {
            closedLanes.add(lane);
        }
        lanes.forEach((key, threads) -> {
            if (key.lane == lane) {
                stop(threads);
            }
        });
    }

    private void stop(ThreadPoolExecutor executor) {
        if (!ThreadPool.stop(executor, closeWaitSeconds)) {
            LOG.warn("Disk work has not finished within {} s and is interrupted", closeWaitSeconds);
            closeWaitSeconds = AFTER_HUNG_WORK_SECONDS;
            executor.shutdownNow();
        }
    }

    static void runLogging(String name, Task work) {
        try {
            work.run();
        } catch (Throwable e) {
            FatalErrors.check(e);
            LOG.error("{} failed", name, e);
        }
    }
}
