package io.highwater.broker.observe.http;

import static io.highwater.broker.observe.http.SmallEndpoint.POOL_BYTES;
import static io.highwater.broker.observe.http.SmallEndpoint.STALL_MS;
import static io.highwater.broker.observe.http.SmallEndpoint.answer;
import static io.highwater.broker.observe.http.SmallEndpoint.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Many clients behind one address, which together want more than the node has. */
class HttpFleetTest {
    /** More than the sockets of a connection take. */
    private static final int STEP_BYTES = 512 << 10;

    private static final String SCRAPE = "GET /metrics HTTP/1.0\r\n\r\n";

    private final SmallEndpoint node = new SmallEndpoint();
    private final MemoryPool.Holding another = node.memory.pool(Pool.HTTP).open("another");
    private final ExecutorService readers = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> computed = new CompletableFuture<>();
    private final AtomicInteger begun = new AtomicInteger();

    @BeforeEach
    void start() {
        node.start(() -> List.of(text("/text/BYTES"), text("/other/BYTES")));
    }

    private Route text(String path) {
        JsonAnswers answers = new JsonAnswers(node.thread);
        return Route.get(path, request -> {
            int bytes = Integer.parseInt(Route.part(request, 1));
            answers.answer(request, () -> {
                begun.incrementAndGet();
                return computed.thenApply(now -> "x".repeat(bytes - 2));
            });
        });
    }

    @AfterEach
    void nothingIsHeldWhenAllClientsHaveGone() throws IOException {
        readers.shutdown();
        another.releaseAll();
        try (node) {
            node.hangUp();
            await().until(() -> node.usedBytes() == 0);
        }
    }

    @Test
    void answersOfTwiceThePoolAllArrive() throws Exception {
        int bytes = POOL_BYTES / 8;
        computed.complete(true);
        List<Socket> fleet = sendMany(16, get("/text/" + bytes));
        await().until(node::isShort);

        assertThat(readAll(fleet, socket -> answer(socket).length()))
                .hasSize(16)
                .containsOnly("200 ".length() + bytes);
    }

    @Test
    void answersThatAreReadyAtOnceExceedThePoolByOneAtMost() throws Exception {
        int bytes = POOL_BYTES / 3;
        sendMany(JsonAnswers.PLACES, get("/text/" + bytes));
        sendMany(JsonAnswers.PLACES, get("/other/" + bytes));
        await().until(() -> begun.get() == 2 * JsonAnswers.PLACES);

        computed.complete(true);

        await().until(node::isShort);
        assertThat(node.usedBytes()).isLessThan(POOL_BYTES + bytes + (100 << 10));
    }

    @Test
    void fortyScrapesAtOnceAllArrive() throws Exception {
        String help = "x".repeat(3 * STEP_BYTES);
        node.metrics.add(out -> out.gauge("long", help));
        List<Socket> fleet = sendMany(40, SCRAPE);
        await().until(node::isShort);

        assertThat(readAll(fleet, HttpFleetTest::isWholeScrape)).hasSize(40).containsOnly(true);
    }

    @Test
    void aSlowReaderKeepsAllOfThePoolWhileAnotherWaits() throws IOException {
        Socket slow = fillPool();
        Socket waiting = node.send(get("/text/3"));
        await().until(node::isShort);

        for (int i = 0; i < POOL_BYTES / STEP_BYTES; i++) {
            assertThat(slow.getInputStream().readNBytes(STEP_BYTES).length).isEqualTo(STEP_BYTES);
            node.pass(STALL_MS - 1);
        }

        assertThat(answer(waiting)).isEqualTo("200 \"x\"");
    }

    @Test
    void aReaderThatHasStoppedIsClosedOnlyWhenAnotherWaits() throws IOException {
        Socket stopped = fillPool();
        node.pass(STALL_MS);
        node.pass(STALL_MS);
        assertThat(node.usedBytes()).isGreaterThanOrEqualTo(POOL_BYTES);

        Socket waiting = node.send(get("/text/3"));
        await().until(() -> {
            node.pass(STALL_MS);
            return waiting.getInputStream().available() > 0;
        });

        assertThat(answer(waiting)).isEqualTo("200 \"x\"");
        assertThat(stopped.getInputStream().readAllBytes().length).isLessThan(POOL_BYTES);
    }

    @Test
    void probesScrapesAndOtherNodesAreAnsweredWhileThePoolIsFull() throws IOException {
        fillPool();
        node.send(get("/text/3"));
        await().until(node::isShort);

        assertThat(answer(node.send(get("/readyz")))).startsWith("200");
        assertThat(answer(node.send(get("/metrics")))).startsWith("200");
        assertThat(answer(node.send(get("/text/3").replace("Host:", WrongNode.HEADER + ": c/1\r\nHost:"))))
                .startsWith("200");
    }

    @Test
    void probesAndScrapesAreAnsweredWhileAnotherPathHasAllConnectionsThatItMay() throws Exception {
        int mayWait = SmallEndpoint.CONNECTIONS * 7 / 8;
        List<Socket> fleet = sendMany(mayWait, get("/text/3"));
        node.awaitRequests(mayWait);

        for (int i = mayWait; i <= SmallEndpoint.CONNECTIONS; i++) {
            assertThat(answer(node.send(get("/text/3")))).startsWith("503").contains("connections");
        }
        for (String path : List.of("/healthz", "/readyz", "/metrics")) {
            assertThat(answer(node.send(get(path)))).as(path).startsWith("200");
        }
        computed.complete(true);
        assertThat(readAll(fleet, SmallEndpoint::answer)).containsOnly("200 \"x\"");
    }

    /** Also its address's part of the reserve. */
    private Socket fillPool() throws IOException {
        computed.complete(true);
        another.add(STEP_BYTES);
        Socket large = node.send(get("/text/" + POOL_BYTES));
        assertThat(large.getInputStream().read()).isEqualTo('H');
        return large;
    }

    private static boolean isWholeScrape(Socket socket) throws IOException {
        String text = new String(socket.getInputStream().readAllBytes(), UTF_8);
        return text.startsWith("HTTP/1.0 200") && text.contains("jvm_memory_used_bytes");
    }

    private List<Socket> sendMany(int count, String request) throws IOException {
        List<Socket> sockets = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            sockets.add(node.send(request));
        }
        return sockets;
    }

    private interface Reading<T> {
        T from(Socket socket) throws IOException;
    }

    private <T> List<T> readAll(List<Socket> sockets, Reading<T> reading) throws Exception {
        List<Callable<T>> tasks = new ArrayList<>();
        sockets.forEach(socket -> tasks.add(() -> reading.from(socket)));
        List<T> results = new ArrayList<>();
        for (Future<T> each : readers.invokeAll(tasks)) {
            results.add(each.get());
        }
        return results;
    }
}
