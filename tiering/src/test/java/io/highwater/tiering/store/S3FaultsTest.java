package io.highwater.tiering.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.highwater.tiering.store.BucketWithRights.Right;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Against a server on loopback that misbehaves in ways that SeaweedFS cannot be asked to. */
@Tag("long")
class S3FaultsTest {
    private static final int NO_LIMIT_MS = 999_999_999;

    /** Each test has a port of its own, because the JDK keeps connections to the servers of earlier ones. */
    private static final AtomicInteger NEXT_PORT = new AtomicInteger(29_700);

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicInteger requests = new AtomicInteger();
    private HttpServer server;

    @BeforeEach
    void startServer() throws IOException {
        System.setProperty("aws.disableEc2Metadata", "true");
        server = HttpServer.create();
        while (server.getAddress() == null) {
            int port = NEXT_PORT.getAndIncrement();
            try {
                server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
            } catch (BindException e) {
                assertThat(port).as("a free port").isLessThan(29_800);
            }
        }
        server.setExecutor(threads);
        server.start();
    }

    @AfterEach
    void stopServer() {
        threads.shutdownNow();
        server.stop(0);
    }

    @Test
    void anInterruptEndsAReadInTheMiddleOfItsBody() throws Exception {
        Thread reader = Thread.currentThread();
        try (ObjectStore store = store(NO_LIMIT_MS, exchange -> {
            send(exchange, "01234");
            reader.interrupt();
            stall();
        })) {
            assertThatThrownBy(() -> store.get("key", 10, 10))
                    .hasMessageContainingAll("s3://bucket/key", "interrupted");

            assertThat(Thread.interrupted()).isTrue();
        }
    }

    @Test
    void anUploadThatTheServerDoesNotTakeTimesOut() throws Exception {
        try (ObjectStore store = store(500, exchange -> stall())) {
            assertThatThrownBy(() -> store.put("key", new byte[32 << 20])).hasMessageContaining("timed out");
        }
    }

    @Test
    void aSlowDownAndABrokenBodyAreTriedAgain() throws Exception {
        try (ObjectStore store = store(NO_LIMIT_MS, exchange -> {
            switch (requests.incrementAndGet()) {
                case 1 -> exchange.sendResponseHeaders(503, -1);
                case 2 -> send(exchange, "01234");
                default -> send(exchange, "0123456789");
            }
            exchange.close();
        })) {
            assertThat(store.get("key", 10, 10)).hasContent("0123456789");
            assertThat(requests).hasValue(3);
        }
    }

    @Test
    void anUploadHasItsChecksumAndTheHeadersOfTheSettings() throws Exception {
        Map<String, String> headers = new ConcurrentHashMap<>();
        server.createContext("/", exchange -> {
            exchange.getRequestHeaders()
                    .forEach((name, values) -> headers.put(name.toLowerCase(Locale.ROOT), values.get(0)));
            exchange.getRequestBody().readAllBytes();
            exchange.getResponseHeaders().add("ETag", "\"tag\"");
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });

        try (ObjectStore store = ObjectStores.open(Map.of(
                "address", address(),
                "storage.aws.access.key.id", "test",
                "storage.aws.secret.access.key", "test-only",
                "storage.aws.secret.session.token", "for-now",
                "storage.s3.storage.class", "STANDARD_IA",
                "storage.s3.sse.kms.key.id", "alias/kafka"))) {
            store.put("a.log", "abc".getBytes(UTF_8));
        }

        assertThat(headers)
                .containsEntry("content-md5", "kAFQmDzST7DWlj99KOF/cg==")
                .containsEntry("x-amz-security-token", "for-now")
                .containsEntry("x-amz-storage-class", "STANDARD_IA")
                .containsEntry("x-amz-server-side-encryption", "aws:kms")
                .containsEntry("x-amz-server-side-encryption-aws-kms-key-id", "alias/kafka");
    }

    @Test
    void anotherRangeThanWasAskedForIsAnError() throws Exception {
        try (ObjectStore store = store(NO_LIMIT_MS, exchange -> {
            send(exchange, "0123456789");
            exchange.close();
        })) {
            assertThatThrownBy(() -> store.get("key", 50, 10)).hasMessageContaining("the range that was asked for");
        }
    }

