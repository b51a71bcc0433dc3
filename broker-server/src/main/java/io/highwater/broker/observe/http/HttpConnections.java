package io.highwater.broker.observe.http;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.peer.SendProgress;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.broker.time.LoopClock;
import io.highwater.scheduling.Clock;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections. Their number is limited, which also limits every queue of requests. One too many replaces the
 * one that has been without a whole request for longest. A connection that makes no progress is closed after a long
 * time, or after a short one if others need its memory. Each has a {@link ClientAccount}. The event loop of the port.
 */
final class HttpConnections {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnections.class);

    /** By its name, because the classes of epoll may be missing. */
    private static final ChannelOption<Long> MAX_UNSENT =
            ChannelOption.valueOf("io.netty.channel.epoll.EpollChannelOption#TCP_NOTSENT_LOWAT");

    /** The system would take megabytes for a socket, and then for long show no progress of a slow reader. */
    private static final int SOCKET_BYTES = 128 << 10;

    /** These go on when the other paths have taken all connections that they may. */
    private static final Set<String> VITAL_PATHS = Set.of(MetricsRoute.PATH, LocalRoute.PATH);

    /** An address with fewer requests under way is not the one that has taken the connections. */
    private static final int FEW_REQUESTS = 4;

    private final Limits limits;
    private final LongSupplier monotonicMs;
    private final MemoryBudget memory;
    private final RefusedClientLog closings = new RefusedClientLog(LOG, "closed an HTTP connection of");
    private final HttpTurns turns;
    private final Map<HttpConnection, Use> open = new ConcurrentHashMap<>();
    private volatile Runnable endChecks = () -> {};

    /**
     * The limits.
     *
     * @param most connections at once
     * @param firstRequestMs from the connection to the end of the first request's head
     * @param idleMs from the end of an answer to the end of the next request's head, and for a client that reads nothing
     * @param stallMs without progress, if others need the connection's memory
     * @param lookMs how often connections are checked
     */
    record Limits(int most, long firstRequestMs, long idleMs, long stallMs, long lookMs) {
        /**
         * Prometheus sends its next request within a minute, and brokers close connections that they have not used for
         * as long.
         */
        static final Limits USUAL = new Limits(512, 10_000, 120_000, 5_000, 1_000);
    }

    /** One connection. */
    private static final class Use {
        final ClientAccount account;
        final RequestMeter meter;

        /** The request that is being answered, if any. */
        volatile @Nullable HttpServerRequest request;

        volatile long idleSinceMs;
        volatile long mostIdleMs;

        /** The path of its last request if that is vital, or else empty. */
        String kind = "";

        /** As of the last check, as the next two. */
        @Nullable
        Object progress;

        long progressMs;
        boolean hasStalled;

        Use(ClientAccount account, RequestMeter meter, long nowMs, long mostIdleMs) {
            this.account = account;
            this.meter = meter;
            this.idleSinceMs = nowMs;
            this.mostIdleMs = mostIdleMs;
        }

        boolean isIdle() {
            return request == null;
        }

        /** Not while it waits for its body or for the check of its rights, which anybody can bring about. */
        boolean hasWholeRequest() {
            HttpServerRequest current = request;
            return current != null && current.isEnded();
        }

        boolean mayBeReplaced() {
            return hasStalled || !(hasWholeRequest() || account.holdsAnswer());
        }
    }

    HttpConnections(Limits limits, MemoryBudget memory, LongSupplier monotonicMs) {
        this.memory = memory;
        this.limits = limits;
        this.monotonicMs = monotonicMs;
        this.turns = new HttpTurns(closings, memory.clock()::nanos);
    }

    /** Begins to check them. */
    void watch(Vertx vertx) {
        endChecks = new LoopClock(vertx, clock()).every(limits.lookMs, limits.lookMs, this::checkAll);
    }

    /** Ends the checks. */
    void stop() {
        endChecks.run();
    }

    Clock clock() {
        return memory.clock();
    }

    void onAccepted(Consumer<Channel> listener) {
        turns.onAccepted(listener);
    }

    /** The port is open. The future completes once each further connection takes turns. */
    Future<Void> listening(HttpServer server) {
        Channel socket;
        try {
            socket = AcceptingSocket.of(server);
        } catch (ReflectiveOperationException | ClassCastException e) {
            LOG.warn("Clients of HTTP do not take turns, with this version of Vert.x: {}", e.toString());
            return Future.succeededFuture();
        }
        // Netty skips a handler that another thread has added, until the socket's own loop has noticed it.
        Promise<Void> added = Promise.promise();
        socket.eventLoop().execute(() -> {
            socket.pipeline().addFirst(turns);
            added.complete();
        });
        return added.future();
    }

    void opened(HttpConnection connection) {
        connection.exceptionHandler(
                cause -> LOG.debug("{} broke its connection: {}", connection.remoteAddress(), cause.toString()));
        ChannelHandlerContext context = context(connection);
        turns.onOpened(context);
        Channel channel = context.channel();
        if (!channel.config().setOption(MAX_UNSENT, (long) SOCKET_BYTES)) {
            channel.config().setOption(ChannelOption.SO_SNDBUF, SOCKET_BYTES);
        }
        ClientAccount account = new ClientAccount(channel, memory, closings);
        RequestMeter meter = RequestMeter.install(context, account);
        if (open.size() >= limits.most && !makeRoom()) {
            close(connection, "there are " + limits.most + " connections already, and all are in use");
            return;
        }
        open.put(connection, new Use(account, meter, monotonicMs.getAsLong(), limits.firstRequestMs));
        connection.closeHandler(closed -> open.remove(connection));
    }

    /** A request's head is there; it is answered when its response has ended or its connection is gone. */
    void asked(HttpServerRequest request) {
        Use use = open.get(request.connection());
        if (use == null) {
            return; // too many: it is being closed
        }
        use.request = request;
        use.kind = kindOf(request);
        use.hasStalled = false;
        request.response().endHandler(ended -> {
            use.idleSinceMs = monotonicMs.getAsLong();
            use.mostIdleMs = limits.idleMs;
            // The next request may have begun while this answer was written.
            if (request.equals(use.request)) {
                use.request = null;
            }
        });
    }

    /**
     * Whether a request may keep its connection in use. The last 1/8 of the connections is for addresses with few
     * requests, the last 1/16 for their scrapes and questions, and the last 1/32 for health, which does not ask here.
     */
    boolean hasPlaceFor(HttpServerRequest request) {
        if (open.size() <= limits.most - limits.most / 8) {
            return true;
        }
        ClientAccount client = ClientAccount.of(request);
        String kind = kindOf(request);
        int free = limits.most;
        int alike = 0;
        for (Use use : open.values()) {
            if (!use.account.equals(client) && !use.mayBeReplaced()) {
                free--;
                alike += use.account.address.equals(client.address) && use.kind.equals(kind) ? 1 : 0;
            }
        }
        return free > limits.most / (alike >= FEW_REQUESTS ? 8 : kind.isEmpty() ? 16 : 32);
    }

    private static String kindOf(HttpServerRequest request) {
        String path = String.valueOf(request.path());
        return VITAL_PATHS.contains(path) ? path : "";
    }

    String whyNoPlace() {
        return "nearly all " + limits.most + " HTTP connections of this node are in use";
    }

    void checkAll() {
        open.forEach((connection, use) -> use.account.onLoop(() -> check(connection, use)));
    }

    private void check(HttpConnection connection, Use use) {
        long nowMs = monotonicMs.getAsLong();
        SendProgress sent = SendProgress.of(context(connection).channel());
        // Without a message, the bytes wait for their turn and not for the client.
        boolean mustRead = sent.message() != 0;
        boolean mustSend = sent.unsentBytes() == 0 && !use.hasWholeRequest();
        Object progress = mustRead ? sent : use.meter.receivedBytes();
        if (!(mustRead || mustSend) || !progress.equals(use.progress)) {
            use.progress = progress;
            use.progressMs = nowMs;
        }
        long stalledMs = nowMs - use.progressMs;
        use.hasStalled = stalledMs >= limits.stallMs;
        String wanted = use.hasStalled ? use.account.whyWanted() : null;
        if (wanted != null) {
            use.account.close(
                    "it has " + (mustRead ? "read" : "sent") + " nothing for " + limits.stallMs + " ms, and " + wanted);
        } else if (mustRead && stalledMs >= limits.idleMs) {
            close(connection, "it has not read its answer for " + limits.idleMs + " ms");
        } else if (!mustRead && use.isIdle() && nowMs - use.idleSinceMs >= use.mostIdleMs) {
            close(connection, "no request for " + use.mostIdleMs + " ms");
        }
    }

    private boolean makeRoom() {
        HttpConnection idlest = null;
        long since = Long.MAX_VALUE;
        for (Map.Entry<HttpConnection, Use> each : open.entrySet()) {
            Use use = each.getValue();
            if (use.mayBeReplaced() && use.idleSinceMs < since) {
                idlest = each.getKey();
                since = use.idleSinceMs;
            }
        }
        return closed(idlest);
    }

    private boolean closed(@Nullable HttpConnection connection) {
        if (connection == null || open.remove(connection) == null) {
            return false;
        }
        close(connection, "another needs its place");
        return true;
    }

    private void close(HttpConnection connection, String reason) {
        open.remove(connection);
        LOG.debug("Closing {}: {}", connection.remoteAddress(), reason);
        abort(connection);
    }

    /**
     * Closes a connection at once. Vert.x does so when all that was written has been read: with a client that does not
     * read, never. Its own handler is therefore passed by.
     */
    static void abort(HttpConnection connection) {
        ChannelFuture unused = context(connection).close();
    }

    static ChannelHandlerContext context(HttpConnection connection) {
        return ((ConnectionBase) connection).channelHandlerContext();
    }
}
