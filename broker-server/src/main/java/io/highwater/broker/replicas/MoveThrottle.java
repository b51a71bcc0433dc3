package io.highwater.broker.replicas;

import io.highwater.broker.config.LiveConfig;
import io.highwater.scheduling.RateBucket;
import io.highwater.scheduling.Stopwatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Shares {@code replica.alter.log.dirs.io.max.bytes.per.second} among the moves between log directories. Any thread. */
final class MoveThrottle {
    /** After this time a waiting move notices a new limit, or its end. */
    private static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** After so many bytes a running move notices them. */
    private static final long MAX_STEP_BYTES = 16 << 20;

    private final LiveConfig config;

    /** Real time, in which the copier waits too. */
    private final Stopwatch age = new Stopwatch();

    private @Nullable RateBucket bucket;

    MoveThrottle(LiveConfig config) {
        this.config = config;
    }

    /** Waits until some of the bytes may be copied, and returns how many; 0 as soon as {@code stop} is true. */
    long await(long wantedBytes, BooleanSupplier stop) {
        while (!stop.getAsBoolean()) {
            long rate = bytesPerSecond();
            long bytes = Math.min(Math.min(wantedBytes, MAX_STEP_BYTES), Math.max(1, rate / 10));
            long waitNanos = rate == 0 ? MAX_WAIT_NANOS : take(bytes, (double) rate);
            if (waitNanos == 0) {
                return bytes;
            }
            LockSupport.parkNanos(Math.min(waitNanos, MAX_WAIT_NANOS));
        }
        return 0;
    }

    long bytesPerSecond() {
        return config.current().getLong("replica.alter.log.dirs.io.max.bytes.per.second");
    }

    private synchronized long take(long bytes, double rate) {
        long nowNanos = age.elapsedNanos();
        if (bucket == null || bucket.perSecond() != rate) {
            int savedSeconds = config.current().getInt("alter.log.dirs.replication.quota.window.size.seconds");
            bucket = RateBucket.empty(rate, savedSeconds, nowNanos);
        }
        return bucket.takeUnlessInDebt((double) bytes, nowNanos);
    }
}
