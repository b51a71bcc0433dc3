package io.highwater.testkit;

import io.highwater.broker.metrics.watch.ThreadActivity;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Blocks all event loops of a broker until it ends, or for a maximum time. */
final class EventLoopPause {

    private final CountDownLatch ended = new CountDownLatch(1);

    /**
     * Blocks the event loops and returns when all of them are blocked.
     *
     * @param atMost maximum time
     */
    static EventLoopPause begin(List<Executor> loops, Duration atMost) {
        EventLoopPause pause = new EventLoopPause();
        CountDownLatch running = new CountDownLatch(loops.size());
        for (Executor loop : loops) {
            try {
                loop.execute(() -> pause.block(running, atMost));
            } catch (RejectedExecutionException e) {
                running.countDown(); // the event loop has ended
            }
        }
        Await.until(
                () -> running.getCount() == 0,
                Await.TIMEOUT,
                () -> running.getCount() + " event loops are not blocked");
        return pause;
    }

    void end() {
        ended.countDown();
    }

    boolean hasEnded() {
        return ended.getCount() == 0;
    }

    private void block(CountDownLatch running, Duration atMost) {
        running.countDown();
        ThreadActivity.waitsOnPurpose(true);
        try {
            if (!ended.await(atMost.toNanos(), TimeUnit.NANOSECONDS)) {
                end();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ThreadActivity.waitsOnPurpose(false);
        }
    }
}
