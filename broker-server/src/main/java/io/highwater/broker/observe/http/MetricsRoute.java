package io.highwater.broker.observe.http;

import io.highwater.broker.metrics.Metrics;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@code /metrics} in Prometheus' text format. A worker writes each scrape. Event loops. */
final class MetricsRoute implements HttpRoutes {
    private static final Logger LOG = LoggerFactory.getLogger(MetricsRoute.class);
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";
    private static final int OK = 200;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;

    private final Vertx vertx;
    private final Metrics metrics;
    private final Scrapes scrapes = new Scrapes();

    MetricsRoute(Vertx vertx, Metrics metrics) {
        this.vertx = vertx;
        this.metrics = metrics;
    }

    @Override
    public List<Route> routes() {
        return List.of(Route.get("/metrics", this::scrape));
    }

    private void scrape(HttpServerRequest request) throws BadRequestException {
        if (request.method().equals(HttpMethod.HEAD)) {
            Answers.end(request, OK, PROMETHEUS_TEXT, Buffer.buffer());
            return;
        }
        HttpServerResponse response = request.response();
        ScrapeStream stream = new ScrapeStream(response, ClientAccount.of(request));
        if (!scrapes.begin(stream, request.remoteAddress().hostAddress())) {
            throw new BadRequestException(UNAVAILABLE, Scrapes.MOST + " scrapes are under way already");
        }
        response.setChunked(true).putHeader("Content-Type", PROMETHEUS_TEXT);
        // Not in order: otherwise a scrape would wait for the slow client of the one before it.
        vertx.executeBlocking(
                        () -> {
                            stream.send(metrics::scrape);
                            return null;
                        },
                        false)
                .onComplete(done -> scrapes.end(stream))
                .onSuccess(done -> response.end().onFailure(Answers::wentAway))
                .onFailure(cause -> broken(request, cause));
    }

    private static void broken(HttpServerRequest request, Throwable cause) {
        boolean isBrokenOff = cause instanceof ScrapeStream.BrokenOffException;
        if (isBrokenOff) {
            LOG.debug("The scrape of {} is broken off: {}", request.remoteAddress(), cause.getMessage());
        } else {
            LOG.error("metrics cannot be written", cause);
        }
        if (request.response().headWritten()) {
            HttpConnections.abort(request.connection());
        } else {
            request.response().setChunked(false);
            Answers.error(
                    request,
                    isBrokenOff ? UNAVAILABLE : FAILED,
                    "metrics cannot be written: " + (isBrokenOff ? cause.getMessage() : cause));
        }
    }
}
