package io.highwater.broker.observe.http;

import static io.highwater.broker.observe.http.JsonAnswers.PLACES;
import static io.highwater.broker.observe.http.SmallEndpoint.answer;
import static io.highwater.broker.observe.http.SmallEndpoint.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JsonAnswersTest {
    private final SmallEndpoint node = new SmallEndpoint();
    private final CompletableFuture<Object> value = new CompletableFuture<>();
    private final AtomicInteger arrived = new AtomicInteger();
    private final AtomicInteger begun = new AtomicInteger();

    @BeforeEach
    void start() {
        JsonAnswers answers = new JsonAnswers(node.thread);
        node.start(() -> List.of(Route.get("/value", request -> {
            answers.answer(request, () -> {
                begun.incrementAndGet();
                return value;
            });
            arrived.incrementAndGet();
        })));
    }

    @AfterEach
    void nothingIsHeldWhenAllClientsHaveGone() throws IOException {
        try (node) {
            node.hangUp();
            await().until(() -> node.usedBytes() == 0);
        }
    }

    @Test
    void aValueThatCannotBeWrittenGetsAnErrorResponse() throws IOException {
        value.complete(new Object());

        assertThat(ask()).startsWith("500").contains("cannot be written as JSON");
    }

    @Test
    void anAnswerThatCanNeverFitIsRefusedWithTheLimit() throws IOException {
        value.complete("x".repeat(SmallEndpoint.POOL_BYTES));

        assertThat(ask()).startsWith("503").contains("longer than 8 MiB");
    }

    @Test
    void abandonedRequestsAreNeverBegun() throws IOException {
        for (int i = 0; i < 3 * PLACES; i++) {
            node.send(get("/value"));
        }
        await().until(() -> arrived.get() == 3 * PLACES && begun.get() == PLACES);

        node.hangUp();
        await().until(() -> node.usedBytes() == 0);
        Socket patient = node.send(get("/value"));
        await().until(() -> arrived.get() == 3 * PLACES + 1);
        value.complete("done");

        assertThat(answer(patient)).isEqualTo("200 \"done\"");
        assertThat(begun).hasValue(PLACES + 1);
    }

    private String ask() throws IOException {
        return answer(node.send(get("/value")));
    }
}
