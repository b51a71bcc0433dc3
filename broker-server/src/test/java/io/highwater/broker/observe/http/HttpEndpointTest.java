package io.highwater.broker.observe.http;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.scheduling.Clock;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class HttpEndpointTest {
    private final Vertx vertx = Vertx.vertx();
    private final Metrics metrics = new Metrics(1, TestMetrics.USUAL);
    private final AtomicReference<@Nullable String> notReady = new AtomicReference<>();
    private final HttpEndpoint endpoint = new HttpEndpoint(
            vertx, metrics, notReady::get, HttpSecurity.NONE, null, List.of(), MemoryBudget.ofProcess(Clock.SYSTEM));
    private final int port = wait(endpoint.start(vertx.getOrCreateContext(), "127.0.0.1", 0));

    @AfterEach
    void close() {
        wait(endpoint.close());
        wait(vertx.close());
    }

    @Test
    void metricsAreTextForPrometheus() throws Exception {
        HttpResponse<String> answer = get("/metrics");

        assertThat(answer.statusCode()).isEqualTo(200);
        assertThat(answer.headers().firstValue("Content-Type")).hasValue("text/plain; version=0.0.4; charset=utf-8");
        assertThat(answer.body()).contains("jvm_memory_used_bytes").contains("highwater_network_bytes_in_total");
    }

    @Test
    void eachSocketIsAnnouncedBeforeItsFirstRequestIsAnswered() throws Exception {
        AtomicInteger sockets = new AtomicInteger();
        endpoint.onAccepted(socket -> sockets.incrementAndGet());

        get("/healthz");

        assertThat(sockets).hasValue(1);
    }

    /** Until its loop has run, the listening socket would accept connections without announcing them. */
    @Test
    void listeningWaitsForTheLoopThatAccepts() throws Exception {
        HttpServer server =
                wait(vertx.createHttpServer().requestHandler(request -> {}).listen(0, "127.0.0.1"));
        var connections =
                new HttpConnections(HttpConnections.Limits.USUAL, MemoryBudget.ofProcess(Clock.SYSTEM), () -> 0);
        CompletableFuture<Void> released = new CompletableFuture<>();
        AcceptingSocket.of(server).eventLoop().execute(released::join);

        Future<Void> listening = connections.listening(server);
        boolean wasEarly = listening.isComplete();
        released.complete(null);

        assertThat(wasEarly).isFalse();
        wait(listening);
    }

    /** An event loop that wrote half a million lines would serve nobody meanwhile. */
    @Test
    void aScrapeIsWrittenOnNoEventLoop() throws Exception {
        AtomicBoolean onLoop = new AtomicBoolean(true);
        metrics.add(out -> onLoop.set(Context.isOnEventLoopThread()));

        get("/metrics");

        assertThat(onLoop).isFalse();
    }

    @Test
    void moreThanFitsIntoMemoryAtOnceArrivesWhole() throws Exception {
        int lines = 100_000;
        metrics.add(out -> {
            out.gauge("many", "More than all pieces together");
            for (int i = 0; i < lines; i++) {
                out.partition("a-topic-with-a-name", i, i);
            }
        });

        String text = get("/metrics").body();

        assertThat(text.lines().filter(line -> line.startsWith("many{"))).hasSize(lines);
        assertThat(text).contains("many{topic=\"a-topic-with-a-name\",partition=\"99999\"} 99999\n");
    }

    @Test
    void aScrapeThatFailsOnItsWayIsNoScrape() {
        metrics.add(out -> {
            throw new IllegalStateException("on purpose");
        });

        try {
            assertThat(get("/metrics").statusCode()).isEqualTo(500);
        } catch (IOException | InterruptedException e) {
            assertThat(e).isInstanceOf(IOException.class); // broken off: half of it had been sent
        }
    }

    /** As many as there may be at once: none of them keeps a scrape from its answer. */
    @Test
    void readersThatStopInTheMiddleHoldUpNoScrape() throws Exception {
        AtomicInteger scrapes = new AtomicInteger();
        metrics.add(out -> {
            out.gauge("many", "More than sockets take for a reader that does not read");
            int lines = scrapes.getAndIncrement() < MetricsRoute.PLACES ? 1_000_000 : 1;
            for (int i = 0; i < lines; i++) {
                out.partition("a-topic-with-a-name", i, i);
            }
        });
        List<Socket> slow = new ArrayList<>();
        try {
            for (int i = 0; i < MetricsRoute.PLACES; i++) {
                slow.add(new Socket(InetAddress.getLoopbackAddress(), port));
                slow.get(i).setSoTimeout(10_000);
                slow.get(i)
                        .getOutputStream()
                        .write("GET /metrics HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));
                assertThat(slow.get(i).getInputStream().read()).isEqualTo('H');
            }

            assertThat(get("/metrics").statusCode()).isEqualTo(200);
        } finally {
            for (Socket each : slow) {
                each.close();
            }
        }
    }

    /** {@link URI} would refuse to ask this. */
    @Test
    void aQueryThatCannotBeDecodedIsAnswered() throws Exception {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(10_000);
            socket.getOutputStream()
                    .write("GET /api/live?partitions=%%% HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(US_ASCII));

            String status = new BufferedReader(new InputStreamReader(socket.getInputStream(), US_ASCII)).readLine();

            assertThat(status).isEqualTo("HTTP/1.1 400 Bad Request");
        }
    }

    /** Its connection would be in use for ever. */
    @Test
    void aRequestWhoseRouteFailsIsAnswered() throws Exception {
        HttpRoutes failing = () -> List.of(Route.get("/", request -> {
            throw new IllegalStateException("on purpose");
        }));
        HttpEndpoint other = new HttpEndpoint(
                vertx,
                metrics,
                notReady::get,
                HttpSecurity.NONE,
                null,
                List.of(failing),
                MemoryBudget.ofProcess(Clock.SYSTEM));
        int otherPort = wait(other.start(vertx.getOrCreateContext(), "127.0.0.1", 0));

        assertThat(get(otherPort, "/").statusCode()).isEqualTo(500);
        wait(other.close());
    }

    @Test
    void theProcessIsHealthyAsSoonAsItAnswers() throws Exception {
        notReady.set("starting");

        assertThat(get("/healthz").statusCode()).isEqualTo(200);
    }

    @Test
    void readyOrTheReasonWhyNot() throws Exception {
        assertThat(get("/readyz").statusCode()).isEqualTo(200);

        notReady.set("recovering 3 of 7 logs");

        assertThat(get("/readyz").statusCode()).isEqualTo(503);
        assertThat(get("/readyz").body()).contains("recovering 3 of 7 logs");
    }

    @Test
    void everythingElseIsNotThere() throws Exception {
        assertThat(get("/nothing").statusCode()).isEqualTo(404);
    }

    @Test
    void aTakenPortIsNamedInOneSentence() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Future<Integer> second = new HttpEndpoint(
                            vertx,
                            metrics,
                            notReady::get,
                            HttpSecurity.NONE,
                            null,
                            List.of(),
                            MemoryBudget.ofProcess(Clock.SYSTEM))
                    .start(vertx.getOrCreateContext(), "127.0.0.1", taken.getLocalPort());

            String inUse = catchThrowable(
                            () -> new ServerSocket(taken.getLocalPort(), 1, taken.getInetAddress()).close())
                    .getMessage(); // in the system's language
            assertThat(second.toCompletionStage().toCompletableFuture())
                    .failsWithin(10, TimeUnit.SECONDS)
                    .withThrowableThat()
                    .withMessageContaining("highwater.http.port: cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .withMessageContaining(inUse);
        }
    }

    private HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return get(port, path);
    }

    private static HttpResponse<String> get(int port, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                .timeout(Duration.ofSeconds(10))
                .build();
        return HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString());
    }

    private static <T> T wait(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }
}
