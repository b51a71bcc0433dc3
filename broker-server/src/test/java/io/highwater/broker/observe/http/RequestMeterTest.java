package io.highwater.broker.observe.http;

import static io.highwater.broker.observe.http.SmallEndpoint.answer;
import static io.highwater.broker.observe.http.SmallEndpoint.get;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.Pool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class RequestMeterTest {
    private final SmallEndpoint node = new SmallEndpoint();
    private final CompletableFuture<Boolean> gone = new CompletableFuture<>();

    @BeforeEach
    void start() {
        node.start(() ->
                List.of(Route.get("/never", request -> ClientAccount.of(request).whenGone(() -> gone.complete(true)))));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void aRequestCountsAsWhatItBecomes() throws IOException {
        fillCommonPart();
        String manyParameters = "a&".repeat(2_000);

        assertThat(answer(node.send(get("/readyz?" + "a".repeat(4_000))))).startsWith("200");
        assertThat(answer(node.send(get("/readyz?" + manyParameters))))
                .startsWith("503")
                .contains("http_requests is full");
    }

    @Test
    void halfAHeadCountsUntilItsConnectionCloses() throws IOException {
        node.send("GET /" + "a".repeat(60_000));
        await().until(() -> node.usedBytes() >= 60_000);

        node.hangUp();

        await().until(() -> node.usedBytes() == 0);
    }

    @Test
    void requestsThatAreSentAheadCount() throws IOException {
        fillCommonPart();
        node.memory
                .pool(Pool.HTTP_REQUESTS)
                .open(InetAddress.getLoopbackAddress())
                .add((256 - 32) << 10);

        node.send(get("/never") + get("/readyz").repeat(30));

        assertThat(gone).succeedsWithin(60, TimeUnit.SECONDS);
    }

    @Test
    void aConnectionThatIsUsedForLongCostsNoMore() throws IOException {
        Socket socket = node.send("");

        for (int i = 0; i < 200; i++) {
            socket.getOutputStream().write(get("/readyz").getBytes(UTF_8));
            assertThat(answer(socket)).startsWith("200");
        }

        await().until(() -> node.usedBytes() < 100);
    }

    @Test
    void requestsTakeNoRoomFromAnswers() throws IOException {
        node.send("GET /" + "a".repeat(60_000));
        await().until(() -> node.usedBytes() >= 60_000);

        assertThat(node.memory.pool(Pool.HTTP).usedBytes()).isZero();
    }

    /** An address then has 256 KiB of the reserve. */
    private void fillCommonPart() {
        node.memory.pool(Pool.HTTP_REQUESTS).open("another").add(SmallEndpoint.POOL_BYTES);
    }

    @Test
    void anErrorRepeatsLittleOfARequest() {
        assertThat(Answers.errorText("there is no " + "x".repeat(60_000) + " here"))
                .hasSizeLessThan(2_000)
                .startsWith("{\"error\":\"there is no x")
                .endsWith("x here\"}");
    }
}
