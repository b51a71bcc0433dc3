package io.highwater.itests.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.highwater.itests.rig.Ports;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A stand-in for S3 on loopback, whose objects can be copied and put back, and whose requests a test can disturb. */
public final class MemoryBucket implements AutoCloseable {
    private static final String PATH = "/bucket/";
    private static final int KEYS_PER_PAGE = 20;

    /** The id of its key tells who has sent it. */
    public record Request(String keyId, String method, String key) {
        boolean changes() {
            return method.equals("PUT") || method.equals("DELETE");
        }
    }

    public enum Reaction {
        SERVE,
        /** Refuses it as Ceph does when a bucket is full. */
        FULL,
        /** Refuses it for its credentials, which have expired. */
        EXPIRED,
        /** Neither does nor answers it. */
        HANG,
        /** Does it, and never answers. */
        LOSE_ANSWER,
        /** Answers with 500. */
        ERROR,
        /** Answers with 503. */
        SLOW_DOWN,
        /** Closes the connection. */
        CLOSE,
        /** Does it, and closes the connection. */
        CLOSE_AFTERWARDS,
        /** Does it, and closes the connection after the headers. */
        NO_BODY,
        /** The same after half of the body. */
        HALF_BODY,
        /** Does it, and falls silent after half of the body. */
        STALLED_BODY
    }

    /** Called before each request is served, from several threads. */
    public interface Script {
        Reaction on(Request request);
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Response(int status, byte[] body) {
        static Response error(int status, String code) {
            return new Response(
                    status,
                    "<Error><Code>%s</Code><Message>%1$s</Message></Error>"
                            .formatted(code)
                            .getBytes(UTF_8));
        }
    }

    static {
        System.setProperty("aws.disableEc2Metadata", "true");
        System.setProperty("sun.net.httpserver.nodelay", "true"); // or each response waits for a delayed ACK
    }

    private final NavigableMap<String, byte[]> objects = new TreeMap<>();
    private final Set<String> archived = new HashSet<>();
    private boolean isWriteOnce;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final HttpServer server;
    private volatile Script script = request -> Reaction.SERVE;
    private Consumer<Map<String, byte[]>> observer = changed -> {};

