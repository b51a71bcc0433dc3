package io.highwater.itests.soak;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A thread that repeats a step of a client, with a pause in between, until it is stopped or the step throws. */
final class PacedLoop {
    private static final Duration PAUSE = Duration.ofMillis(40);

    private final Thread thread;
    private volatile boolean stopped;
    private volatile @Nullable RuntimeException failure;

    PacedLoop(String name, Runnable step) {
        thread = new Thread(() -> repeat(step), name);
        thread.setDaemon(true);
    }

    void start() {
        thread.start();
    }

    void assertNotFailed() {
        if (failure != null) {
            throw new AssertionError(thread.getName() + " has failed: " + failure, failure);
        }
    }

    /** Interrupts the step, and waits for its end. */
    void stop() {
        stopped = true;
        thread.interrupt();
        Conditions.await(thread.getName() + " stops").until(() -> !thread.isAlive());
    }

    private void repeat(Runnable step) {
        try {
            while (!stopped) {
                step.run();
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        } catch (RuntimeException e) {
            if (!stopped) {
                failure = e;
            }
        }
    }
}
