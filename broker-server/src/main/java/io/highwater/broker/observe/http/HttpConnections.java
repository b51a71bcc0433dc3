package io.highwater.broker.observe.http;

import io.highwater.broker.security.RefusedClientLog;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServer;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections. Their number is limited, and so is the time without a request: the connection of a client that
 * sends its request byte by byte, or nothing, is closed. So is that of a client that does not read its answer. One
 * connection too many replaces the one that has been without a whole request for longest. Each has a
 * {@link ClientAccount}. Event loops.
 */
final class HttpConnections {
    private static final Logger LOG = LoggerFactory.getLogger(HttpConnections.class);

    private final Limits limits;
    private final LongSupplier monotonicMs;
    private final HttpMemory memory;
    private final RefusedClientLog closings = new RefusedClientLog(LOG, "closed an HTTP connection of");
    private final LoopShares shares = new LoopShares(closings);
    private final Map<HttpConnection, Use> open = new ConcurrentHashMap<>();
    private volatile long timer = -1;

    /**
     * The limits.
     *
     * @param most connections at once
     * @param firstRequestMs from the connection to the end of the first request's head
     * @param idleMs from the end of an answer to the end of the next request's head
     * @param unreadMs how long the socket may stay full because the client does not read
     * @param lookMs how often connections are checked
     */
    record Limits(int most, long firstRequestMs, long idleMs, long unreadMs, long lookMs) {
        /**
         * Prometheus sends its next request within a minute, and brokers close connections that they have not used for
         * as long.
         */
        static final Limits USUAL = new Limits(512, 10_000, 120_000, 30_000, 2_000);
    }

    /** One connection. */
    private static final class Use {
        /** The request that is being answered, if any. */
        volatile @Nullable HttpServerRequest request;

        /** Since when its socket has been seen full each time; -1 if it was not. */
        long fullSinceMs = -1;

        volatile long idleSinceMs;
        volatile long mostIdleMs;

        Use(long nowMs, long mostIdleMs) {
            this.idleSinceMs = nowMs;
            this.mostIdleMs = mostIdleMs;
        }

        boolean isIdle() {
            return request == null;
        }

        /** Also while a request waits for its body or for the check of its rights, which anybody can bring about. */
        boolean mayBeReplaced() {
            HttpServerRequest current = request;
            return current == null || !current.isEnded();
        }
    }

    HttpConnections(Limits limits) {
        this(limits, () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));
    }

    HttpConnections(Limits limits, LongSupplier monotonicMs) {
        this(limits, HttpMemory.ofHeap(Runtime.getRuntime().maxMemory(), monotonicMs), monotonicMs);
    }

    HttpConnections(Limits limits, HttpMemory memory, LongSupplier monotonicMs) {
        this.memory = memory;
        this.limits = limits;
        this.monotonicMs = monotonicMs;
    }

    /** Begins to check them. */
    void watch(Vertx vertx) {
        timer = vertx.setPeriodic(limits.lookMs, now -> closeIdle());
    }

    /** Ends the checks. */
    void stop(Vertx vertx) {
        vertx.cancelTimer(timer);
    }

    /** The port is open. */
    void listening(HttpServer server, boolean isEncrypted) {
        try {
            shares.install(AcceptingSocket.of(server), isEncrypted);
        } catch (ReflectiveOperationException | ClassCastException e) {
            LOG.warn(
                    "One client can take all of the thread that serves HTTP, with this version of Vert.x: {}",
                    e.toString());
        }
    }

    void opened(HttpConnection connection) {
        connection.exceptionHandler(
                cause -> LOG.debug("{} broke its connection: {}", connection.remoteAddress(), cause.toString()));
        ChannelHandlerContext context = context(connection);
        shares.meterAnswers(context);
        RequestMeter.install(context, new ClientAccount(context.channel(), memory, closings));
        if (open.size() >= limits.most && !makeRoom()) {
            close(connection, "there are " + limits.most + " connections already, and all are in use");
            return;
        }
        open.put(connection, new Use(monotonicMs.getAsLong(), limits.firstRequestMs));
        connection.closeHandler(closed -> open.remove(connection));
    }

    /** A request's head is there; it is answered when its response has ended or its connection is gone. */
    void asked(HttpServerRequest request) {
        Use use = open.get(request.connection());
        if (use == null) {
            return; // too many: it is being closed
        }
        use.request = request;
        request.response().endHandler(ended -> {
            use.idleSinceMs = monotonicMs.getAsLong();
            use.mostIdleMs = limits.idleMs;
            // The next request may have begun while this answer was written.
            if (request.equals(use.request)) {
                use.request = null;
            }
        });
    }

    /** How many there are. */
    int count() {
        return open.size();
    }

    private void closeIdle() {
        long nowMs = monotonicMs.getAsLong();
        open.forEach((connection, use) -> {
            if (use.isIdle() && nowMs - use.idleSinceMs >= use.mostIdleMs) {
                close(connection, "no request for " + use.mostIdleMs + " ms");
            } else if (context(connection).channel().isWritable()) {
                use.fullSinceMs = -1;
            } else if (use.fullSinceMs < 0) {
                use.fullSinceMs = nowMs;
            } else if (nowMs - use.fullSinceMs >= limits.unreadMs) {
                close(connection, "it has not read its answer for " + limits.unreadMs + " ms");
            }
        });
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
