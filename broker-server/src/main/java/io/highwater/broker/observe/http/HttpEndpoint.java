package io.highwater.broker.observe.http;

import io.highwater.broker.inspection.Condition;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.peer.HostResolver;
import io.highwater.broker.security.LogText;
import io.highwater.controlplane.Hosts;
import io.highwater.scheduling.Stopwatch;
import io.highwater.text.Phrases;
import io.netty.channel.Channel;
import io.vertx.core.AsyncResult;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP port. It checks the rights of each request and gives it to the {@link Router}, and answers {@code /healthz}
 * (no fatal error) and {@code /readyz} (it serves clients) itself.
 */
public final class HttpEndpoint {
    private static final Logger LOG = LoggerFactory.getLogger(HttpEndpoint.class);
    private static final String TEXT = "text/plain; charset=utf-8";

    /** Of bytes; a stream names up to 300 partitions in it. The headers keep the default limit of Vert.x, 8 KiB. */
    private static final int LONGEST_REQUEST_LINE = 1 << 16;

    /** With this parameter, {@code /readyz} has a further line for each condition. */
    private static final String VERBOSE = "verbose";

    private static final int OK = 200;
    private static final int BAD_REQUEST = 400;
    private static final int FAILED = 500;
    private static final int UNAVAILABLE = 503;

    private final Vertx vertx;
    private final Metrics metrics;
    private final Supplier<@Nullable String> notReadyBecause;
    private final HttpSecurity security;
    private final HttpGuard guard;
    private final Router router;
    private final MetricsRoute scrapes;
    private final HttpConnections connections;
    private final @Nullable HttpRights rights;
    private @Nullable HttpServer server;
    private volatile List<X509Certificate> ownChain = List.of();
    private volatile Supplier<@Nullable String> fault = () -> null;
    private volatile Supplier<List<Condition>> conditions = List::of;

    /**
     * Opens nothing yet.
     *
     * @param notReadyBecause why clients cannot be served at the moment, or null if they can; asked on event loops
     * @param rights of users; null if everybody may ask everything
     * @param routes what else is answered, in this order
     */
    public HttpEndpoint(
            Vertx vertx,
            Metrics metrics,
            Supplier<@Nullable String> notReadyBecause,
            HttpSecurity security,
            @Nullable HttpRights rights,
            List<HttpRoutes> routes,
            MemoryBudget memory) {
        this(
                vertx,
                metrics,
                notReadyBecause,
                security,
                rights,
                routes,
                new HttpConnections(HttpConnections.Limits.USUAL, memory, memory.clock()::monotonicMs));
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
        List<HttpRoutes> all = new ArrayList<>(routes);
        this.scrapes = new MetricsRoute(metrics, connections.clock());
        all.add(scrapes);
        all.add(() -> List.of(Route.get("/healthz", this::healthy), Route.get("/readyz", this::ready, VERBOSE)));
        this.router = new Router(all);
        this.connections = connections;
    }

    /**
     * Starts to listen, on the event loop of a context. Once.
     *
     * @param port {@code highwater.http.port}; 0 for any free one
     * @param host {@code highwater.http.host}
     * @return the port; fails with a sentence that names the setting and the address
     */
    public Future<Integer> start(Context context, String host, int port) {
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
        newServer.connectionHandler(connections::opened).requestHandler(this::handleReadable);
        Promise<HttpServer> listening = Promise.promise();
        context.runOnContext(there -> connections.watch(vertx));
        context.runOnContext(there -> new HostResolver(vertx)
                .resolve(host)
                .onSuccess(guard::listensOn)
                .compose(address -> newServer.listen(port, address))
                .compose(open -> connections.listening(open).map(open))
                .onComplete(listening));
        return listening
                .future()
                .map(HttpServer::actualPort)
                .recover(cause -> Future.failedFuture(new IOException(
                        "highwater.http.port: cannot listen on " + Hosts.withPort(host, port) + ": "
                                + cause.getMessage(),
                        cause)));
    }

    /** The listener gets each new socket, before any handshake. */
    public void onAccepted(Consumer<Channel> listener) {
        connections.onAccepted(listener);
    }

