package io.highwater.scheduling;

import java.util.concurrent.TimeUnit;

/**
 * A token bucket: it fills at a steady rate up to a limit, and a client that takes more than is left must wait until it
 * has refilled. So one large request is possible, and the average is kept. Has no clock: times are those of {@link
 * System#nanoTime()}. Any thread.
 */
public final class RateBucket {
    private static final double NANOS_PER_SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final double NANOS_PER_MS = TimeUnit.MILLISECONDS.toNanos(1);

    /** Longer waits than a day are told as one. */
    private static final double MAX_WAIT_NANOS = TimeUnit.DAYS.toNanos(1);

    /** How many seconds it takes to fill an empty bucket. */
    private final double burstSeconds;

    private double perSecond;

    /** What can be taken without waiting; negative if there is a debt. */
    private double left;

    private long filledNanos;

    /** A full bucket. */
    public RateBucket(double perSecond, double burstSeconds, long nowNanos) {
        this.perSecond = perSecond;
        this.burstSeconds = burstSeconds;
        this.left = perSecond * burstSeconds;
        this.filledNanos = nowNanos;
    }

    /**
     * A full bucket for single events. As many as the rate gives in {@code burstSeconds} are possible at once, at least
     * one.
     */
    public static RateBucket ofEvents(double perSecond, double burstSeconds, long nowNanos) {
        // The last one makes the debt.
        return new RateBucket(perSecond, Math.max(0, burstSeconds - 1 / perSecond), nowNanos);
    }

    /** A bucket that has saved nothing up yet. */
    public static RateBucket empty(double perSecond, double burstSeconds, long nowNanos) {
        RateBucket bucket = new RateBucket(perSecond, burstSeconds, nowNanos);
        bucket.take(perSecond * burstSeconds, nowNanos);
        return bucket;
    }

    /** The rate. */
    public synchronized double perSecond() {
        return perSecond;
    }

    /** Changes the rate. What was taken before stays taken. */
    public synchronized void limit(double newPerSecond, long nowNanos) {
        if (newPerSecond != perSecond) {
            fill(nowNanos);
            perSecond = newPerSecond;
            left = Math.min(left, perSecond * burstSeconds);
        }
    }

    /**
     * Takes this amount, even if there is less.
     *
     * @return how long to wait before more is taken, in nanoseconds; 0 if there is no debt
     */
    public synchronized long take(double amount, long nowNanos) {
        fill(nowNanos);
        left -= amount;
        return debtNanos();
    }

    /** Takes this amount, unless there is a debt already. Returns 0 if it was taken, otherwise how long to wait. */
    public synchronized long takeUnlessInDebt(double amount, long nowNanos) {
        fill(nowNanos);
        long debtNanos = debtNanos();
        if (debtNanos == 0) {
            left -= amount;
        }
        return debtNanos;
    }

    /** Follows a rate that may have changed, and takes this amount unless there is a debt already. */
    public synchronized boolean tryTake(double amount, double newPerSecond, long nowNanos) {
        limit(newPerSecond, nowNanos);
        return takeUnlessInDebt(amount, nowNanos) == 0;
    }

    /** Follows a rate that may have changed, and returns how long the debt lasts at that rate; 0 if there is none. */
    public synchronized long waitMs(double newPerSecond, long nowNanos) {
        limit(newPerSecond, nowNanos);
        return (long) Math.ceil(take(0, nowNanos) / NANOS_PER_MS);
    }

    private void fill(long nowNanos) {
        long passedNanos = nowNanos - filledNanos;
        if (passedNanos > 0) {
            left = Math.min(perSecond * burstSeconds, left + perSecond * passedNanos / NANOS_PER_SECOND);
            filledNanos = nowNanos;
        }
    }

    private long debtNanos() {
        return left >= 0 ? 0 : (long) Math.min(MAX_WAIT_NANOS, Math.ceil(-left / perSecond * NANOS_PER_SECOND));
    }
}
