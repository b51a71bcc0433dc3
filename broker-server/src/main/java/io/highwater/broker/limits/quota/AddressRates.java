package io.highwater.broker.limits.quota;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.controlplane.quota.ClientQuotas;
import io.highwater.scheduling.RateBucket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Limits how many connections an address opens per second ({@code connection_creation_rate}). Any thread. */
public final class AddressRates {
    private static final long MAX_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int MOST_ADDRESSES = 10_000;
    private static final Duration MAX_IDLE = Duration.ofMinutes(10);

    private volatile double burstSeconds = 1;

    /** Null while no address has a quota. */
    private volatile @Nullable Active active;

    private record Active(ClientQuotas quotas, Cache<InetAddress, RateBucket> buckets) {}

    /** Changes how many seconds of its rate an address can use at once. */
    public void burst(double seconds) {
        burstSeconds = seconds;
    }

    /** Uses these quotas from now on. */
    public synchronized void follow(ClientQuotas quotas) {
        Active before = active;
        if (!quotas.limitAddresses()) {
            active = null;
        } else {
            active = new Active(
                    quotas,
                    before != null
                            ? before.buckets
                            : Caffeine.newBuilder()
                                    .executor(Runnable::run)
                                    .maximumSize(MOST_ADDRESSES)
                                    .expireAfterAccess(MAX_IDLE)
                                    .build());
        }
    }

    /**
     * Counts a new connection.
     *
     * @return 0 if it may be used; otherwise for how long it should wait, in nanoseconds, before it is counted again
     */
    public long connected(InetAddress address, long nowNanos) {
        Active now = active;
        Double perSecond = now == null ? null : now.quotas.connectionsPerSecond(address);
        if (now == null || perSecond == null) {
            return 0;
        }
        RateBucket bucket = now.buckets
                .asMap()
                .compute(
                        address,
                        (same, known) -> known != null && known.perSecond() == perSecond
                                ? known
                                : RateBucket.ofEvents(perSecond, burstSeconds, nowNanos));
        return Math.min(MAX_WAIT_NANOS, bucket.takeUnlessInDebt(1, nowNanos));
    }
}
