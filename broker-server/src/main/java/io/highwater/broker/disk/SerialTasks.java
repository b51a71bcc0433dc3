package io.highwater.broker.disk;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Callable;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** Runs tasks in order on the workers of a log directory, and occupies one of them at most. Any thread. */
public final class SerialTasks {
    private final DiskWorkers disk;
    private final DirectoryDisk directory;

    /** The first one runs, or waits for a worker. Guarded by itself. */
    private final Deque<Waiting<?>> queue = new ArrayDeque<>(1);

    private record Waiting<T>(Callable<T> work, Promise<T> result) {}

    /** No tasks yet. */
    public SerialTasks(DiskWorkers disk, DirectoryDisk directory) {
        this.disk = disk;
        this.directory = directory;
    }

    /** As {@link DiskWorkers#submit}, with the same limit, but after all earlier tasks. */
    public <T> Future<T> submit(Callable<T> work) {
        Waiting<T> task = new Waiting<>(work, Promise.promise());
        boolean isFirst;
        synchronized (queue) {
            if (queue.size() >= DiskWorkers.MAX_WAITING) {
                return Future.failedFuture(new RejectedExecutionException(queue.size() + " tasks of one log wait"));
            }
            isFirst = queue.isEmpty();
            queue.add(task);
        }
        if (isFirst) {
            startFrom(task);
        }
        return task.result.future();
    }

    /** A loop, because workers that are closed refuse each task at once. */
    private void startFrom(@Nullable Waiting<?> first) {
        for (Waiting<?> task = first; task != null; task = takeNext()) {
            Future<?> running = start(task);
            if (!running.isComplete()) {
                running.onComplete(done -> startFrom(takeNext()));
                return;
            }
        }
    }

    private <T> Future<T> start(Waiting<T> task) {
        return disk.submit(DiskWorkers.Lane.LOG, directory, task.work).andThen(task.result);
    }

    private @Nullable Waiting<?> takeNext() {
        synchronized (queue) {
            queue.remove();
            return queue.peek();
        }
    }
}
