package io.highwater.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Amazon's services that give credentials, and a bucket that takes only the newest ones. The tokens with which a client
 * asks for credentials are replaced together with them.
 */
final class AwsOnLoopback implements AutoCloseable {
    /** As the answers state it. Only {@link #replaceAll} ends it, so that a slow client is not refused. */
    static final Duration LIFETIME = Duration.ofSeconds(2);

    /** The key that may assume the role, and the token that renews a session. Neither opens the bucket. */
    static final String LASTING = "lasting";

    private final BucketWithRights bucket = new BucketWithRights(Set.of());
    private final AtomicInteger generation = new AtomicInteger();
    private final HttpServer server;

    AwsOnLoopback() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/bucket", this::serveBucket);
        server.createContext("/", this::giveCredentials);
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    String keyId() {
        return "key-" + generation.get();
    }

    String token() {
        return "token-" + generation.get();
    }

    void replaceAll() {
        generation.incrementAndGet();
    }

    Set<String> objects() {
        return bucket.objects.keySet();
    }

    /** As a process prints them, and as the endpoint of a container gives them. */
    String credentialsAsJson() {
        return """
                {"Version": 1, "AccessKeyId": "%s", "SecretAccessKey": "s", "SessionToken": "t", "Token": "t",
                 "Expiration": "%s"}""".formatted(keyId(), end());
    }

    @Override
    public void close() {
        server.stop(0);
    }

    private void serveBucket(HttpExchange exchange) throws IOException {
        if (String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"))
                .contains("Credential=" + keyId() + "/")) {
            bucket.handle(exchange);
        } else {
            exchange.getRequestBody().readAllBytes();
            answer(exchange, 400, "<Error><Code>ExpiredToken</Code><Message>No</Message></Error>");
        }
    }

    private void giveCredentials(HttpExchange exchange) throws IOException {
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        String path = exchange.getRequestURI().getPath();
        String action = path.equals("/") ? body.replaceFirst(".*Action=(\\w+).*", "$1") : path;
        String proof = Set.of("AssumeRole", "/token", "/v1/token").contains(action) ? LASTING : token();
        if (!(body + exchange.getRequestHeaders().values()).contains(proof)) {
            answer(exchange, 403, "{}");
            return;
        }
        answer(
                exchange,
                200,
                switch (action) {
                    case "/container" -> credentialsAsJson();
                    case "/token" -> """
                    {"accessToken": "%s", "expiresIn": %d, "refreshToken": "%s"}""".formatted(token(), LIFETIME.toSeconds(), LASTING);
                    case "/federation/credentials" -> """
                    {"roleCredentials": {"accessKeyId": "%s", "secretAccessKey": "s", "sessionToken": "t",
                     "expiration": %d}}""".formatted(keyId(), end().toEpochMilli());
                    case "/v1/token" -> """
                    {"accessToken": {"accessKeyId": "%s", "secretAccessKey": "s", "sessionToken": "t"},
                     "tokenType": "aws_sigv4", "expiresIn": %d, "refreshToken": "%s"}""".formatted(keyId(), LIFETIME.toSeconds(), LASTING);
                    default -> """
                    <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%2$s</AccessKeyId>
                    <SecretAccessKey>s</SecretAccessKey><SessionToken>t</SessionToken><Expiration>%3$s</Expiration>
                    </Credentials></%1$sResult></%1$sResponse>""".formatted(action, keyId(), end());
                });
    }

    private static Instant end() {
        return Instant.ofEpochMilli(System.currentTimeMillis()).plus(LIFETIME);
    }

    private static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }
}
