package io.highwater.testkit;

import io.highwater.scheduling.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Waits until a condition holds. */
final class Await {
    /** Far more than a healthy cluster needs. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

    private Await() {}

    /**
     * Returns when the condition holds.
     *
     * @param failure describes what was waited for, if it does not hold within {@code atMost}
     * @throws AssertionError if it does not
     */
    static void until(BooleanSupplier condition, Duration atMost, Supplier<String> failure) {
        long deadlineNanos = Clock.SYSTEM.nanos() + atMost.toNanos();
        while (!condition.getAsBoolean()) {
            if (Clock.SYSTEM.nanos() - deadlineNanos > 0) {
                throw new AssertionError("not within " + atMost.toMillis() + " ms: " + failure.get());
            }
            if (Thread.interrupted()) {
                Thread.currentThread().interrupt();
                throw new AssertionError("interrupted: " + failure.get());
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }
}
