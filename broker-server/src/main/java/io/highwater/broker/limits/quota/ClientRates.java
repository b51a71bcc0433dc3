package io.highwater.broker.limits.quota;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.broker.metrics.QuotaMetrics;
import io.highwater.controlplane.quota.ClientQuotas;
import io.highwater.controlplane.quota.QuotaCallback;
import io.highwater.controlplane.quota.QuotaKind;
import io.highwater.controlplane.quota.QuotaLimit;
import io.highwater.controlplane.quota.QuotaOwner;
import io.highwater.scheduling.RateBucket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * How much the clients with a quota use, on all their connections to this broker together. Any thread.
 *
 * <p>A client can save up its quota for as long as Kafka measures, so the same bursts pass. After a burst it goes on at
 * a steady rate; with Kafka it stands still and then has the next burst.
 */
public final class ClientRates {
    /** Clients choose their ids, so there must be a limit. At the limit, those that come seldom are forgotten. */
    private static final int MOST_CLIENTS = 10_000;

    private static final Duration MAX_IDLE = Duration.ofMinutes(10);

    private final QuotaWindows windows;

    /** Null while no client has a quota. */
    private volatile @Nullable Active active;

    private volatile ClientQuotas quotas = ClientQuotas.NONE;
    private volatile @Nullable QuotaCallback callback;
    /** Made with the first quota. Guarded by this. */
    private @Nullable Cache<Key, Use> uses;

    /** No client has a quota yet. */
    public ClientRates(QuotaWindows windows) {
        this.windows = windows;
    }

    /** Stands for one version of the quotas. Idle connections keep theirs, so it must not refer to all of them. */
    record Active(QuotaWindows windows, Cache<Key, Use> uses) {

        @Nullable
        Share share(QuotaKind kind, @Nullable QuotaLimit limit) {
            return limit == null
                    ? null
                    : new Share(new Key(kind, limit.owner()), limit.perSecond(), windows.burstSeconds(), uses);
        }
    }

    private record Key(QuotaKind kind, QuotaOwner owner) {}

    /** One quota of one client, which may share it with others. */
    record Share(Key key, double perSecond, double burstSeconds, Cache<Key, Use> uses) {
        /** Of an amount that was taken from another share, the part that would have cost more time here. */
        double unpaidPartOf(@Nullable Share old) {
            if (old == null || !old.key.equals(key)) {
                return 1;
            }
            return perSecond < old.perSecond ? 1 - perSecond / old.perSecond : 0;
        }

        /** Uses the quota. Returns how long the client must wait, in nanoseconds. */
        long take(double amount, long nowNanos) {
            Use use = uses.get(key, added -> new Use(new RateBucket(perSecond, burstSeconds, nowNanos)));
            use.bucket.limit(perSecond, nowNanos);
            use.amount.add(amount);
            long waitNanos = use.bucket.take(amount, nowNanos);
            if (waitNanos > 0) {
                use.waits.increment();
                use.waitNanos.add(waitNanos);
            }
            return waitNanos;
        }
    }

    /** What the clients that share a quota have used. */
    private static final class Use {
        private final RateBucket bucket;
        private final DoubleAdder amount = new DoubleAdder();
        private final LongAdder waits = new LongAdder();
        private final LongAdder waitNanos = new LongAdder();

        Use(RateBucket bucket) {
            this.bucket = bucket;
        }

        QuotaMetrics.Quota sample(Key key) {
            return new QuotaMetrics.Quota(
                    key.kind, key.owner, bucket.perSecond(), amount.sum(), waits.sum(), waitNanos.sum());
        }
    }

    /** Lets a plugin decide about all quotas. Called before the first connection. */
    public void decideBy(QuotaCallback plugin) {
        callback = plugin;
        follow(ClientQuotas.NONE);
    }

    /** For a new connection; null without a plugin. */
    @Nullable
    CallbackLimits newCallbackLimits() {
        QuotaCallback plugin = callback;
        return plugin == null ? null : new CallbackLimits(plugin);
    }

    /** Uses these quotas from now on. */
    public synchronized void follow(ClientQuotas next) {
        quotas = next;
        if (callback == null && !next.limitClients()) {
            active = null;
            if (uses != null) {
                uses.invalidateAll();
            }
            return;
        }
        if (uses == null) {
            uses = Caffeine.newBuilder()
                    .executor(Runnable::run)
                    .maximumWeight(MOST_CLIENTS)
                    .weigher((Key key, Use use) -> key.owner.weight())
                    .expireAfterAccess(MAX_IDLE.plusSeconds(windows.burstSeconds()))
                    .build();
        }
        active = new Active(windows, uses);
    }

    /** At least as new as the last {@link #active}. */
    ClientQuotas quotas() {
        return quotas;
    }

    /** Null while no client has a quota. Hot. */
    @Nullable
    Active active() {
        return active;
    }

    /** The quotas that were used lately, for the metrics. */
    public List<QuotaMetrics.Quota> used() {
        Active now = active;
        return now == null
                ? List.of()
                : now.uses.asMap().entrySet().stream()
                        .map(each -> each.getValue().sample(each.getKey()))
                        .toList();
    }
}
