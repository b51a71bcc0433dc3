package io.highwater.broker.observe.http;

import static io.highwater.broker.observe.http.QuestionReader.MOST_BYTES;
import static io.highwater.broker.observe.http.SmallEndpoint.answer;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.scheduling.Clock;
import java.io.IOException;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LocalRouteTest {
    private static final String LONGEST = "{}" + " ".repeat(MOST_BYTES - 2);

    private final SmallEndpoint node = new SmallEndpoint();

    @BeforeEach
    void start() {
        BrokerStatus status = new BrokerStatus(2, "one", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM);
        node.start(new LocalRoute(status, node.thread));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void aPartitionWithoutItsTopicIsABadRequestWhereverItIsNamed() throws IOException {
        for (String question : List.of(
                "{\"replicas\":[{},{}]}",
                "{\"positions\":[{\"topic\":null}]}",
                "{\"events\":{\"partition\":{}}}",
                "{\"isrChanges\":{\"partition\":{}},\"groups\":true}")) {
            assertThat(ask(question)).as(question).startsWith("400 {\"error\":\"a partition is named as");
        }
    }

    @Test
    void aVersionThatIsNotServedIsNamed() throws IOException {
        assertThat(ask("{\"version\":1}")).startsWith("400").contains("from 2 on, not 1");
        assertThat(ask("{\"version\":\"new\"}")).startsWith("400").contains("not new");
        assertThat(ask("{\"version\":3}")).startsWith("200 {\"version\":2,");
    }

    @Test
    void aQuestionForCoordinatorsIsAnsweredToo() throws IOException {
        assertThat(ask("{\"groups\":true}")).startsWith("200").contains("\"groups\":[]");
    }

    @Test
    void aQuestionOfManyEmptyObjectsIsRefusedButNotTheLongestOfABroker() throws IOException {
        var position = new InspectionRequest.Position("t".repeat(249), 0, 0);
        var longest = InspectionRequest.positions(Collections.nCopies(InspectionRequest.MOST_POSITIONS, position));

        assertThat(ask("{\"other\":[" + "{},".repeat(MOST_BYTES / 4) + "{}]}"))
                .startsWith("413")
                .contains("at most " + LocalRoute.MOST_TOKENS);
        assertThat(ask(Json.write(longest))).startsWith("200");
    }

    @Test
    void whatIsAnnouncedAndNotSentTakesNoRoom() throws IOException {
        for (int i = 0; i < 8; i++) {
            post(MOST_BYTES, "{");
        }

        assertThat(ask(LONGEST)).startsWith("200");
    }

    @Test
    void anUnfinishedQuestionIsClosedWhenAnotherHadNoRoom() throws IOException {
        Socket stalled = post(MOST_BYTES, LONGEST.substring(0, MOST_BYTES - 1));
        await().until(() -> node.usedBytes() > MOST_BYTES);
        node.memory.pool(Pool.HTTP_REQUESTS).open("another").add(MOST_BYTES / 2);

        assertThat(ask(LONGEST)).startsWith("503").contains("http_requests is full");
        await().until(() -> {
            node.pass(SmallEndpoint.STALL_MS);
            return node.usedBytes() < MOST_BYTES * 3 / 4;
        });

        assertThat(stalled.getInputStream().read()).isEqualTo(-1);
        assertThat(ask(LONGEST)).startsWith("200");
    }

    private String ask(String question) throws IOException {
        return answer(post(question.length(), question));
    }

    private Socket post(int announcedBytes, String sent) throws IOException {
        return node.send(
                "POST /api/local HTTP/1.1\r\nHost: localhost\r\nContent-Length: " + announcedBytes + "\r\n\r\n" + sent);
    }
}
