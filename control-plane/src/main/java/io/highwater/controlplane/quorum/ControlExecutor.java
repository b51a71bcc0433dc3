package io.highwater.controlplane.quorum;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.highwater.scheduling.Timers;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.raft.ExpirationService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread for everything in the control plane that waits or is repeated: registration, retries, batches of
 * proposals, the timers of the quorum. Tasks must not block.
 */
public final class ControlExecutor implements ExpirationService, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ControlExecutor.class);

    private static final int STOP_TIMEOUT_S = 2;

    private final Timers executor;

    public ControlExecutor(int nodeId) {
        executor = new Timers("highwater-" + nodeId + "-control", Clock.SYSTEM);
    }

    /** Runs the task soon, after all earlier ones. After {@link #close} it is ignored. */
    public void run(Runnable task) {
        after(0, task);
    }

    /** Runs the task after {@code delayMs}. After {@link #close} it is ignored. */
    public void after(long delayMs, Runnable task) {
        executor.after(delayMs, task);
    }

    /** As {@link #after}. The result cancels the task, so that the thread does not wake up for it. */
    Runnable timer(long delayMs, Runnable task) {
        return executor.after(delayMs, task);
    }

    @Override
    public <T> CompletableFuture<T> failAfter(long timeoutMs) {
        CompletableFuture<T> future = new CompletableFuture<>();
        try {
            ScheduledFuture<?> timer = executor.schedule(
                    () -> {
                        future.completeExceptionally(new TimeoutException("not within " + timeoutMs + " ms"));
                    },
                    timeoutMs,
                    TimeUnit.MILLISECONDS);
            CompletableFuture<T> unused = future.whenComplete((done, failed) -> timer.cancel(false));
        } catch (RejectedExecutionException closed) {
            future.completeExceptionally(new TimeoutException("the control plane is closed"));
        }
        return future;
    }

    /** Runs the task after all earlier ones, and waits until it has ended. Blocks. */
    public void runLast(Runnable task) {
        CountDownLatch done = new CountDownLatch(1);
        run(() -> {
            try {
                task.run();
            } finally {
                done.countDown();
            }
        });
        try {
            if (!done.await(STOP_TIMEOUT_S, TimeUnit.SECONDS)) {
                LOG.warn("the control thread is still busy after {} s", STOP_TIMEOUT_S);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops the thread. Scheduled tasks are cancelled. Waits for the running one. */
    @Override
    public void close() {
        executor.shutdownNow();
        if (!ThreadPool.stop(executor, STOP_TIMEOUT_S)) {
            LOG.warn("the control thread has not ended after {} s", STOP_TIMEOUT_S);
        }
    }
}
