package io.highwater.broker.api.telemetry.store;

import io.highwater.broker.api.telemetry.store.PushedPoints.Point;
import io.highwater.broker.metrics.ClientSeries;
import io.highwater.controlplane.monitoring.TelemetryPush;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The built-in exporter: keeps the series of each client's last push, with deltas added up. When it is full, clients that
 * have left make room; connected ones keep what they have. Any thread, but no event loop.
 */
final class SeriesStore {
    /** For all instance ids of a connection together, because a client can invent them. */
    static final int MAX_PER_CONNECTION = 2_000;

    /** Long enough for a client's last push to reach a collector, which gets the series once a minute. */
    static final long MIN_KEEP_MS = 120_000;

    private static final int KEEP_INTERVALS = 3;
    private static final long SWEEP_PERIOD_MS = 1_000;

    private final int maxSeries;
    private final Losses losses;

    // All guarded by this.
    /** In the order of their last push. */
    private final Map<Uuid, Entry> clients = new LinkedHashMap<>();

    private final Map<String, Integer> sizeByConnection = new HashMap<>();
    private int size;
    private long nextSweepMs = Long.MIN_VALUE;

    /** @param series by {@link #idOf}; never changed */
    private record Entry(String connection, Future<Void> closed, long expiresMs, Map<Id, ClientSeries> series) {}

    /** Different names can be the same one for Prometheus, which allows a series only once. */
    private record Id(String family, List<String> labels) {}

    /** @param maxSeries 0 turns it off */
    SeriesStore(int maxSeries, Losses losses) {
        this.maxSeries = maxSeries;
        this.losses = losses;
    }

    /** @throws IOException if the payload is invalid; then nothing has changed */
    void add(TelemetryClient client, TelemetryPush push, Subscription subscription, long nowMs) throws IOException {
        if (maxSeries == 0) {
            return;
        }
        PushedPoints pushed = new PushedPoints(push.data(), subscription, MAX_PER_CONNECTION);
        Map<Id, Point> points = new LinkedHashMap<>();
        pushed.points().forEach(point -> points.putIfAbsent(idOf(point), point));
        int withoutRoom = replace(client, push, points, nowMs);
        losses.add(
                Losses.Reason.UNUSABLE_POINT,
                pushed.unusable() + pushed.points().size() - points.size(),
                client,
                "metrics are repeated, not subscribed, neither gauge nor sum, or have unusable names or labels");
        losses.add(
                Losses.Reason.SERIES_LIMIT,
                pushed.surplus() + withoutRoom,
                client,
                "the limits are " + MAX_PER_CONNECTION + " series for a connection and " + maxSeries
                        + " for all (highwater.telemetry.max.series); subscribe to fewer metrics");
    }

    private static Id idOf(Point point) {
        return new Id(point.key().family(), point.key().labels());
    }

    /** Returns how many points have found no room. */
    private synchronized int replace(TelemetryClient client, TelemetryPush push, Map<Id, Point> points, long nowMs) {
        if (nowMs >= nextSweepMs) {
            sweep(nowMs, 0);
        }
        Entry previous = clients.remove(push.instanceId());
        Map<Id, ClientSeries> before = previous == null ? Map.of() : previous.series();
        if (previous != null) {
            count(previous, -1);
        }
        int wanted =
                Math.min(points.size(), MAX_PER_CONNECTION - sizeByConnection.getOrDefault(client.connectionId(), 0));
        if (size + wanted > maxSeries) {
            sweep(nowMs, wanted);
        }
        int room = Math.min(wanted, maxSeries - size);
        List<String> identity = SeriesNames.identityOf(client, push.instanceId());
        Map<Id, ClientSeries> series = new HashMap<>();
        // Known series come first, so that a client at its limit keeps its counters.
        points.forEach((id, point) -> {
            ClientSeries known = before.get(id);
            if (known != null && series.size() < room) {
                double value = point.isDelta() ? known.value() + point.value() : point.value();
                series.put(id, new ClientSeries(point.key(), identity, value));
            }
        });
        points.forEach((id, point) -> {
            if (series.size() < room) {
                series.putIfAbsent(id, new ClientSeries(point.key(), identity, point.value()));
            }
        });
        if (!series.isEmpty()) {
            long keepMs = Math.max(MIN_KEEP_MS, push.terminating() ? 0 : (long) KEEP_INTERVALS * push.intervalMs());
            Entry entry = new Entry(client.connectionId(), client.closed(), nowMs + keepMs, series);
            clients.put(push.instanceId(), entry);
            count(entry, 1);
        }
        return points.size() - series.size();
    }

    /** Removes what has expired, and clients without a connection until there is room for {@code wanted} series. */
    private void sweep(long nowMs, int wanted) {
        nextSweepMs = nowMs + SWEEP_PERIOD_MS;
        for (Iterator<Entry> all = clients.values().iterator(); all.hasNext(); ) {
            Entry entry = all.next();
            if (nowMs >= entry.expiresMs()
                    || (size + wanted > maxSeries && entry.closed().isComplete())) {
                all.remove();
                count(entry, -1);
            }
        }
    }

    private void count(Entry entry, int sign) {
        int change = sign * entry.series().size();
        size += change;
        sizeByConnection.merge(entry.connection(), change, (held, more) -> held + more == 0 ? null : held + more);
    }

    synchronized List<ClientSeries> all(long nowMs) {
        sweep(nowMs, 0);
        List<ClientSeries> all = new ArrayList<>(size);
        clients.values().forEach(entry -> all.addAll(entry.series().values()));
        return all;
    }
}
