package io.highwater.testkit.http;

import io.highwater.broker.boot.Reason;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.broker.config.Utf8Lines;
import io.highwater.broker.observe.http.Json;
import io.highwater.controlplane.Hosts;
import io.highwater.scheduling.ThreadPool;
import io.highwater.testkit.HighwaterTestCluster;
import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.file.FileSystemOptions;
import io.vertx.core.http.HttpServerOptions;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.FutureTask;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the routes. Changes run one after the other, as the kit demands. Routes that only read run beside them, so a
 * wait holds nothing up, and it ends when its client leaves.
 */
final class KitServer implements AutoCloseable {
    static final int MAX_BODY_BYTES = 64 << 10;
    static final int MAX_READS = 32;

    private static final int MAX_WAITING_CHANGES = 100;
    private static final long CLOSE_WAIT_SECONDS = 10;
    private static final String DESCRIPTION = "/openapi.json";
    private static final Logger LOG = LoggerFactory.getLogger(KitServer.class);

    private final HighwaterTestCluster cluster;
    private final String host;
    private final List<KitRoute<?, ?>> routes;
    private final String description;
    private final int port;
    private final ExecutorService changes = ThreadPool.single("testkit-changes", MAX_WAITING_CHANGES);
    private final ExecutorService reads = new ThreadPool("testkit-reads", MAX_READS, 0);
    private final Vertx vertx = Vertx.vertx(new VertxOptions()
            .setEventLoopPoolSize(1)
            .setFileSystemOptions(new FileSystemOptions().setClassPathResolvingEnabled(false)));

    record Failure(@Field("What has gone wrong.") String error) {}

    /** @throws IllegalStateException if it cannot listen */
    KitServer(HighwaterTestCluster cluster, String host, int port) {
        this.cluster = cluster;
        this.host = host;
        this.routes = routes(cluster);
        this.description = OpenApi.of(routes).encodePrettily();
        try {
            this.port = vertx.createHttpServer(new HttpServerOptions()
                            .setHttp2ClearTextEnabled(false)
                            .setHandle100ContinueAutomatically(true))
                    .requestHandler(this::onRequest)
                    .listen(port, host)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .actualPort();
        } catch (CompletionException e) {
            close();
            throw new IllegalStateException(
                    "cannot listen for HTTP on " + Hosts.withPort(host, port) + ": "
                            + Reason.of(e.getCause() == null ? e : e.getCause()),
                    e);
        }
    }

    static List<KitRoute<?, ?>> routes(HighwaterTestCluster cluster) {
        FaultRoutes faults = new FaultRoutes(cluster);
        List<KitRoute<?, ?>> all = new ArrayList<>(new ClusterRoutes(cluster, faults).all());
        all.addAll(new TopicRoutes(cluster).all());
        all.addAll(new BrokerRoutes(cluster).all());
        all.addAll(faults.all());
        return all;
    }

    String url() {
        return "http://" + Hosts.withPort(Hosts.isWildcard(host) ? "127.0.0.1" : host, port);
    }

    private void onRequest(HttpServerRequest request) {
        List<String> ownHosts = new ArrayList<>(List.of(host));
        cluster.brokers().forEach(broker -> ownHosts.add(Hosts.withoutPort(broker.address())));
        String refusal = WebPages.whyRefused(request.headers(), ownHosts);
        if (refusal != null) {
            fail(request, 403, refusal);
            return;
        }
        Buffer body = Buffer.buffer();
        request.handler(part -> {
            if (body.length() <= MAX_BODY_BYTES) {
                body.appendBuffer(part);
            }
        });
        request.endHandler(end -> {
            try {
                route(request, body);
            } catch (IllegalArgumentException e) {
                fail(request, 400, Reason.of(e));
            } catch (RejectedExecutionException e) {
                fail(request, 503, "more than " + MAX_READS + " reads or " + MAX_WAITING_CHANGES + " changes wait");
            }
        });
    }

    private void route(HttpServerRequest request, Buffer body) {
        String method = request.method().name();
        if (body.length() > MAX_BODY_BYTES) {
            fail(request, 413, "the body has more than " + MAX_BODY_BYTES + " bytes");
            return;
        }
        if (request.query() != null) {
            throw new IllegalArgumentException("no route takes a query; values go into the JSON of the body");
        }
        if (method.equals("GET") && request.path().equals(DESCRIPTION)) {
            respond(request, 200, description);
            return;
        }
        for (KitRoute<?, ?> route : routes) {
            KitRoute.PathValues path = route.method().equals(method) ? route.match(request.path()) : null;
            if (path != null) {
                FutureTask<?> work = new FutureTask<>(() -> answer(request, route, path, body), true);
                if (route.onlyReads()) {
                    request.response().closeHandler(closed -> work.cancel(true));
                }
                (route.onlyReads() ? reads : changes).execute(work);
                return;
            }
        }
        fail(request, 404, "there is no route " + method + " " + request.path() + "; see GET " + DESCRIPTION);
    }

    private static void answer(HttpServerRequest request, KitRoute<?, ?> route, KitRoute.PathValues path, Buffer body) {
        try {
            respond(request, 200, Json.write(route.answer(path, text(body))));
        } catch (IllegalArgumentException e) {
            fail(request, 400, Reason.of(e));
        } catch (NoSuchElementException e) {
            fail(request, 404, Reason.of(e));
        } catch (IllegalStateException | StartRefusedException | UncheckedIOException e) {
            fail(request, 409, Reason.of(e));
        } catch (AssertionError e) {
            fail(request, 504, Reason.of(e));
        } catch (RuntimeException e) {
            if (!request.response().closed()) {
                LOG.error("{} has failed", route.name(), e);
            }
            fail(request, 500, e.toString());
        }
    }

    private static void fail(HttpServerRequest request, int status, String reason) {
        respond(request, status, Json.write(new Failure(reason)));
    }

    /** Any thread. */
    private static void respond(HttpServerRequest request, int status, String json) {
        request.response()
                .setStatusCode(status)
                .putHeader("Content-Type", "application/json")
                .putHeader("X-Content-Type-Options", "nosniff")
                .end(json + "\n");
    }

    /** Returns when no change runs any more, so that the cluster can be closed. */
    @Override
    public void close() {
        reads.shutdownNow();
        changes.shutdownNow();
        if (!ThreadPool.stop(changes, CLOSE_WAIT_SECONDS)) {
            LOG.warn("A change of the cluster has not ended within {} s", CLOSE_WAIT_SECONDS);
        }
        vertx.close().toCompletionStage().toCompletableFuture().join();
    }

    /** A body may be a file that an editor has saved. */
    private static String text(Buffer body) {
        try {
            return Utf8Lines.decode(body.getBytes()).replaceFirst("^\ufeff", "");
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read the body: " + e.getMessage(), e);
        }
    }
}
