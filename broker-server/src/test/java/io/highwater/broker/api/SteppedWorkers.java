package io.highwater.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.time.ManualClock;
import io.vertx.core.Future;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Workers whose tasks run on the test's thread, and only if the test says so. */
public final class SteppedWorkers implements Executor {
    private static final long LONGEST_WAIT_MS = 60_000;

    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ManualClock clock;
    private volatile boolean isStopped;

    public SteppedWorkers(ManualClock clock) {
        this.clock = clock;
    }

    @Override
    public void execute(Runnable task) {
        if (isStopped) {
            throw new RejectedExecutionException("the workers have stopped");
        }
        tasks.add(task);
    }

    public void stop() {
        isStopped = true;
    }

    /** Runs tasks until there are none, and returns their number. */
    public int run() {
        int count = 0;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            count++;
        }
        return count;
    }

    public void advance(long ms) {
        clock.advance(ms);
        run();
    }

    /** Moves the time until the future succeeds, and returns by how much. */
    public long msUntil(Future<?> done) {
        run();
        long ms = 0;
        for (; !done.isComplete() && ms < LONGEST_WAIT_MS; ms++) {
            advance(1);
        }
        assertThat(done.succeeded()).as("%s", done).isTrue();
        return ms;
    }

    /** Runs tasks until the future completes, for which a disk may be needed. The time stands still. */
    public <T> Future<T> finish(Future<T> done) {
        run();
        if (!done.isComplete()) {
            await().pollInSameThread().until(() -> run() == 0 && done.isComplete());
        }
        return done;
    }
}
