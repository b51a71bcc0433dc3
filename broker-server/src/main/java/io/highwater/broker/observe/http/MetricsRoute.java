package io.highwater.broker.observe.http;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.queue.TurnQueue;
import io.highwater.broker.metrics.Metrics;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.ThreadPool;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /metrics} in Prometheus' text format. Each scrape is written by a thread of its own. Event loops. */
final class MetricsRoute implements HttpRoutes, AutoCloseable {
    static final String PATH = "/metrics";
    static final int PLACES = 8;

    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final int OK = 200;
    private static final int FAILED = 500;

    private final Metrics metrics;
    private final TurnQueue queue;
    private final AtomicInteger underWay = new AtomicInteger();

    /** Not the workers of Vert.x, which connect to other brokers. */
    private final ExecutorService threads = new ThreadPool("highwater-scrape", ThreadPool.LIMITED_BY_CALLER, 0);

    MetricsRoute(Metrics metrics, Clock clock) {
        this.queue = new TurnQueue(PLACES, clock.delayed(MemoryBudget.TICK_MS));
        this.metrics = metrics;
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get(PATH, this::scrape));
    }

    private void scrape(HttpServerRequest request) {
        if (request.method().equals(HttpMethod.HEAD)) {
            Answers.end(request, OK, PROMETHEUS_TEXT, Buffer.buffer());
            return;
        }
        HttpServerResponse response = request.response().setChunked(true).putHeader("Content-Type", PROMETHEUS_TEXT);
        ClientAccount client = ClientAccount.of(request);
        Viewer viewer = client.viewer();
        // Scrapes go on, however full the other routes keep the pool.
        client.inTurn(queue, () -> underWay.get() == 0 || client.hasRoom(), turn -> {
            underWay.incrementAndGet();
            try {
                threads.execute(() -> write(request, client, viewer, new ScrapeStream(response, client, turn)));
            } catch (RejectedExecutionException e) {
                LOG.debug("a scrape comes too late: the broker stops");
            }
        });
    }

    private void write(HttpServerRequest request, ClientAccount client, Viewer viewer, ScrapeStream stream) {
        try {
            stream.send(sink -> metrics.scrape(sink, viewer.sights().get()));
            client.onLoop(() -> request.response().end().onFailure(Answers::wentAway));
        } catch (Exception | Error e) {
            client.onLoop(() -> broken(request, e));
        } finally {
            underWay.decrementAndGet();
        }
    }

    private static void broken(HttpServerRequest request, Throwable cause) {
        boolean isBrokenOff = cause instanceof ScrapeStream.BrokenOffException;
        if (isBrokenOff) {
            LOG.debug("The scrape of {} is broken off: {}", request.remoteAddress(), cause.getMessage());
        } else {
            LOG.error("metrics cannot be written", cause);
        }
        if (isBrokenOff || request.response().headWritten()) {
            HttpConnections.abort(request.connection());
        } else {
            request.response().setChunked(false);
            Answers.error(request, FAILED, "metrics cannot be written: " + cause);
        }
    }

    /** Scrapes that are under way end with their connections. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
