package io.highwater.broker.observe.http;

import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.peer.HostResolver;
import io.highwater.controlplane.Hosts;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpServerResponse;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code /metrics} in Prometheus' text format, {@code /healthz} (no fatal error) and {@code /readyz} (it serves
 * clients).
 */
public final class HttpEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
    private static final String TEXT = "text/plain; charset=utf-8";
    private static final String PROMETHEUS_TEXT = "text/plain; version=0.0.4; charset=utf-8";

    /** Of bytes; a stream names up to 300 partitions in it. */
    private static final int LONGEST_REQUEST_LINE = 1 << 16;

    private static final int OK = 200;
    private static final int NOT_FOUND = 404;
    private static final int BAD_REQUEST = 400;
    private static final int METHOD_NOT_ALLOWED = 405;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;

    private final Vertx vertx;
    private final Metrics metrics;
    private final Supplier<@Nullable String> notReadyBecause;
    private final HttpSecurity security;
    private final HttpGuard guard;
    private final List<HttpRoutes> routes;
    private final HttpConnections connections;
    private final Scrapes scrapes = new Scrapes();
    private final @Nullable HttpRights rights;
    private @Nullable HttpServer server;
    private volatile Supplier<@Nullable String> fault = () -> null;

    /**
     * With nothing but metrics and health, for everybody; see
     * {@link #HttpEndpoint(Vertx, Metrics, Supplier, HttpSecurity, List)}.
     */
    public HttpEndpoint(Vertx vertx, Metrics metrics, Supplier<@Nullable String> notReadyBecause) {
        this(vertx, metrics, notReadyBecause, HttpSecurity.NONE, List.of());
    }

    /**
     * Opens nothing yet.
     *
     * @param notReadyBecause why clients cannot be served at the moment, or null if they can; asked on event loops
     * @param routes what else is answered, in this order
     */
    public HttpEndpoint(
            Vertx vertx,
            Metrics metrics,
            Supplier<@Nullable String> notReadyBecause,
            HttpSecurity security,
            List<HttpRoutes> routes) {
        this(vertx, metrics, notReadyBecause, security, null, routes);
    }

    /** With the rights of users; null if everybody may ask everything. */
    public HttpEndpoint(
            Vertx vertx,
            Metrics metrics,
            Supplier<@Nullable String> notReadyBecause,
            HttpSecurity security,
            @Nullable HttpRights rights,
            List<HttpRoutes> routes) {
        this(
                vertx,
                metrics,
                notReadyBecause,
                security,
                rights,
                routes,
                new HttpConnections(HttpConnections.Limits.USUAL));
    }

    HttpEndpoint(
            Vertx vertx,
            Metrics metrics,
            Supplier<@Nullable String> notReadyBecause,
            HttpSecurity security,
            @Nullable HttpRights rights,
            List<HttpRoutes> routes,
            HttpConnections connections) {
        this.rights = rights;
        this.vertx = vertx;
        this.metrics = metrics;
        this.notReadyBecause = notReadyBecause;
        this.security = security;
        this.guard = new HttpGuard(security);
        this.routes = List.copyOf(routes);
        this.connections = connections;
    }

    /**
     * Starts to listen. Once.
     *
     * @param port {@code highwater.http.port}; 0 for any free one
     * @param host {@code highwater.http.host}
     * @return the port; fails with a sentence that names the setting and the address
     */
    public Future<Integer> start(String host, int port) {
        HttpServerOptions options;
        try {
            options = securedOptions();
        } catch (IOException e) {
            return Future.failedFuture(e);
        }
        if (options.isSsl()) {
            LOG.info("HTTP has TLS by the JDK, because HTTP carries few bytes");
        }
        HttpServer newServer = vertx.createHttpServer(options);
        server = newServer;
        connections.watch(vertx);
        newServer.connectionHandler(connections::opened).requestHandler(this::handleReadable);
        return new HostResolver(vertx)
                .resolve(host)
                .compose(address -> newServer.listen(port, address))
                .map(HttpServer::actualPort)
                .recover(cause -> Future.failedFuture(new IOException(
                        "highwater.http.port: cannot listen on " + Hosts.withPort(host, port) + ": "
                                + cause.getMessage(),
                        cause)));
    }

    /** Reads the certificates as {@link #start} does, and opens nothing. */
    public void dryRun() throws IOException {
        var unused = securedOptions();
    }

    private HttpServerOptions securedOptions() throws IOException {
        HttpServerOptions options = new HttpServerOptions()
                .setMaxInitialLineLength(LONGEST_REQUEST_LINE)
                // No client needs it, and with it a connection object would be replaced while it is in use.
                .setHttp2ClearTextEnabled(false);
        try {
            security.secure(options);
            security.check(options, vertx, false);
            return options;
        } catch (KafkaException e) {
            throw new IOException("HTTP cannot be secured: " + e.getMessage(), e);
        }
    }

    /** Uses the certificates that the files have now, for new connections. Reads files. */
    public void renewCertificates() {
        HttpServer open = server;
        HttpServerOptions options = new HttpServerOptions();
        security.secure(options);
        if (open != null && options.isSsl()) {
            security.check(options, vertx, true);
            open.updateSSLOptions(options.getSslOptions(), true) // the same files have new content
                    .onSuccess(renewed -> LOG.info("HTTP has new certificates"))
                    .onFailure(cause -> LOG.warn("HTTP keeps its old certificates: {}", cause.getMessage()));
        }
    }

    /** Stops listening and closes its connections. */
    public Future<Void> close() {
        HttpServer open = server;
        server = null;
        connections.stop(vertx);
        return open == null ? Future.succeededFuture() : open.close();
    }

    /** Decodes the query here: otherwise a malformed one would fail inside a route and get no answer. */
    private void handleReadable(HttpServerRequest request) {
        connections.asked(request);
        long beginNanos = System.nanoTime();
        request.response()
                .bodyEndHandler(ended ->
                        metrics.http().answered(request.response().getStatusCode(), System.nanoTime() - beginNanos));
        try {
            request.params();
        } catch (IllegalArgumentException e) {
            Answers.error(
                    request, BAD_REQUEST, "the query cannot be decoded: a % is followed by two hexadecimal digits");
            return;
        }
        answerSurely(request, () -> handle(request));
    }

    /** A request without an answer would keep its connection in use for as long as the client likes. */
    private static void answerSurely(HttpServerRequest request, Runnable handler) {
        try {
            handler.run();
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error("{} {} could not be answered", request.method(), request.path(), e);
            Answers.error(request, FAILED, "this could not be answered: " + e);
        }
    }

    private void handle(HttpServerRequest request) {
        if (!guard.admits(request)) {
            return;
        }
        HttpRights asked = rights;
        if (asked == null || guard.needsNoUser(request)) {
            route(request);
            return;
        }
        request.pause();
        asked.check(request)
                .onSuccess(refusal -> {
                    if (refusal == null) {
                        answerSurely(request, () -> route(request));
                        request.resume(); // now that somebody reads its body
                    } else {
                        refuse(request, refusal);
                    }
                })
                .onFailure(cause -> {
                    LOG.error("the rights for {} {} cannot be checked", request.method(), request.path(), cause);
                    Answers.error(request, FAILED, "your rights cannot be checked: " + cause);
                });
    }

    private static void refuse(HttpServerRequest request, HttpRights.Refusal refusal) {
        if (refusal.status() == HttpRights.UNAUTHORIZED) {
            // A browser asks for name and password.
            request.response().putHeader("WWW-Authenticate", "Basic realm=\"Highwater\", charset=\"UTF-8\"");
        }
        Answers.error(request, refusal.status(), refusal.sentence());
    }

    private void route(HttpServerRequest request) {
        for (HttpRoutes each : routes) {
            if (each.take(request)) {
                return;
            }
        }
        if (!request.method().equals(HttpMethod.GET) && !request.method().equals(HttpMethod.HEAD)) {
            answer(request, METHOD_NOT_ALLOWED, TEXT, "only GET\n");
            return;
        }
        switch (request.path()) {
            case "/metrics" -> scrape(request);
            case "/healthz" -> healthy(request);
            case "/readyz" -> ready(request);
            default -> answer(request, NOT_FOUND, TEXT, "there are /metrics, /healthz, /readyz and /api/\n");
        }
    }

    /** Health and readiness fail while {@code fault} is not null. It is asked on event loops. */
    public void failHealthWhile(Supplier<@Nullable String> fault) {
        this.fault = fault;
    }

    private void healthy(HttpServerRequest request) {
        if (fault.get() == null) {
            answer(request, OK, TEXT, "ok\n");
        } else {
            answer(request, UNAVAILABLE, TEXT, "stopping after a fatal error; the log has the cause\n");
        }
    }

    private void ready(HttpServerRequest request) {
        String reason = fault.get() == null ? notReadyBecause.get() : "it is stopping";
        if (reason == null) {
            answer(request, OK, TEXT, "ready\n");
        } else {
            answer(request, UNAVAILABLE, TEXT, "not ready: " + reason + "\n");
        }
    }

    private void scrape(HttpServerRequest request) {
        if (request.method().equals(HttpMethod.HEAD)) {
            answer(request, OK, PROMETHEUS_TEXT, "");
            return;
        }
        HttpServerResponse response = request.response();
        ScrapeStream stream = new ScrapeStream(response);
        if (!scrapes.begin(stream)) {
            answer(request, UNAVAILABLE, TEXT, Scrapes.MOST + " scrapes are under way already\n");
            return;
        }
        response.setChunked(true).putHeader("Content-Type", PROMETHEUS_TEXT);
        // Not in order: otherwise a scrape would wait for the slow client of the one before it.
        vertx.executeBlocking(
                        () -> {
                            metrics.scrape(stream);
                            return null;
                        },
                        false)
                .onComplete(done -> scrapes.end(stream))
                .onSuccess(done -> response.end())
                .onFailure(cause -> broken(request, cause));
    }

    private static void broken(HttpServerRequest request, Throwable cause) {
        if (cause instanceof ScrapeStream.BrokenOffException) {
            LOG.debug("{} broke off its scrape: {}", request.remoteAddress(), cause.getMessage());
        } else {
            LOG.error("metrics cannot be written", cause);
        }
        if (request.response().headWritten()) {
            HttpConnections.abort(request.connection());
        } else {
            request.response().setChunked(false);
            answer(request, FAILED, TEXT, "metrics cannot be written: " + cause + "\n");
        }
    }

    private static void answer(HttpServerRequest request, int status, String type, String body) {
        request.response()
                .setStatusCode(status)
                .putHeader("Content-Type", type)
                .end(request.method().equals(HttpMethod.HEAD) ? "" : body)
                .onFailure(cause -> LOG.debug("{} went away: {}", request.remoteAddress(), cause.toString()));
    }
}
