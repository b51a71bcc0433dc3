package io.highwater.broker.metrics;

import io.highwater.broker.inspection.Sight;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * All series of one broker. There are two kinds: text written from state, for Kafka's names and whatever exists once
 * for each partition; and ordinary meters in registries of Micrometer. Micrometer is not loaded before somebody scrapes
 * or gives a registry. Any thread.
 */
public final class Metrics implements AutoCloseable {
    /** About what the state of a replica takes on the heap. */
    private static final int BYTES_OF_REPLICA = 400;

    private final int brokerId;
    private final Dialects dialects;
    private final List<SeriesSource> sources = new CopyOnWriteArrayList<>();

    /** Guarded by this. */
    private final List<MeterBinder> binders = new ArrayList<>();

    /** Null until there is a registry. Guarded by this. */
    private @Nullable Meters meters;

    private volatile Supplier<List<ClientSeries>> ofClients = List::of;

    private final NetworkMetrics network = new NetworkMetrics();
    private final TrafficMetrics traffic = new TrafficMetrics();
    private final ReplicaMetrics replicas = new ReplicaMetrics();
    private final WaitMetrics waits = new WaitMetrics();
    private final DiskMetrics disk = new DiskMetrics();
    private final TransactionMetrics transactions = new TransactionMetrics();
    private final HttpMetrics http = new HttpMetrics();

    /** Starts with the series of the network, of records and replicas, of the JVM and the process. */
    public Metrics(int brokerId, Dialects dialects) {
        this.brokerId = brokerId;
        this.dialects = dialects;
        sources.add(replicas);
        sources.add(traffic);
        sources.add(network);
        sources.add(waits);
        sources.add(disk);
        sources.add(transactions);
        sources.add(new JvmMetrics());
        addMeters(network);
        addMeters(http);
    }

    /** Adds series that are text. */
    public void add(SeriesSource source) {
        sources.add(source);
    }

    /** Adds the series that clients push, which also go to a collector. */
    public void addTelemetry(TelemetryMetrics telemetry) {
        add(telemetry);
        ofClients = telemetry::pushed;
    }

    /** Adds ordinary meters. They are made when there is a registry. */
    public synchronized void addMeters(MeterBinder binder) {
        binders.add(binder);
        if (meters != null) {
            meters.bind(binder);
        }
    }

    /**
     * Puts the broker's meters, with the tag {@code broker}, into a registry until {@link #close}. Not for event loops.
     */
    public void addRegistry(MeterRegistry registry) {
        meters().add(registry);
    }

    /**
     * Sends all meters once a minute, and at last when this is closed, to a collector that speaks OpenTelemetry's
     * protocol. Not for event loops.
     *
     * @param otlpUrl such as {@code http://localhost:4318/v1/metrics}
     */
    public void sendMetersTo(String otlpUrl) {
        meters().sendTo(otlpUrl, () -> ofClients.get());
    }

    private synchronized Meters meters() {
        if (meters == null) {
            meters = new Meters(brokerId);
            binders.forEach(meters::bind);
        }
        return meters;
    }

    /** Requests, connections and their bytes. */
    public NetworkMetrics network() {
        return network;
    }

    /** Records in and out, by topic. */
    public TrafficMetrics traffic() {
        return traffic;
    }

    /** Replicas and their logs. */
    public ReplicaMetrics replicas() {
        return replicas;
    }

    /** Requests that wait. */
    public WaitMetrics waits() {
        return waits;
    }

    /** Log directories and flushes. */
    public DiskMetrics disk() {
        return disk;
    }

    /** Transactions. */
    public TransactionMetrics transactions() {
        return transactions;
    }

    /** Requests to the HTTP port. */
    public HttpMetrics http() {
        return http;
    }

    /**
     * Writes all series in Prometheus' text format 0.0.4. Not for event loops: it takes a while. Scrapes do not wait
     * for each other: a sink may wait for a slow reader.
     */
    public void scrape(SeriesWriter.Sink sink, Sight sight) {
        PrometheusText writer = new PrometheusText(dialects, replicas.states(), sink);
        writer.keep((long) writer.replicas().size() * BYTES_OF_REPLICA);
        writeTo(sight.isWhole() ? writer : new VisibleSeries(writer, sight));
        writer.gauge(
                        "highwater_scrape_filtered",
                        "1 if this scrape lacks series, because its user may not describe their topics, groups or clients")
                .sample(sight.hidden() > 0 ? 1 : 0);
        writer.verbatim(meters().scrape());
        writer.end();
    }

    /** Writes all series but those of Micrometer. Not for event loops. */
    public void writeTo(SeriesWriter writer) {
        sources.forEach(source -> source.writeTo(writer));
    }

    /** Ends all meters. */
    @Override
    public synchronized void close() {
        if (meters != null) {
            meters.close();
        }
    }
}
