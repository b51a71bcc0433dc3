package io.highwater.broker.observe.http;

import static io.highwater.broker.observe.http.AnswerQueue.MOST_RUNNING;
import static io.highwater.broker.observe.http.AnswerQueue.MOST_WAITING;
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
    /** More than a socket takes, and more than half of the memory. */
    private static final int LARGE = SmallEndpoint.MAIN_BYTES * 9 / 10;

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
            await().until(() -> node.memory.usedBytes() == 0);
        }
    }

    @Test
    void aValueThatCannotBeWrittenGetsAnErrorResponse() throws IOException {
        value.complete(new Object());

        assertThat(ask()).startsWith("500").contains("cannot be written as JSON");
    }

    @Test
    void anAnswerThatCanNeverFitIsRefusedWithTheLimit() throws IOException {
        value.complete("x".repeat(SmallEndpoint.MAIN_BYTES));

        assertThat(ask()).startsWith("503").contains("10240 KiB");
    }

    @Test
    void anUnreadAnswerKeepsItsRoomUntilItHasStalled() throws IOException {
        value.complete("x".repeat(LARGE));
        Socket slow = node.send(get("/value"));
        assertThat(slow.getInputStream().read()).isEqualTo('H');

        assertThat(ask()).startsWith("503").contains("10240 KiB");
        assertThat(answer(node.send(get("/readyz")))).startsWith("200");

        node.nowMs.addAndGet(HttpMemory.STALLED_MS);
        assertThat(ask().length()).isEqualTo(LARGE + "200 \"\"".length());
        assertThat(slow.getInputStream().readAllBytes().length).isLessThan(LARGE);
        await().until(() -> node.memory.usedBytes() < HttpMemory.FREE_BYTES);
    }

    @Test
    void oneRequestTooManyIsRefusedAndAbandonedOnesAreNeverBegun() throws IOException {
        for (int i = 0; i < MOST_RUNNING + MOST_WAITING; i++) {
            node.send(get("/value"));
        }
        await().until(() -> arrived.get() == MOST_RUNNING + MOST_WAITING && begun.get() == MOST_RUNNING);
        assertThat(ask()).startsWith("503").contains("at most " + MOST_WAITING);

        node.hangUp();
        await().until(() -> node.memory.usedBytes() == 0);
        Socket patient = node.send(get("/value"));
        await().until(() -> arrived.get() == MOST_RUNNING + MOST_WAITING + 2);
        value.complete("done");

        assertThat(answer(patient)).isEqualTo("200 \"done\"");
        assertThat(begun).hasValue(MOST_RUNNING + 1);
    }

    private String ask() throws IOException {
        return answer(node.send(get("/value")));
    }
}
