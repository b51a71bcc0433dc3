package io.highwater.broker.api.records;

import static io.highwater.broker.api.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.replicas.TestNode;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Idempotent producers that a log does not know: they may go on with any sequence, and keep their order. */
class UnknownProducerTest {
    private static final long PRODUCER = 7;
    private final ProducerAdmission admission = new ProducerAdmission(new StateLimit(1, () -> 0), List::of, () -> 0);

    private TestNode node;
    private ProduceHandler handler;

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        node = new TestNode(directory.resolve("a"));
        TransactionCheck transactions = new TransactionCheck(
                node.partitions,
                (id, producerId, epoch, partitions, adds) -> Future.failedFuture("no transactions"),
                () -> true);
        handler = new ProduceHandler(
                node.partitions, node::image, Runnable::run, transactions, admission, NoPeers.unconfirmedWrites(node));
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aProducerOutlivesItsTopic(boolean writesFirst) {
        create();
        assertThat(send(PRODUCER, 0, 1)).containsOnly(Errors.NONE);
        node.delete("orders");
        create();
        if (!writesFirst) {
            assertThat(send(PRODUCER + 1, 0)).containsOnly(Errors.NONE);
        } else {
            assertThat(send(PRODUCER, 2)).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
            node.clock.advance(3_000);
            assertThat(send(PRODUCER, 3))
                    .as("the end of the wait keeps the order")
                    .containsOnly(Errors.NOT_ENOUGH_REPLICAS);
        }

        assertThat(send(PRODUCER, 2, 3)).containsOnly(Errors.NONE);
    }

    @Test
    void inANewPartitionALaterBatchWaitsForTheFirst() {
        create();

        assertThat(send(PRODUCER, 1, 0, 1)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE, Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"0, 1, 2", "40, 41, 42", "2147483647, 0, 1"})
    void noBatchOvertakesARefusedOne(int first, int second, int third) {
        refuseAndCreate(first);

        assertThat(send(PRODUCER, second, third)).containsOnly(Errors.NOT_ENOUGH_REPLICAS);
        assertThat(send(PRODUCER + 1, third)).containsOnly(Errors.NONE);
        assertThat(send(PRODUCER, first, second, third)).containsOnly(Errors.NONE);
    }

    @Test
    void aProducerThatHasGivenUpTheRefusedBatchGoesOnAfterOneRetry() {
        refuseAndCreate(5);

        assertThat(send(PRODUCER, 6, 6, 7)).containsExactly(Errors.NOT_ENOUGH_REPLICAS, Errors.NONE, Errors.NONE);
    }

    @Test
    void noMoreBatchesAreRefusedThanCanBeInFlight() {
        refuseAndCreate(0);

        assertThat(send(PRODUCER, 1, 2, 3, 4, 5)).endsWith(Errors.NOT_ENOUGH_REPLICAS, Errors.NONE);
    }

    @Test
    void aRefusedBatchThatCameByAnotherLeaderHoldsNothingBack() {
        refuseAndCreate(0);
        var unused = Objects.requireNonNull(node.partitions.lookup("orders", 0).partition())
                .leaderSide()
                .produce(
                        Batches.idempotent(node.clock.wallMs(), PRODUCER, 0, 0, "x"),
                        VerificationGuards.NONE,
                        (short) 1,
                        1_000,
                        ValidationBudget.unbounded());

        assertThat(send(PRODUCER, 1)).containsOnly(Errors.NONE);
    }

    @Test
    void refusalsAreLimitedInNumberAndAge() {
        RefusedBatches refused = new RefusedBatches();
        TopicProduceData topic = new TopicProduceData().setName("orders");

        for (int id = 0; id <= RefusedBatches.MAX_REFUSALS; id++) {
            refused.onRefused(topic, batch(id, 0), Errors.NOT_LEADER_OR_FOLLOWER, 0);
        }

        assertThat(refused.arrivesBehindRefused(topic, batch(0, 1), 0)).isFalse();
        assertThat(refused.arrivesBehindRefused(topic, batch(1, 1), 0)).isTrue();
        assertThat(refused.arrivesBehindRefused(topic, batch(2, 1), RefusedBatches.MAX_AGE_NANOS + 1))
                .isFalse();
    }

    private void refuseAndCreate(int sequence) {
        assertThat(send(PRODUCER, sequence)).containsOnly(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        create();
        assertThat(send(PRODUCER + 2, 0)).containsOnly(Errors.NONE); // an empty log has a rule of its own
    }

    private void create() {
        node.create("orders", 1);
        await().until(() -> node.isServing("orders", 0));
    }

    private List<Errors> send(long producerId, int... sequences) {
        return Arrays.stream(sequences)
                .mapToObj(sequence -> send(batch(producerId, sequence)))
                .toList();
    }

    private Errors send(PartitionProduceData batch) {
        ProduceRequestData body = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(1_000);
        body.topicData().add(new TopicProduceData().setName("orders").setPartitionData(List.of(batch)));
        var response = (ProduceResponseData) Objects.requireNonNull(
                handler.handle(request(ApiKeys.PRODUCE, 9, body), body).await());
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode());
    }

    private PartitionProduceData batch(long producerId, int sequence) {
        return new PartitionProduceData()
                .setRecords(Batches.idempotent(node.clock.wallMs(), producerId, 0, sequence, "x"));
    }
}
