package io.highwater.broker.partition;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.SerialTasks;
import io.highwater.broker.disk.SyncQueue;
import io.highwater.broker.disk.WriteBack;
import io.highwater.scheduling.Deadlines;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.log.SharedLog;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The disk work of one log, one task at a time, until the log is closed: after {@link #end} no task touches its files
 * any more, so that its directory can be renamed. Only a compaction, which may take hours, runs beside the others. Any
 * thread.
 */
public final class DirectoryTasks implements BackgroundTasks {
    private final DiskWorkers disk;
    private final SerialTasks queue;
    private final ReplicaDirectory directory;
    private final WriteBack.Log newBytes;

    /** Held by the task that runs. */
    private final ReentrantLock running = new ReentrantLock();

    /** Held by the compaction that runs. */
    private final Semaphore compacting = new Semaphore(1);

    private volatile boolean ended;

    /** Null while it is being opened. */
    private volatile @Nullable SharedLog log;

    /** For a log that is about to be opened. */
    public DirectoryTasks(DiskWorkers disk, ReplicaDirectory directory) {
        this.disk = disk;
        this.queue = new SerialTasks(disk, directory.disk());
        this.directory = directory;
        SyncQueue.Log writeBacks = directory.disk().syncs().add(disk, this::writeBack);
        this.newBytes = directory.disk().writeBack().add(writeBacks::request);
    }

    void onOpened(SharedLog opened) {
        log = opened;
    }

    ReplicaDirectory directory() {
        return directory;
    }

    /** So many bytes are about to be appended. Hot. */
    void beforeAppend(int sizeBytes) {
        directory.disk().faults().beforeWrite();
        newBytes.onAppend(sizeBytes);
    }

    /** The same result, but later if the disk is slower than its writers. Hot. */
    <T> Future<T> paced(Future<T> result, int sizeBytes, Deadlines deadlines, long maxWaitMs) {
        long waitMs = Math.min(maxWaitMs, directory.disk().writeBack().waitMs(sizeBytes));
        return waitMs <= 0 ? result : after(waitMs, deadlines).compose(over -> result);
    }

    static Future<Void> after(long waitMs, Deadlines deadlines) {
        Promise<Void> waited = Promise.promise();
        deadlines.after(waitMs, waited::complete);
        return waited.future();
    }

    /** Beside the other tasks, because it changes no file. Returns whether the disk had anything to write. */
    private boolean writeBack() {
        SharedLog open = log;
        if (open != null && !ended) {
            try {
                directory.disk().faults().beforeSync();
                return open.writeBack();
            } catch (IOException | RuntimeException e) {
                directory.failed(open, e);
            }
        }
        return false;
    }

    @Override
    public void soon(String what, Task task) {
        var unused = queue.submit(Executors.callable(() -> run(task)));
    }

    @Override
    public void later(String what, long delayMs, Task task) {
        disk.after(delayMs, what, () -> soon(what, task));
    }

    @Override
    public void deleteLater(String what, long delayMs, int files, Task task) {
        disk.deleteAfter(directory.isShortOfRoom() ? 0 : delayMs, files, what, () -> soon(what, task));
    }

    @Override
    public void checkpointShorterLog() throws IOException {
        directory.checkpointShorterLogs();
    }

    @Override
    public void checkpointLogStart() {
        soon("write down the log start", () -> {
            try {
                directory.checkpointLogStarts();
            } catch (IOException e) {
                directory.failed(e); // the regular checkpoint tries again
            }
        });
    }

    /**
     * Does work that changes the log's files on a disk worker, in turn with its other tasks.
     *
     * @param ifEnded the result if the log has been closed before
     */
    <T> Future<T> submit(Callable<T> work, T ifEnded) {
        return queue.submit(() -> {
            running.lock();
            try {
                return ended ? ifEnded : work.call();
            } finally {
                running.unlock();
            }
        });
    }

    /**
     * From now on the calling thread compacts the log, beside the other tasks, until {@link #endCompaction}. It has to
     * see soon that the log {@link #isEnded}, because {@link #end} waits for it.
     */
    void beginCompaction() {
        compacting.acquireUninterruptibly();
    }

    void endCompaction() {
        compacting.release();
    }

    boolean isEnded() {
        return ended;
    }

    /** Waits for the task and the compaction that run; those that wait do nothing any more. */
    void end() {
        running.lock();
        try {
            ended = true;
        } finally {
            running.unlock();
        }
        beginCompaction();
        endCompaction();
    }

    private void run(Task task) {
        running.lock();
        try {
            if (!ended) {
                task.run();
            }
        } catch (IOException | RuntimeException e) {
            SharedLog open = log;
            if (open == null) {
                directory.failed(e);
            } else {
                directory.failed(open, e);
            }
        } finally {
            running.unlock();
        }
    }
}
