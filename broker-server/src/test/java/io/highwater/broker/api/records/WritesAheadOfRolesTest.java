package io.highwater.broker.api.records;

import static io.highwater.broker.api.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.SteppedWorkers;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that arrive while the broker's metadata are newer than the roles of its replicas. */
class WritesAheadOfRolesTest {
    private static final int OTHER = 2;
    private static final int BY_NAME = 9;
    private static final int BY_ID = 13;
    private static final int TIMEOUT_MS = 30_000;

    private enum Change {
        CREATED,
        CREATED_AGAIN,
        ELECTED
    }

    private enum Producer {
        PLAIN,
        IDEMPOTENT,
        TRANSACTIONAL
    }

    private SteppedWorkers workers;
    private TestNode node;
    private ProduceHandler handler;
    private Runnable applyAgain = () -> {};

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        node = new TestNode(directory.resolve("a"));
        workers = new SteppedWorkers(node.clock);
        TransactionCheck transactions = new TransactionCheck(
                node.partitions,
                (id, producerId, epoch, partitions, adds) -> Future.succeededFuture(
                        partitions.stream().collect(Collectors.toMap(Function.identity(), each -> Errors.NONE))),
                () -> true);
        var admission = new ProducerAdmission(new StateLimit(1, () -> 0), List::of, () -> 0);
        handler = new ProduceHandler(
                node.partitions, node::image, workers, transactions, admission, NoPeers.unconfirmedWrites(node));
    }

    @AfterEach
    void close() throws IOException {
        applyAgain.run();
        node.close();
    }

    static List<Arguments> writes() {
        List<Arguments> all = new ArrayList<>();
        for (Change change : Change.values()) {
            for (int version : List.of(BY_NAME, BY_ID)) {
                for (Producer producer : Producer.values()) {
                    for (int acks : producer == Producer.PLAIN ? List.of(0, 1, -1) : List.of(-1)) {
                        all.add(Arguments.of(change, version, producer, acks));
                    }
                }
            }
        }
        return all;
    }

    @ParameterizedTest
    @MethodSource("writes")
    void aWriteWaitsForTheRoleAndIsThenAppended(Change change, int version, Producer producer, int acks) {
        TopicView topic = leadOnlyInMetadata(change);

        Future<ApiMessage> response = send(topic, version, acks, TIMEOUT_MS, batch(producer));
        workers.advance(5_000);
        assertThat(response.isComplete()).isFalse();
        applyAgain.run();

        assertThat(error(response)).isEqualTo(Errors.NONE);
        assertThat(replica(topic).log().logEndOffset()).isEqualTo(1);
    }

    /** If the second write waited and succeeded, it would be stored before the retry of the first. */
    @ParameterizedTest
    @CsvSource({"30000, 10000", "4000, 2000"})
    void afterOneWriteHasWaitedInVainTheNextIsRefusedAtOnce(int timeoutMs, long waitMs) {
        TopicView topic = leadOnlyInMetadata(Change.CREATED);

        Future<ApiMessage> first = send(topic, BY_ID, -1, timeoutMs, batch(Producer.PLAIN));
        assertThat(workers.msUntil(first)).isEqualTo(waitMs);
        Future<ApiMessage> second = send(topic, BY_NAME, -1, timeoutMs, batch(Producer.PLAIN));

        assertThat(second.isComplete()).isTrue();
        assertThat(List.of(error(first), error(second))).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aBrokerThatCreatesNoLogsHoldsAConnectionUpOnlyOnce() {
        TopicView topic = leadOnlyInMetadata(Change.CREATED);
        TopicView other = node.create("other", 1);
        workers.msUntil(send(topic, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN)));

        assertThat(send(other, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN)).isComplete())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1_000})
    void aProducerWithAShortTimeoutEndsNoOtherWait(int timeoutMs) {
        TopicView topic = leadOnlyInMetadata(Change.CREATED);
        Future<ApiMessage> patient = send(topic, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN));

        workers.msUntil(send(topic, BY_ID, -1, timeoutMs, batch(Producer.PLAIN)));
        workers.advance(100);
        applyAgain.run();

        assertThat(error(patient)).isEqualTo(Errors.NONE);
    }

    @Test
    void theWaitOutlastsANewLeaderEpochOfThisBroker() {
        TopicView topic = leadOnlyInMetadata(Change.CREATED);
        Future<ApiMessage> response = send(topic, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN));

        node.change(view(topic, 1, TestNode.ID, List.of(TestNode.ID)));
        workers.advance(100);
        applyAgain.run();

        assertThat(error(response)).isEqualTo(Errors.NONE);
    }

    @Test
    void aLaterLeadershipIsAwaitedAlthoughAnEarlierOneCameTooLate() {
        TopicView topic = leadOnlyInMetadata(Change.CREATED);
        workers.msUntil(send(topic, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN)));
        node.change(view(topic, 2, TestNode.ID, List.of(TestNode.ID)));

        Future<ApiMessage> response = send(topic, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN));
        applyAgain.run();

        assertThat(error(response)).isEqualTo(Errors.NONE);
    }

    @Test
    void theWaitEndsWhenAnotherBrokerIsElected() {
        TopicView topic = leadOnlyInMetadata(Change.CREATED);
        Future<ApiMessage> response = send(topic, BY_ID, -1, TIMEOUT_MS, batch(Producer.PLAIN));

        node.change(view(topic, 1, OTHER, List.of(TestNode.ID, OTHER)));

        assertThat(workers.msUntil(response)).isZero();
        assertThat(error(response)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aWriteToAnotherPartitionDoesNotWait() {
        TopicView other = node.create("other", 1);
        leadOnlyInMetadata(Change.CREATED);

        Future<ApiMessage> response = send(other, BY_ID, 1, TIMEOUT_MS, batch(Producer.PLAIN));

        assertThat(error(response)).isEqualTo(Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"9, UNKNOWN_TOPIC_OR_PARTITION", "13, UNKNOWN_TOPIC_ID"})
    void theReplicaOfADeletedTopicTakesNoWrite(int version, Errors expected) {
        TopicView topic = node.create("orders", 1);
        applyAgain = node.stopApplying();
        node.beginDelete("orders");

        assertThat(error(send(topic, version, -1, TIMEOUT_MS, batch(Producer.PLAIN))))
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {BY_NAME, BY_ID})
    void aReplicaThatHasMovedToAnotherBrokerTakesNoWrite(int version) {
        TopicView topic = node.create("orders", 1);
        applyAgain = node.stopApplying();
        node.change(view(topic, 1, OTHER, List.of(OTHER)));

        assertThat(error(send(topic, version, 1, TIMEOUT_MS, batch(Producer.PLAIN))))
                .isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aPartitionThatAWriteWaitsForIsOpenedBeforeTheOtherNewOnes() {
        applyAgain = node.stopApplying();
        node.create("orders", 3);
        var body = new ProduceRequestData().setAcks((short) 1).setTimeoutMs(TIMEOUT_MS);
        var last = new PartitionProduceData().setIndex(2).setRecords(batch(Producer.PLAIN));
        body.topicData().add(new TopicProduceData().setName("orders").setPartitionData(List.of(last)));
        Future<ApiMessage> response = handler.handle(request(ApiKeys.PRODUCE, BY_NAME, body), body);

        applyAgain.run();

        assertThat(error(response)).isEqualTo(Errors.NONE);
        assertThat(node.roles).containsSequence("orders-2 leads", "orders-0 leads", "orders-1 leads");
    }

    private TopicView leadOnlyInMetadata(Change change) {
        TopicView earlier = change == Change.CREATED ? null : node.create("orders", 1);
        if (change == Change.ELECTED) {
            node.change(view(earlier, 1, OTHER, List.of(TestNode.ID, OTHER)));
            applyAgain = node.stopApplying();
            node.change(view(earlier, 2, TestNode.ID, List.of(TestNode.ID)));
            return earlier;
        }
        applyAgain = node.stopApplying();
        if (change == Change.CREATED_AGAIN) {
            node.beginDelete("orders");
        }
        return node.create("orders", 1);
    }

    private static PartitionView view(TopicView topic, int epoch, int leader, List<Integer> replicas) {
        Uuid directory = topic.partitions().get(0).directoryOf(TestNode.ID);
        return TestNode.view(topic.name(), topic.id(), 0, epoch, epoch, leader, replicas, directory);
    }

    private Partition replica(TopicView topic) {
        return Objects.requireNonNull(node.partitions.lookup(topic.id(), 0).partition());
    }

    private MemoryRecords batch(Producer producer) {
        long nowMs = node.clock.wallMs();
        return switch (producer) {
            case PLAIN -> Batches.of(nowMs, "x");
            case IDEMPOTENT -> Batches.idempotent(nowMs, 7, 0, 0, "x");
            case TRANSACTIONAL -> Batches.transactional(nowMs, 7, 0, "x");
        };
    }

    private Future<ApiMessage> send(TopicView topic, int version, int acks, int timeoutMs, MemoryRecords batch) {
        var body = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(timeoutMs);
        body.setTransactionalId(batch.firstBatch().isTransactional() ? "payments" : null);
        var named = version == BY_ID
                ? new TopicProduceData().setTopicId(topic.id())
                : new TopicProduceData().setName(topic.name());
        body.topicData().add(named.setPartitionData(List.of(new PartitionProduceData().setRecords(batch))));
        return handler.handle(request(ApiKeys.PRODUCE, version, body), body);
    }

    /** Lets the waiting write see what has changed. With acks=0, no response means that the batch is stored. */
    private Errors error(Future<ApiMessage> response) {
        return workers.finish(response).await() instanceof ProduceResponseData data
                ? Errors.forCode(data.responses()
                        .iterator()
                        .next()
                        .partitionResponses()
                        .get(0)
                        .errorCode())
                : Errors.NONE;
    }
}
