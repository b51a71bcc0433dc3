package io.highwater.itests.security;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.highwater.itests.backup.MemoryBucket;
import io.highwater.itests.backup.MemoryBucket.Reaction;
import io.highwater.itests.rig.Ports;
import io.highwater.tiering.store.SeaweedFs;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;

/** A bucket that refuses expired credentials, and a container's endpoint that gives new ones. Both are on loopback. */
final class ExpiringBucket implements AutoCloseable {
    /** May be short, because a broker repeats an upload that was refused. */
    private static final Duration LIFETIME = Duration.ofSeconds(5);

    private final MemoryBucket bucket = new MemoryBucket();
    private final HttpServer credentials = HttpServer.create(
            new InetSocketAddress(
                    InetAddress.getLoopbackAddress(), Ports.free(1).get(0)),
            0);
    private final AtomicInteger segments = new AtomicInteger();

    ExpiringBucket() throws IOException {
        bucket.follow(this::check);
        credentials.createContext("/", ExpiringBucket::giveCredentials);
        credentials.start();
    }

    String address() {
        return bucket.address();
    }

    /** With these, a node asks this endpoint, and neither this machine's profiles nor its instance metadata. */
    String[] javaOptions() {
        return new String[] {
            SeaweedFs.JVM_OPTION,
            "-Daws.configFile=none",
            "-Daws.sharedCredentialsFile=none",
            "-Daws.containerCredentialsFullUri=http://127.0.0.1:"
                    + credentials.getAddress().getPort()
        };
    }

    /** Waits until it has accepted another segment. */
    void awaitUpload() {
        int before = segments.get();
        SecuredCluster.eventually().until(() -> segments.get() > before);
    }

    @Override
    public void close() {
        credentials.stop(0);
        bucket.close();
    }

    private Reaction check(MemoryBucket.Request request) {
        if (Long.parseLong(request.keyId()) < System.currentTimeMillis()) {
            return Reaction.EXPIRED;
        }
        if (request.method().equals("PUT") && request.key().endsWith(".log")) {
            segments.incrementAndGet();
        }
        return Reaction.SERVE;
    }

    /** The id of a key is the time at which it expires. */
    private static void giveCredentials(HttpExchange exchange) throws IOException {
        long endMs = System.currentTimeMillis() + LIFETIME.toMillis();
        byte[] body = """
                {"AccessKeyId": "%d", "SecretAccessKey": "s", "Token": "t", "Expiration": "%s"}
                """.formatted(endMs, Instant.ofEpochMilli(endMs)).getBytes(UTF_8);
        try (exchange) {
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