    @Test
    void tenReadersKeepTheirConnections() throws Exception {
        Set<Integer> clientPorts = ConcurrentHashMap.newKeySet();
        CyclicBarrier allAsk = new CyclicBarrier(10);
        try (ObjectStore store = store(NO_LIMIT_MS, exchange -> {
            requests.incrementAndGet();
            clientPorts.add(exchange.getRemoteAddress().getPort());
            try {
                allAsk.await(1, TimeUnit.MINUTES);
            } catch (InterruptedException | BrokenBarrierException | TimeoutException e) {
                throw new IOException(e);
            }
            send(exchange, "0123456789");
            exchange.close();
        })) {
            Callable<byte[]> read = () -> StoreContract.all(store.get("key", 10, 10));
            for (int round = 0; round < 3; round++) {
                for (Future<byte[]> bytes : threads.invokeAll(Collections.nCopies(10, read), 2, TimeUnit.MINUTES)) {
                    assertThat(bytes.get()).hasSize(10);
                }
            }
        }

        assertThat(requests).hasValue(30);
        assertThat(clientPorts).hasSize(10);
    }

    @Test
    void theProbeHasATimeLimit() {
        server.createContext("/", exchange -> stall());
        Map<String, String> broker = Map.of(
                "highwater.tiered.store", address(),
                "rsm.config.storage.aws.access.key.id", "test",
                "rsm.config.storage.aws.secret.access.key", "test-only");

        assertThat(StoreProbe.run(broker, 1, Duration.ofMillis(200)))
                .contains("the tiered store does not answer within 200 ms");
    }

    @ParameterizedTest
    @EnumSource
    void theProbeNamesEachRightThatIsWithheldAndLeavesNothing(Right right) {
        BucketWithRights bucket = new BucketWithRights(Set.of(right));

        assertThat(probe(bucket).orElse("no fault"))
                .contains("403 AccessDenied")
                .containsPattern(
                        switch (right) {
                            case LIST -> "cannot list .*s3:ListBucket";
                            case SEE_MISSING -> "a missing object is not reported as missing.*s3:ListBucket";
                            case WRITE, WRITE_IN_CLASS -> "cannot write .*s3:PutObject";
                            case READ -> "work: cannot read .*s3:GetObject";
                            case DELETE -> "cannot delete .*s3:DeleteObject";
                        });
        assertThat(bucket.objects).isEmpty();
    }

    @Test
    void theProbeAcceptsALoginWithAllRights() {
        BucketWithRights bucket = new BucketWithRights(Set.of());

        assertThat(probe(bucket)).isEmpty();
        assertThat(bucket.objects).isEmpty();
    }

    @Test
    void theProbeAcceptsAStoreThatStillServesADeletedObject() {
        BucketWithRights bucket = new BucketWithRights(Set.of());
        HttpHandler cache = exchange -> {
            if (exchange.getRequestMethod().equals("DELETE")) {
                try (exchange) {
                    exchange.sendResponseHeaders(204, -1);
                }
            } else {
                bucket.handle(exchange);
            }
        };

        assertThat(probe(cache)).isEmpty();
    }

    private Optional<String> probe(HttpHandler bucket) {
        server.createContext("/", bucket);
        Map<String, String> broker = Map.of(
                "highwater.tiered.store", address(),
                "rsm.config.storage.s3.storage.class", "STANDARD_IA",
                "rsm.config.storage.aws.access.key.id", "test",
                "rsm.config.storage.aws.secret.access.key", "test-only");
        return StoreProbe.run(broker, 1, Duration.ofMinutes(2));
    }

    private ObjectStore store(int limitMs, HttpHandler handler) {
        server.createContext("/", handler);
        return ObjectStores.open(Map.of(
                "address",
                address(),
                "storage.aws.access.key.id",
                "test",
                "storage.aws.secret.access.key",
                "test-only",
                "storage.s3.api.call.timeout",
                limitMs));
    }

    private String address() {
        return "s3://bucket?region=us-east-1&endpoint=http://127.0.0.1:"
                + server.getAddress().getPort();
    }

    /** Promises bytes 10 to 19. */
    private static void send(HttpExchange exchange, String body) throws IOException {
        exchange.getResponseHeaders().add("Content-Range", "bytes 10-19/100");
        exchange.getResponseHeaders().add("Keep-Alive", "timeout=120");
        exchange.sendResponseHeaders(206, 10);
        exchange.getResponseBody().write(body.getBytes(UTF_8));
        exchange.getResponseBody().flush();
    }

    /** Until the test ends. */
    private static void stall() {
        try {
            TimeUnit.MINUTES.sleep(10);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
