package io.highwater.broker.observe.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.scheduling.Clock;
import io.vertx.core.Context;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** An HTTP port with little memory and a clock that stands still, and plain sockets to it. */
final class SmallEndpoint implements AutoCloseable {
    /** Of requests, and of answers. */
    static final int POOL_BYTES = 8 << 20;

    static final int CONNECTIONS = 128;
    static final long STALL_MS = 5_000;

    private static final long NEVER_MS = 100_000_000;

    /** A pool that was short stays so. */
    private static final Clock STANDING = new Clock() {
        @Override
        public long wallMs() {
            return 0;
        }

        @Override
        public long monotonicMs() {
            return 0;
        }
    };

    final MemoryBudget memory = new MemoryBudget(8L * POOL_BYTES, STANDING, Clock.SYSTEM.delayed(MemoryBudget.TICK_MS));
    final AnswerThread thread = new AnswerThread(Clock.SYSTEM);
    final Metrics metrics = new Metrics(1, TestMetrics.USUAL);
    final Vertx vertx = Vertx.vertx();

    private final Context loop = vertx.getOrCreateContext();
    private final AtomicLong nowMs = new AtomicLong();
    private final HttpConnections connections = new HttpConnections(
            new HttpConnections.Limits(CONNECTIONS, NEVER_MS, NEVER_MS, STALL_MS, 10), memory, nowMs::get);
    private final Semaphore routed = new Semaphore(0);
    private final List<Socket> sockets = new ArrayList<>();
    private int port;

    void start(HttpRoutes routes) {
        start(routes, null);
    }

    void start(HttpRoutes routes, @Nullable HttpRights rights) {
        HttpRoutes counting = new HttpRoutes() {
            @Override
            public List<Route> routes() {
                return List.of();
            }

            @Override
            public void screen(HttpServerRequest request) {
                routed.release();
            }
        };
        port = new HttpEndpoint(
                        vertx, metrics, () -> null, HttpSecurity.NONE, rights, List.of(counting, routes), connections)
                .start(loop, "127.0.0.1", 0)
                .await();
    }

    /** Until so many more have reached the routes. */
    void awaitRequests(int count) throws InterruptedException {
        assertThat(routed.tryAcquire(count, 60, TimeUnit.SECONDS)).isTrue();
    }

    /** The connections are checked before and after this time. */
    void pass(long ms) {
        Promise<Void> checked = Promise.promise();
        loop.runOnContext(there -> {
            connections.checkAll();
            nowMs.addAndGet(ms);
            connections.checkAll();
            checked.complete();
        });
        checked.future().await();
    }

    long usedBytes() {
        return memory.pool(Pool.HTTP).usedBytes()
                + memory.pool(Pool.HTTP_REQUESTS).usedBytes();
    }

    /** Whether an answer has had to wait for room. */
    boolean isShort() {
        return memory.pool(Pool.HTTP).isShort();
    }

    static String get(String path) {
        return "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n";
    }

    /** On a new connection that takes little without being read. */
    Socket send(String text) throws IOException {
        Socket socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(16 << 10);
        socket.setSoTimeout(60_000);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write(text.getBytes(UTF_8));
        return socket;
    }

    /** The status and the body, if its length is announced and it is ASCII. */
    static String answer(Socket socket) throws IOException {
        BufferedReader reader = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
        StringBuilder answer = new StringBuilder(reader.readLine().split(" ", 3)[1]).append(' ');
        int length = 0;
        for (String line = reader.readLine(); !line.isEmpty(); line = reader.readLine()) {
            if (line.toLowerCase(Locale.ROOT).startsWith("content-length: ")) {
                length = Integer.parseInt(line.split(" ", 2)[1]);
            }
        }
        char[] piece = new char[8 << 10];
        while (length > 0) {
            int read = reader.read(piece, 0, Math.min(length, piece.length));
            assertThat(read).as("the connection is open").isPositive();
            answer.append(piece, 0, read);
            length -= read;
        }
        return answer.toString();
    }

    void hangUp() throws IOException {
        for (Socket each : sockets) {
            each.close();
        }
    }

    @Override
    public void close() throws IOException {
        hangUp();
        thread.close();
        vertx.close().await();
    }
}