    /** From now on this token is enough for {@code /metrics}. */
    public void admitScrapesWith(MetricsToken token) {
        guard.admitScrapesWith(token);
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
            ownChain = security.check(options, vertx, false);
            return options;
        } catch (KafkaException e) {
            throw new IOException("HTTP cannot be secured: " + e.getMessage(), e);
        }
    }

    /** Uses the certificates that the files have now, for new connections. Reads files, and waits. */
    public void renewCertificates() {
        HttpServer open = server;
        HttpServerOptions options = new HttpServerOptions();
        security.secure(options);
        if (open != null && options.isSsl()) {
            List<X509Certificate> chain = security.check(options, vertx, true);
            // Forced, because the same files have new content.
            HttpSecurity.awaitRenewal(open.updateSSLOptions(options.getSslOptions(), true));
            ownChain = chain;
            LOG.info("HTTP has new certificates");
        }
    }

    /** The chain of {@code highwater.http.tls.certificate} that new connections get; empty without that setting. */
    public List<X509Certificate> ownChain() {
        return ownChain;
    }

    /** Stops listening and closes its connections. */
    public Future<Void> close() {
        HttpServer open = server;
        server = null;
        connections.stop();
        scrapes.close();
        return open == null ? Future.succeededFuture() : open.close();
    }

    /** Decodes the query here: otherwise a malformed one would fail inside a route and get no answer. */
    private void handleReadable(HttpServerRequest request) {
        if (ClientAccount.of(request).isGone()) {
            return; // it was sent ahead, and its connection has ended since
        }
        connections.asked(request);
        Stopwatch answering = new Stopwatch();
        request.response()
                .bodyEndHandler(
                        ended -> metrics.http().answered(request.response().getStatusCode(), answering.elapsedNanos()));
        try {
            request.params();
        } catch (IllegalArgumentException e) {
            Answers.error(
                    request, BAD_REQUEST, "the query cannot be decoded: a % is followed by two hexadecimal digits");
            return;
        }
        if (request.path() == null) {
            Answers.error(request, BAD_REQUEST, "a request names a path");
            return;
        }
        answerSurely(request, () -> handle(request));
    }

    /** A request without an answer would keep its connection in use for as long as the client likes. */
    private static void answerSurely(HttpServerRequest request, Runnable handler) {
        try {
            handler.run();
        } catch (RuntimeException | StackOverflowError e) {
            LOG.error("{} {} could not be answered", request.method(), LogText.of(request.path()), e);
            Answers.error(request, FAILED, "this could not be answered: " + e);
        }
    }

    private void handle(HttpServerRequest request) {
        if (!guard.admits(request) || !router.isForThisNode(request)) {
            return;
        }
        HttpRights asked = rights;
        if (asked == null
                || !asked.knowsUsers()
                || (guard.needsNoUser(request) && !asked.needsUserBesideToken(request))) {
            ClientAccount.of(request).setViewer(Viewer.OF_ALL);
            route(request);
            return;
        }
        request.pause();
        // A promise forgets its listeners when it fails, so a check that goes on does not keep the request in the heap.
        Promise<HttpRights.@Nullable Refusal> checked = Promise.promise();
        ClientAccount client = ClientAccount.of(request);
        client.whenGone(() -> checked.tryFail("its client has gone"));
        asked.check(request).onSuccess(checked::tryComplete).onFailure(checked::tryFail);
        checked.future().onComplete(result -> {
            if (!client.isGone()) {
                onChecked(request, result);
                request.resume(); // now that its body is read or dropped
            }
        });
    }

    private void onChecked(HttpServerRequest request, AsyncResult<HttpRights.@Nullable Refusal> checked) {
        HttpRights.Refusal refusal = checked.result();
        if (checked.failed()) {
            LOG.error(
                    "the rights for {} {} cannot be checked",
                    request.method(),
                    LogText.of(request.path()),
                    checked.cause());
            Answers.error(request, FAILED, "your rights cannot be checked: " + checked.cause());
        } else if (refusal == null) {
            answerSurely(request, () -> route(request));
        } else {
            refuse(request, refusal);
        }
    }

    private static void refuse(HttpServerRequest request, HttpRights.Refusal refusal) {
        if (refusal.status() == HttpRights.UNAUTHORIZED) {
            // A browser asks for name and password.
            request.response().putHeader("WWW-Authenticate", "Basic realm=\"Highwater\", charset=\"UTF-8\"");
        }
        Answers.error(request, refusal.status(), refusal.sentence());
    }

    private void route(HttpServerRequest request) {
        ClientAccount client = ClientAccount.of(request);
        client.onBodyTaken();
        if (HttpGuard.isForEverybody(request)) {
            router.route(request);
        } else if (connections.hasPlaceFor(request)) {
            if (request.headers().contains(WrongNode.HEADER)) {
                client.onNode();
            }
            router.route(request);
        } else {
            Answers.error(request, UNAVAILABLE, connections.whyNoPlace());
        }
    }

    /** Health and readiness fail while {@code fault} is not null. It is asked on event loops. */
    public void failHealthWhile(Supplier<@Nullable String> fault) {
        this.fault = fault;
    }

    private void healthy(HttpServerRequest request) {
        if (fault.get() == null) {
            answer(request, OK, "ok\n");
        } else {
            answer(request, UNAVAILABLE, "stopping after a fatal error; the log has the cause\n");
        }
    }

    /** From now on {@code /readyz?verbose} lists these. They are asked for on event loops. */
    public void showConditions(Supplier<List<Condition>> current) {
        conditions = current;
    }

    private void ready(HttpServerRequest request) {
        answerReadiness(
                request,
                fault.get() == null ? notReadyBecause.get() : "it is stopping",
                request.params().contains(VERBOSE)
                        ? conditions.get().stream().map(this::line).toList()
                        : List.of());
    }

    /** The text may name paths and limits. Where other routes need a login for these, only the cause is given. */
    private String line(Condition condition) {
        boolean needsLogin = (rights != null && rights.knowsUsers()) || security.token() != null;
        return needsLogin ? condition.cause() : Phrases.printable(condition.cause() + ": " + condition.text());
    }

    /** The reason is null if the node is ready. */
    static void answerReadiness(HttpServerRequest request, @Nullable String reason) {
        answerReadiness(request, reason, List.of());
    }

    private static void answerReadiness(HttpServerRequest request, @Nullable String reason, List<String> lines) {
        StringBuilder body = new StringBuilder(reason == null ? "ready\n" : "not ready: " + reason + "\n");
        lines.forEach(line -> body.append(line).append('\n'));
        answer(request, reason == null ? OK : UNAVAILABLE, body.toString());
    }

    private static void answer(HttpServerRequest request, int status, String body) {
        Answers.end(request, status, TEXT, Buffer.buffer(body));
    }
}