    public MemoryBucket() throws IOException {
        server = HttpServer.create(
                new InetSocketAddress(
                        InetAddress.getLoopbackAddress(), Ports.free(1).get(0)),
                0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    public String address() {
        return "s3://bucket/site?region=us-east-1&endpoint=http://127.0.0.1:"
                + server.getAddress().getPort();
    }

    BackupCommands commandsOf(String keyId) {
        return BackupCommands.ofBucket(address(), keyId, "test-only");
    }

    public void follow(Script next) {
        script = next;
    }

    /** As a lifecycle rule that moves objects to Glacier. */
    synchronized void archive(Predicate<String> keys) {
        objects.keySet().stream().filter(keys).forEach(archived::add);
    }

    synchronized void refuseOverwrites() {
        isWriteOnce = true;
    }

    void heal() {
        follow(request -> Reaction.SERVE);
    }

    /** The observer gets a copy of all objects. */
    synchronized void afterEachChange(Consumer<Map<String, byte[]>> next) {
        observer = next;
    }

    synchronized Map<String, byte[]> objects() {
        return new TreeMap<>(objects);
    }

    synchronized void reset(Map<String, byte[]> to) {
        objects.clear();
        objects.putAll(to);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }

    private void handle(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        Request request = new Request(
                header(exchange, "Authorization").replaceFirst(".*Credential=([^/]*).*", "$1"),
                exchange.getRequestMethod(),
                path.substring(Math.min(path.length(), PATH.length())));
        byte[] body = exchange.getRequestBody().readAllBytes();
        Reaction reaction = script.on(request);
        switch (reaction) {
            case SERVE -> send(exchange, serve(request, body, exchange));
            case FULL -> send(exchange, Response.error(403, "QuotaExceeded"));
            case EXPIRED -> send(exchange, Response.error(400, "ExpiredToken"));
            case LOSE_ANSWER -> serve(request, body, exchange);
            case HANG -> {}
            case ERROR -> send(exchange, Response.error(500, "InternalError"));
            case SLOW_DOWN -> send(exchange, Response.error(503, "SlowDown"));
            case CLOSE -> throw new IOException("the server closes the connection");
            case CLOSE_AFTERWARDS -> {
                serve(request, body, exchange);
                throw new IOException("the server closes the connection");
            }
            case NO_BODY, HALF_BODY -> {
                sendPart(exchange, serve(request, body, exchange), reaction == Reaction.NO_BODY ? 0 : 0.5);
                throw new IOException("the server closes the connection");
            }
            case STALLED_BODY -> sendPart(exchange, serve(request, body, exchange), 0.5);
        }
    }

    private synchronized Response serve(Request request, byte[] body, HttpExchange exchange) {
        if (request.method().equals("PUT")) {
            if (isWriteOnce && objects.containsKey(request.key())) {
                return Response.error(403, "RetentionPolicyNotMet");
            }
            boolean hasChunks = header(exchange, "x-amz-content-sha256").startsWith("STREAMING");
            objects.put(request.key(), hasChunks ? withoutChunkHeads(body) : body);
            observer.accept(objects());
            return new Response(200, new byte[0]);
        } else if (request.method().equals("DELETE")) {
            objects.remove(request.key());
            observer.accept(objects());
            return new Response(204, new byte[0]);
        }
        return request.key().isEmpty() ? list(exchange.getRequestURI().getRawQuery()) : get(request.key(), exchange);
    }

    private Response get(String key, HttpExchange exchange) {
        byte[] object = objects.get(key);
        if (object == null) {
            return Response.error(404, "NoSuchKey");
        }
        if (archived.contains(key)) {
            return Response.error(403, "InvalidObjectState");
        }
        String[] range = header(exchange, "Range").split("[=-]", -1);
        int from = Integer.parseInt(range[1]);
        int end = (int) Math.min(object.length, Long.parseLong(range[2]) + 1);
        if (from >= end) {
            return Response.error(416, "InvalidRange");
        }
        exchange.getResponseHeaders().set("Content-Range", "bytes %d-%d/%d".formatted(from, end - 1, object.length));
        return new Response(206, Arrays.copyOfRange(object, from, end));
    }

    private Response list(String query) {
        Map<String, String> asked = new HashMap<>();
        for (String pair : query.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            asked.put(parts[0], URLDecoder.decode(parts[1], UTF_8));
        }
        List<String> keys = objects.tailMap(asked.getOrDefault("continuation-token", ""), false).keySet().stream()
                .filter(key -> key.startsWith(asked.getOrDefault("prefix", "")))
                .toList();
        StringBuilder page = new StringBuilder("<ListBucketResult>");
        keys.stream()
                .limit(KEYS_PER_PAGE)
                .forEach(key ->
                        page.append("<Contents><Key>%s</Key><Size>%d</Size><StorageClass>%s</StorageClass></Contents>"
                                .formatted(
                                        key,
                                        Objects.requireNonNull(objects.get(key)).length,
                                        archived.contains(key) ? "GLACIER" : "STANDARD")));
        if (keys.size() > KEYS_PER_PAGE) {
            page.append("<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>"
                    .formatted(keys.get(KEYS_PER_PAGE - 1)));
        }
        return new Response(200, page.append("</ListBucketResult>").toString().getBytes(UTF_8));
    }

    /** Each chunk is {@code SIZE;chunk-signature=...}, a line end, its bytes and a line end. */
    private static byte[] withoutChunkHeads(byte[] body) {
        String text = new String(body, ISO_8859_1);
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (int position = 0; position < body.length; ) {
            int size = Integer.parseInt(text, position, text.indexOf(';', position), 16);
            int start = text.indexOf('\n', position) + 1;
            content.write(body, start, size);
            position = start + size + 2;
        }
        return content.toByteArray();
    }

    private static String header(HttpExchange exchange, String name) {
        return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
    }

    /** Of a response without a body, nothing is sent. */
    private static void sendPart(HttpExchange exchange, Response response, double part) throws IOException {
        if (response.body().length > 0) {
            exchange.sendResponseHeaders(response.status(), response.body().length);
            exchange.getResponseBody().write(response.body(), 0, (int) (part * response.body().length));
            exchange.getResponseBody().flush();
        }
    }

    private static void send(HttpExchange exchange, Response response) throws IOException {
        try (exchange) {
            if (exchange.getRequestMethod().equals("PUT") && response.status() == 200) {
                exchange.getResponseHeaders().add("ETag", "\"tag\"");
            }
            exchange.sendResponseHeaders(response.status(), response.body().length == 0 ? -1 : response.body().length);
            exchange.getResponseBody().write(response.body());
        }
    }
}
