package io.highwater.broker.metrics;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The ordinary meters of one broker, in registries of Micrometer. The broker's own meters are in all registries, with
 * the tag {@code broker}. Those of the JVM, the process and the log are only in the registries that this broker has
 * made: a program that a broker is embedded in has them in its own registry already. Any thread.
 */
final class Meters implements AutoCloseable {
    /** Dashboards for Micrometer's meters select by this tag. */
    private static final String[] APPLICATION = {"application", "highwater"};

    private final int brokerId;

    /** Passes the broker's own meters on to all registries, now and later. */
    private final CompositeMeterRegistry broker = new CompositeMeterRegistry();

    /** Registries made here, each followed by its meters of the process. Guarded by this. */
    private final List<AutoCloseable> made = new ArrayList<>();

    /** What {@code /metrics} shows; null until the first scrape. Guarded by this. */
    private @Nullable PrometheusMeterRegistry prometheus;

    Meters(int brokerId) {
        this.brokerId = brokerId;
        broker.config().commonTags("broker", Integer.toString(brokerId));
    }

    void bind(MeterBinder binder) {
        binder.bindTo(broker);
    }

    /** Adds a registry of the program that has started this broker. */
    void add(MeterRegistry registry) {
        broker.add(registry);
    }

    /** Sends all meters and the series of clients to a collector from now on, once a minute. */
    synchronized void sendTo(String otlpUrl, Supplier<List<ClientSeries>> pushed) {
        make(OtlpRegistry.start(otlpUrl, brokerId, pushed));
    }

    /** All meters in Prometheus' text format 0.0.4. */
    byte[] scrape() {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            prometheus().scrape(text);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }

    private synchronized PrometheusMeterRegistry prometheus() {
        if (prometheus == null) {
            prometheus = make(new PrometheusMeterRegistry(PrometheusConfig.DEFAULT));
        }
        return prometheus;
    }

    private <R extends MeterRegistry> R make(R registry) {
        registry.config().commonTags(APPLICATION);
        made.add(registry::close);
        made.add(new ProcessMeters(registry));
        broker.add(registry);
        return registry;
    }

    /** Sends the last values, and removes the broker's meters from the registries of others. */
    @Override
    public synchronized void close() {
        for (AutoCloseable each : made) {
            try {
                each.close();
            } catch (Exception e) {
                throw new IllegalStateException("neither a registry nor a meter fails to close", e);
            }
        }
        made.clear();
        broker.clear();
    }
}
