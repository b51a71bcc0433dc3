package io.highwater.broker.metrics;

import io.highwater.controlplane.quota.QuotaKind;
import io.highwater.controlplane.quota.QuotaOwner;
import io.highwater.scheduling.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** What clients with a quota use of it on this broker. Clients without one have no series. */
public final class QuotaMetrics implements SeriesSource {
    /** The rate of a percentage is less than 1 for most clients. */
    private static final double PARTS = 1_000;

    private static final double NANOS_PER_MS = TimeUnit.MILLISECONDS.toNanos(1);
    private final Supplier<List<Quota>> quotas;

    /** Guarded by this. */
    private final Map<Key, Rates> rates = new HashMap<>();

    /** @param quotas returns those that were used lately */
    public QuotaMetrics(Supplier<List<Quota>> quotas) {
        this.quotas = quotas;
    }

    /**
     * One quota of one client, or of several that share it.
     *
     * @param perSecond the limit
     * @param used since the client was first seen
     * @param waits how often it had to wait
     * @param waitNanos how long, in all
     */
    public record Quota(QuotaKind kind, QuotaOwner owner, double perSecond, double used, long waits, long waitNanos) {}

    private record Key(QuotaKind kind, QuotaOwner owner) {
        static Key of(Quota quota) {
            return new Key(quota.kind, quota.owner);
        }
    }

    private record Rates(ScrapeRate used, ScrapeRate waits, ScrapeRate waitNanos) {}

    /** What is written for one quota. */
    private record Sample(Quota quota, double perSecond, double averageWaitMs) {}

    @Override
    public void writeTo(SeriesWriter out) {
        List<Sample> now = sample(quotas.get());
        String bytes = "Bytes per second of the clients that share a quota";
        write(out, now, QuotaKind.PRODUCE, "kafka_server_produce_", "byte_rate", bytes);
        write(out, now, QuotaKind.FETCH, "kafka_server_fetch_", "byte_rate", bytes);
        String time = "Percent of a thread that the clients that share a quota use";
        write(out, now, QuotaKind.REQUEST, "kafka_server_request_", "request_time", time);
        out.gauge("highwater_client_quota", "The quotas of clients that were here lately, by their Kafka names");
        for (Sample each : now) {
            out.sample(each.quota.perSecond, labels(each, "quota", each.quota.kind.settingName()));
        }
    }

    private static void write(
            SeriesWriter out, List<Sample> samples, QuotaKind kind, String prefix, String rate, String help) {
        List<Sample> ofKind =
                samples.stream().filter(each -> each.quota.kind == kind).toList();
        out.gauge(prefix + rate, help);
        ofKind.forEach(each -> out.sample(each.perSecond, labels(each)));
        out.gauge(prefix + "throttle_time", "Milliseconds that clients above this quota were told to wait, on average");
        ofKind.forEach(each -> out.sample(each.averageWaitMs, labels(each)));
    }

    private static String[] labels(Sample sample, String... more) {
        QuotaOwner owner = sample.quota.owner;
        List<String> labels = new ArrayList<>(List.of("user", owner.user(), "client-id", owner.clientId()));
        Set<String> taken = new HashSet<>(Set.of("user", "client_id", "quota"));
        owner.otherTags().forEach((tag, value) -> {
            String name = tag;
            // Prometheus refuses a whole scrape if a series has a label twice.
            while (!taken.add(Dialects.labelName(name).toLowerCase(Locale.ROOT))) {
                name += "_";
            }
            Collections.addAll(labels, name, value);
        });
        Collections.addAll(labels, more);
        return labels.toArray(String[]::new);
    }

    private synchronized List<Sample> sample(List<Quota> now) {
        long nowNanos = Clock.SYSTEM.nanos();
        rates.keySet().retainAll(now.stream().map(Key::of).collect(Collectors.toSet()));
        return now.stream()
                .map(each -> {
                    Rates of = rates.computeIfAbsent(
                            Key.of(each),
                            absent -> new Rates(
                                    new ScrapeRate(nowNanos), new ScrapeRate(nowNanos), new ScrapeRate(nowNanos)));
                    double waits = of.waits.at(each.waits, nowNanos);
                    double waitNanos = of.waitNanos.at(each.waitNanos, nowNanos);
                    return new Sample(
                            each,
                            of.used.at((long) (each.used * PARTS), nowNanos) / PARTS,
                            waits == 0 ? 0 : waitNanos / waits / NANOS_PER_MS);
                })
                .toList();
    }
}
