package io.highwater.controlplane.controller;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.quota.QuotaCallback;
import io.highwater.controlplane.quota.QuotaKind;
import io.highwater.controlplane.quota.QuotaLimit;
import io.highwater.controlplane.quota.QuotaOwner;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Limits how many partitions a client creates and deletes per second ({@code controller_mutation_rate}). Any thread.
 */
final class MutationQuotas {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MOST_CLIENTS = 10_000;
    private static final Duration MAX_IDLE = Duration.ofHours(1);

    private final Supplier<ClusterImage> image;
    private final @Nullable QuotaCallback callback;
    private final double burstSeconds;

    /** Null until a client with a quota comes. Guarded by this. */
    private @Nullable Cache<QuotaOwner, RateBucket> buckets;

    /** @param burstSeconds for how many seconds a client can save its quota up */
    MutationQuotas(Supplier<ClusterImage> image, @Nullable QuotaCallback callback, double burstSeconds) {
        this.callback = callback;
        this.image = image;
        this.burstSeconds = burstSeconds;
    }

    /**
     * The quota for one request.
     *
     * @param strictSince in this version and later ones, what is above the quota is refused. Older clients do not know
     *     that error: everything is done for them, and then they must wait
     */
    CompletionStage<Use> of(ControllerCall call, int strictSince) {
        boolean strict = call.version() >= strictSince;
        QuotaKind kind = QuotaKind.CONTROLLER_MUTATION;
        if (callback != null) {
            return callback.questionFor(call, Set.of(kind)).ask().thenApply(limits -> use(limits.get(kind), strict));
        }
        String user = call.caller().principal().getName();
        return CompletableFuture.completedFuture(
                use(image.get().clientQuotas().of(kind, user, call.clientId()), strict));
    }

    private Use use(@Nullable QuotaLimit limit, boolean strict) {
        return new Use(limit == null ? null : bucket(limit), strict);
    }

    private synchronized RateBucket bucket(QuotaLimit limit) {
        if (buckets == null) {
            buckets = Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(MOST_CLIENTS)
                    .weigher((QuotaOwner owner, RateBucket bucket) -> owner.weight())
                    .expireAfterAccess(MAX_IDLE)
                    .build();
        }
        long nowNanos = Clock.SYSTEM.nanos();
        RateBucket bucket =
                buckets.get(limit.owner(), added -> new RateBucket(limit.perSecond(), burstSeconds, nowNanos));
        bucket.limit(limit.perSecond(), nowNanos);
        return bucket;
    }

    /** Counts the partitions of one request. */
    static final class Use implements Consumer<Integer> {
        private final @Nullable RateBucket bucket;
        private final boolean strict;

        /** Until when the client must wait, {@link System#nanoTime()}. */
        private volatile long waitUntilNanos = Clock.SYSTEM.nanos();

        private Use(@Nullable RateBucket bucket, boolean strict) {
            this.bucket = bucket;
            this.strict = strict;
        }

        /** Called by the controller before it changes so many partitions. */
        @Override
        public void accept(Integer partitions) {
            if (bucket == null) {
                return;
            }
            long nowNanos = Clock.SYSTEM.nanos();
            long waitNanos = strict ? bucket.takeUnlessInDebt(partitions, nowNanos) : bucket.take(partitions, nowNanos);
            waitUntilNanos = nowNanos + waitNanos;
            if (strict && waitNanos > 0) {
                throw new ThrottlingQuotaExceededException(
                        throttleTimeMs(), Errors.THROTTLING_QUOTA_EXCEEDED.message());
            }
        }

        /** How long the client must wait before its next request; 0 if it has kept to its quota. */
        int throttleTimeMs() {
            long leftNanos = waitUntilNanos - Clock.SYSTEM.nanos();
            return (int) Math.min(Integer.MAX_VALUE, Math.max(0, TimeUnit.NANOSECONDS.toMillis(leftNanos + MS - 1)));
        }
    }
}
