package io.highwater.broker.boot;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Threads;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a broker must stop, and why. The first reason counts. Any thread. */
public final class StopRequest {
    private static final Logger LOG = LoggerFactory.getLogger(StopRequest.class);

    /** Max time between a breakdown and the stop, for writing its cause. */
    private static final long LOG_WAIT_MS = 2_000;

    private final CountDownLatch asked = new CountDownLatch(1);

    /** Why the broker cannot continue; null if it can, or if a signal came first. */
    private volatile @Nullable String fault;

    private final AtomicBoolean broken = new AtomicBoolean();
    private final CompletableFuture<Void> breakdown = new CompletableFuture<>();

    /** A signal requested the stop. */
    public synchronized void bySignal() {
        if (asked.getCount() > 0) {
            LOG.info("asked to stop; a second signal forces it");
            asked.countDown();
        }
    }

    /** The broker cannot continue. */
    public synchronized void byFault(String sentence, @Nullable Throwable cause) {
        LOG.error("fatal: {}", sentence, cause);
        if (asked.getCount() > 0) {
            fault = cause == null ? sentence : sentence + ": " + cause;
            asked.countDown();
        }
    }

    /**
     * The broker cannot trust its own state, so it must end like a crash. This also overrides an orderly stop that has
     * begun.
     */
    void byBreakdown(String sentence, @Nullable Throwable cause) {
        if (!broken.compareAndSet(false, true)) {
            return;
        }
        fault = cause == null ? sentence : sentence + ": " + cause;
        // This thread may hold locks, so another one logs and stops. The timeout is for a log that blocks.
        var unused = Clock.SYSTEM.completeOnTimeout(breakdown, null, LOG_WAIT_MS);
        asked.countDown();
        Thread thread = Threads.create("highwater-breakdown", () -> {
            LOG.error("fatal: {}; the node stops at once, and recovers its logs at the next start", sentence, cause);
            breakdown.complete(null);
        });
        thread.start();
    }

    /** The stop has given up a wait for the logs, or for all its steps. It has then failed, also after a signal. */
    synchronized void onTimeout(String sentence) {
        if (fault == null) {
            fault = sentence;
        }
    }

    /** Whether the broker has broken down. */
    public boolean isBroken() {
        return broken.get();
    }

    /** Completes when the broker has broken down and the cause is in the log. */
    public CompletionStage<Void> breakdown() {
        return breakdown.minimalCompletionStage();
    }

    /** Why the broker cannot continue; null if it can. */
    public @Nullable String fault() {
        return fault;
    }

    /** Whether a stop was requested. */
    public boolean isAsked() {
        return asked.getCount() == 0;
    }

    /**
     * Ends a start if a stop was requested.
     *
     * @throws StartRefusedException if so
     */
    void checkWhileStarting() {
        if (isAsked()) {
            throw new StartRefusedException(Objects.requireNonNullElse(fault, "asked to stop while starting"));
        }
    }

    /** 1 after a fatal error or a stop that has timed out, otherwise 0. */
    public int exitCode() {
        return fault == null ? 0 : 1;
    }

    /** Blocks until a stop is requested. */
    public void await() throws InterruptedException {
        asked.await();
    }
}
