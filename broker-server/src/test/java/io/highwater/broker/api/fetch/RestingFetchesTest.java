package io.highwater.broker.api.fetch;

import static io.highwater.broker.api.fetch.FetchedLeader.CALM_ROUNDS;
import static io.highwater.broker.api.fetch.FetchedLeader.PARTITIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.WaitingFetches;
import io.highwater.harness.InMemory;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose readers' partitions rest is compared with one that reads all of them in each fetch. */
class RestingFetchesTest {
    private static final Map<String, Consumer<FetchedLeader>> EVENTS = new TreeMap<>(Map.ofEntries(
            Map.entry("a write", FetchedLeader::write),
            Map.entry("records are deleted", leader -> leader.side().deleteRecords(-1, 1)),
            Map.entry("a new epoch", leader -> leader.change(1, 1, List.of(1, 2, 3))),
            Map.entry("another leader", leader -> leader.change(2, 1, List.of(1, 2, 3))),
            Map.entry("3 is out of sync", leader -> leader.change(1, 0, List.of(1, 2))),
            Map.entry("3 pauses", leader -> leader.third().isPaused = true),
            Map.entry("3 disconnects", leader -> leader.third().disconnect()),
            Map.entry("3 registers anew", leader -> leader.third().register()),
            Map.entry("3 leaves it out", leader -> leader.third().leavesOut = true),
            Map.entry("a long time", leader -> leader.node.clock.advance(31_000)),
            Map.entry("a tick", leader -> leader.side().onTick())));

    private static final Map<String, Consumer<FetchedLeader>> TRANSACTIONAL_EVENTS = new TreeMap<>(Map.of(
            "a write", FetchedLeader::write,
            "a transaction writes", FetchedLeader::writeInTransaction,
            "a commit", leader -> leader.endTransaction(ControlRecordType.COMMIT),
            "an abort", leader -> leader.endTransaction(ControlRecordType.ABORT),
            "records are deleted", leader -> leader.side().deleteRecords(-1, 1),
            "3 pauses", leader -> leader.third().isPaused = true));

    @TempDir(factory = InMemory.class)
    Path directory;

    @Test
    void afterAnyThreeEventsReadersAndLeaderKnowTheSame() throws Exception {
        compareAfterAnyThree(EVENTS, IsolationLevel.READ_UNCOMMITTED);
    }

    @Test
    void soDoesAConsumerOfCommittedTransactions() throws Exception {
        compareAfterAnyThree(TRANSACTIONAL_EVENTS, IsolationLevel.READ_COMMITTED);
    }

    private void compareAfterAnyThree(Map<String, Consumer<FetchedLeader>> possible, IsolationLevel isolation)
            throws Exception {
        Random pauses = new Random(1);
        try (FetchedLeader resting = new FetchedLeader(directory.resolve("a"), 1);
                FetchedLeader reading = new FetchedLeader(directory.resolve("b"), 2)) {
            resting.isolation = isolation;
            reading.isolation = isolation;
            for (List<String> events : triples(possible.keySet())) {
                for (String event : events) {
                    Consumer<FetchedLeader> happening = Objects.requireNonNull(possible.get(event));
                    assertThat(resting.round(happening))
                            .as("at %s of %s", event, events)
                            .isEqualTo(reading.round(happening));
                    for (int round = pauses.nextInt(CALM_ROUNDS); round > 0; round--) {
                        assertThat(resting.round(none -> {}))
                                .as("after %s of %s", event, events)
                                .isEqualTo(reading.round(none -> {}));
                    }
                }
                assertThat(resting.calmDown()).as("after %s", events).isEqualTo(reading.calmDown());
                assertThat(resting.partitionsToRead()).as("after %s", events).isZero();
                assertThat(reading.partitionsToRead()).isEqualTo(3 * PARTITIONS);
            }
        }
    }

    @Test
    void aWriteAnswersTheWaitingFetchAtOnce() throws Exception {
        try (FetchedLeader leader = new FetchedLeader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.third().fetch();
            assertThat(response.isComplete()).isFalse();

            leader.write();

            assertThat(leader.third().take(response)).singleElement().asString().contains("has records");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, PARTITIONS})
    void aFetchHasTheWritesToPartitionsThatItHasJustSkipped(int written) throws Exception {
        try (FetchedLeader leader = new FetchedLeader(directory, 1)) {
            var unused = leader.calmDown();
            leader.beforeNextRead = () -> IntStream.range(0, written).forEach(leader::writeTo);

            Future<@Nullable ApiMessage> response = leader.third().fetch();

            assertThat(response.isComplete()).isTrue();
            assertThat(leader.third().take(response)).hasSize(written).allMatch(told -> told.contains("has records"));
        }
    }

    @Test
    void aConsumerIsAnsweredByTheCommitAndNotByTheWrite() throws Exception {
        try (FetchedLeader leader = new FetchedLeader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.consumer().fetch();

            leader.write();
            assertThat(response.isComplete()).isFalse();
            leader.change(1, 0, List.of(1));

            assertThat(response.isComplete()).isTrue();
            assertThat(leader.consumer().take(response))
                    .singleElement()
                    .asString()
                    .contains("has records");
        }
    }

    @Test
    void aConsumerLearnsThatItHasLostItsRightToIdlePartitions() throws Exception {
        try (FetchedLeader leader = new FetchedLeader(directory, 1)) {
            var unused = leader.calmDown();
            leader.consumer().mayRead = false;
            leader.node.clock.advance(FetchSession.CONSUMER_REST_MS);

            Future<@Nullable ApiMessage> response = leader.consumer().fetch();

            assertThat(response.isComplete()).isTrue();
            assertThat(leader.consumer().take(response))
                    .hasSize(PARTITIONS)
                    .allMatch(told -> told.contains("error " + Errors.TOPIC_AUTHORIZATION_FAILED.code()));
        }
    }

    @Test
    void theDeletionOfItsTopicAnswersAConsumersFetchAtOnce() throws Exception {
        try (FetchedLeader leader = new FetchedLeader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.consumer().fetch();

            leader.node.delete("orders");

            assertThat(response.isComplete()).isTrue();
            var answer = (FetchResponseData) Objects.requireNonNull(response.result());
            assertThat(answer.responses().getFirst().partitions()).isNotEmpty().allMatch(each -> each.errorCode() != 0);
        }
    }

    @Test
    void theEndOfASessionAnswersItsFetchAndLeavesNothingAtThePartitions() throws Exception {
        try (FetchedLeader leader = new FetchedLeader(directory, 1)) {
            var unused = leader.calmDown();
            Future<@Nullable ApiMessage> response = leader.consumer().fetch();
            assertThat(WaitingFetches.at(leader.partition(0))).isOne();

            leader.sessions.close(leader.consumer().sessionId);

            assertThat(response.isComplete()).isTrue();
            assertThat(WaitingFetches.at(leader.partition(0))).isZero();
        }
    }

    private static List<List<String>> triples(Set<String> events) {
        List<List<String>> all = new ArrayList<>();
        for (String first : events) {
            for (String second : events) {
                events.forEach(third -> all.add(List.of(first, second, third)));
            }
        }
        return all;
    }
}
