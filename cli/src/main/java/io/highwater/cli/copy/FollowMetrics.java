package io.highwater.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import io.highwater.broker.boot.Reason;
import io.highwater.controlplane.Hosts;
import io.highwater.scheduling.ThreadPool;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.function.LongSupplier;

/** Serves the lag of a copy that follows to Prometheus. */
final class FollowMetrics implements AutoCloseable {
    private static final int THREADS = 2;
    private static final int MAX_WAITING = 16;

    private final HttpServer server;
    private final ExecutorService threads = new ThreadPool("highwater-metrics", THREADS, MAX_WAITING);

    FollowMetrics(InetSocketAddress address, Map<String, Followed> topics, LongSupplier groupsAgeMs)
            throws IOException {
        try {
            server = HttpServer.create(address, 0, "/metrics", exchange -> {
                try (exchange) {
                    byte[] text = scrape(topics, groupsAgeMs.getAsLong()).getBytes(UTF_8);
                    exchange.getResponseHeaders().set("Content-Type", "text/plain; version=0.0.4; charset=utf-8");
                    exchange.sendResponseHeaders(200, text.length);
                    exchange.getResponseBody().write(text);
                }
            });
        } catch (IOException e) {
            throw new IOException(
                    "cannot serve metrics at " + Hosts.withPort(address.getHostString(), address.getPort()) + ": "
                            + Reason.of(e),
                    e);
        }
        server.setExecutor(threads);
        server.start();
    }

    /** A lag that is not known has no series. */
    private static String scrape(Map<String, Followed> topics, long groupsAgeMs) {
        PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
        Gauge.builder("highwater.copy.groups.age.seconds", () -> groupsAgeMs / 1e3)
                .register(registry);
        topics.forEach((name, topic) -> {
            Gauge.builder(
                            "highwater.copy.stopped",
                            () -> topic.state() == Followed.State.STOPPED || topic.state() == Followed.State.WAITING
                                    ? 1
                                    : 0)
                    .tag("topic", name)
                    .register(registry);
            topic.lagOffsets()
                    .ifPresent(offsets -> Gauge.builder("highwater.copy.lag.offsets", () -> offsets)
                            .tag("topic", name)
                            .register(registry));
            topic.lagMs()
                    .ifPresent(ms -> Gauge.builder("highwater.copy.lag.seconds", () -> ms / 1e3)
                            .tag("topic", name)
                            .register(registry));
            TopicJob job = topic.job();
            if (job != null && topic.state() != Followed.State.CUT_OVER) {
                registry.counter("highwater.copy.records", "topic", name).increment((double) job.tally.records.get());
            }
        });
        return registry.scrape();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
