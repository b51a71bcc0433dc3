package io.highwater.broker.boot;

import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whether a broker must stop, and why. The first reason counts. Any thread. */
public final class StopRequest {
    private static final Logger LOG = LoggerFactory.getLogger(StopRequest.class);

    private final CountDownLatch asked = new CountDownLatch(1);

    /** Why the broker cannot continue; null if it can, or if a signal came first. */
    private volatile @Nullable String fault;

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

    /** 1 after a fatal error, otherwise 0. */
    public synchronized int exitCode() {
        return fault == null ? 0 : 1;
    }

    /** Blocks until a stop is requested. */
    public void await() throws InterruptedException {
        asked.await();
    }
}
