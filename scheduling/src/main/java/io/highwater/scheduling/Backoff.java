package io.highwater.scheduling;

import java.util.concurrent.ThreadLocalRandom;

/**
 * Pauses that double after each failure in a row, from {@code firstMs} up to {@code maxMs}.
 *
 * @param jitter the share by which a pause varies at random, so that many callers do not come back at once
 */
public record Backoff(long firstMs, long maxMs, double jitter) {
    /** Without jitter. */
    public Backoff(long firstMs, long maxMs) {
        this(firstMs, maxMs, 0);
    }

    /** Pauses that do not grow. */
    public static Backoff fixed(long pauseMs) {
        return new Backoff(pauseMs, pauseMs);
    }

    /** The next pause. After the first failure, there are no earlier ones. */
    public long pauseMs(int earlierPauses) {
        double plainMs = Math.min((double) maxMs, Math.scalb((double) firstMs, earlierPauses));
        double factor = 1 + jitter * ThreadLocalRandom.current().nextDouble(-1, 1);
        return Math.min(maxMs, (long) (plainMs * factor));
    }
}
