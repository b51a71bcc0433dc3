package io.highwater.broker.observe.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.broker.metrics.Dialects;
import io.highwater.broker.metrics.Metrics;
import io.vertx.core.Vertx;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/** An HTTP port with little memory and a clock that stands still, and plain sockets to it. */
final class SmallEndpoint implements AutoCloseable {
    static final int UNCHECKED_BYTES = 256 << 10;
    static final int MAIN_BYTES = 10 << 20;

    final AtomicLong nowMs = new AtomicLong();
    final HttpMemory memory = new HttpMemory(UNCHECKED_BYTES, MAIN_BYTES, nowMs::get);
    final AnswerThread thread = new AnswerThread();
    final Metrics metrics = new Metrics(1, Dialects.usual());

    private final Vertx vertx = Vertx.vertx();
    private final List<Socket> sockets = new ArrayList<>();
    private int port;

    void start(HttpRoutes routes) {
        HttpConnections connections = new HttpConnections(HttpConnections.Limits.USUAL, memory, nowMs::get);
        port = new HttpEndpoint(vertx, metrics, () -> null, HttpSecurity.NONE, null, List.of(routes), connections)
                .start("127.0.0.1", 0)
                .await();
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
        for (int i = 0; i < length; i++) {
            answer.append((char) reader.read());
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
