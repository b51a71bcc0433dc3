package io.highwater.itests.soak;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A thread that repeats a step of a client, with a pause in between, until it is stopped or the step throws. */
final class PacedLoop {
    static final Duration SHORT_PAUSE = Duration.ofMillis(40);

    /** Leaves a small machine enough time to start nodes and to check them. */
    static final Duration LONG_PAUSE = Duration.ofMillis(200);

    private final Thread thread;
    private final Supplier<Duration> pause;
    private volatile boolean stopped;
    private volatile @Nullable RuntimeException failure;

    PacedLoop(String name, Supplier<Duration> pause, Runnable step) {
        this.pause = pause;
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
                LockSupport.parkNanos(pause.get().toNanos());
            }
        } catch (RuntimeException e) {
            if (!stopped) {
                failure = e;
            }
        }
    }
}
