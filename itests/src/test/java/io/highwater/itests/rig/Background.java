package io.highwater.itests.rig;

import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** Runs work on another thread during a test. */
public final class Background<T> {
    private final FutureTask<T> task;

    /** Starts it. */
    public Background(Callable<T> work) {
        task = new FutureTask<>(work);
        Thread thread = new Thread(task, "test-background");
        thread.setDaemon(true);
        thread.start();
    }

    public boolean isDone() {
        return task.isDone();
    }

    /** Waits for the result. */
    public T result() throws ExecutionException, InterruptedException {
        return task.get();
    }
}
