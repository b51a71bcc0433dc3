package io.highwater.tiering.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A bucket in memory that refuses what its login may not do, in the way that Amazon documents. */
final class BucketWithRights implements HttpHandler {
    /** What a bucket's policy can withhold. */
    enum Right {
        LIST,
        /** Without the right to list the whole bucket, a missing key gives 403 instead of 404. */
        SEE_MISSING,
        WRITE,
        /** A policy can forbid a storage class. */
        WRITE_IN_CLASS,
        READ,
        DELETE
    }

    final Map<String, byte[]> objects = new ConcurrentHashMap<>();
    private final Set<Right> withheld;

    BucketWithRights(Set<Right> withheld) {
        this.withheld = withheld;
    }

    @Override
    public void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestURI().getPath();
            byte[] body = exchange.getRequestBody().readAllBytes();
            if (needs(exchange, key).stream().anyMatch(withheld::contains)) {
                refuse(exchange, 403, "AccessDenied");
            } else if (isListing(exchange)) {
                answer(exchange, 200, "<ListBucketResult></ListBucketResult>".getBytes(ISO_8859_1));
            } else if (exchange.getRequestMethod().equals("PUT")) {
                objects.put(key, withoutSignatures(exchange, body));
                exchange.getResponseHeaders().add("ETag", "\"tag\"");
                exchange.sendResponseHeaders(200, -1);
            } else if (exchange.getRequestMethod().equals("DELETE")) {
                objects.remove(key);
                exchange.sendResponseHeaders(204, -1);
            } else {
                read(exchange, key);
            }
        }
    }

    private Set<Right> needs(HttpExchange exchange, String key) {
        if (isListing(exchange)) {
            return Set.of(Right.LIST);
        }
        return switch (exchange.getRequestMethod()) {
            case "PUT" ->
                exchange.getRequestHeaders().containsKey("x-amz-storage-class")
                        ? Set.of(Right.WRITE, Right.WRITE_IN_CLASS)
                        : Set.of(Right.WRITE);
            case "DELETE" -> Set.of(Right.DELETE);
            default ->
                objects.containsKey(key) ? Set.of(Right.READ) : Set.of(Right.READ, Right.LIST, Right.SEE_MISSING);
        };
    }

    private static boolean isListing(HttpExchange exchange) {
        return String.valueOf(exchange.getRequestURI().getQuery()).contains("list-type");
    }

    private void read(HttpExchange exchange, String key) throws IOException {
        byte[] object = objects.get(key);
        if (object == null) {
            refuse(exchange, 404, "NoSuchKey");
            return;
        }
        String[] range = exchange.getRequestHeaders().getFirst("Range").split("[=-]", -1);
        int first = Integer.parseInt(range[1]);
        int last = Math.min(Integer.parseInt(range[2]), object.length - 1);
        exchange.getResponseHeaders().add("Content-Range", "bytes " + first + "-" + last + "/" + object.length);
        answer(exchange, 206, Arrays.copyOfRange(object, first, last + 1));
    }

    /** Without TLS, the SDK signs each chunk. A small object has only one. */
    private static byte[] withoutSignatures(HttpExchange exchange, byte[] body) {
        String length = exchange.getRequestHeaders().getFirst("x-amz-decoded-content-length");
        if (length == null) {
            return body;
        }
        int start = new String(body, ISO_8859_1).indexOf('\n') + 1;
        return Arrays.copyOfRange(body, start, start + Integer.parseInt(length));
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        answer(
                exchange,
                status,
                ("<Error><Code>" + code + "</Code><Message>No</Message></Error>").getBytes(ISO_8859_1));
    }

    private static void answer(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }
}
