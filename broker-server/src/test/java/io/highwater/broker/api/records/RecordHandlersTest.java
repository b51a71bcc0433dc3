package io.highwater.broker.api.records;

import static io.highwater.broker.api.Requests.request;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.highwater.broker.api.ApiHandler;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.ProducerIdBlock;
import io.highwater.controlplane.TopicView;
import io.highwater.scheduling.Clock;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.log.WritePreparation;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DeleteRecordsResponseData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsResponseData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.DescribeProducersResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.server.common.MetadataVersion;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class RecordHandlersTest {
    private final ProducerAdmission admission = new ProducerAdmission(new StateLimit(1, () -> 0), List::of, () -> 0);
    private Errors verdict = Errors.NONE;

    private static final short ALL = -1;

    @TempDir
    Path directory;

    private TestNode node;
    private TopicView topic;

    /** What waits for a worker. */
    private final Deque<Runnable> workers = new ArrayDeque<>();

    @BeforeEach
    void open() throws Exception {
        node = new TestNode(directory.resolve("a"));
        topic = node.create("orders", 2);
        FetchedRecords any = FetchedRecords.of(Batches.of(0, "x"), 0);
        for (Partition partition : node.partitions.hosted()) { // as after a first write: appends need no disk worker
            WritePreparation preparation = partition.log().preparation();
            preparation.run(() -> preparation.isReadyFor(any, 0));
        }
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void produceAnswersEachPartitionForItself() {
        ProduceRequestData request = produce(ALL, topic.id(), part(0, "a", "b"), part(1, "c"), part(5, "d"));

        ProduceResponseData response = produce(13, request).result();

        assertThat(response.responses()).hasSize(1);
        List<PartitionProduceResponse> parts =
                response.responses().iterator().next().partitionResponses();
        assertThat(parts)
                .extracting(part -> Errors.forCode(part.errorCode()))
                .containsExactly(Errors.NONE, Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(parts.get(0).baseOffset()).isZero();
        assertThat(parts.get(0).logStartOffset()).isZero();
    }

    @Test
    void produceKnowsTopicsByNameToo() {
        ProduceRequestData request = produce(ALL, "orders", part(0, "a"));

        assertThat(error(produce(9, request).result())).isEqualTo(Errors.NONE);
        assertThat(error(produce(9, produce(ALL, "nothing", part(0, "a"))).result()))
                .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(produce(13, produce(ALL, Uuid.randomUuid(), part(0, "a")))
                        .result()))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    private PartitionProduceData bomb() {
        return new PartitionProduceData()
                .setIndex(0)
                .setRecords(MemoryRecords.withRecords(
                        Compression.gzip().build(),
                        new SimpleRecord(node.clock.wallMs(), new byte[ProduceHandler.CHECKED_ON_LOOP_BYTES])));
    }

    @Test
    void aBatchThatInflatesToMuchIsCheckedByAWorker() {

        Future<ProduceResponseData> answer = produce(13, produce(ALL, topic.id(), part(1, "a"), bomb(), part(1, "b")));

        assertThat(workers).hasSize(1);
        assertThat(answer.isComplete()).isFalse();
        for (int batches = 0; batches < 2; batches++) {
            workers.remove().run();
        }
        assertThat(workers).isEmpty();
        assertThat(answer.result().responses().iterator().next().partitionResponses())
                .extracting(PartitionProduceResponse::index, PartitionProduceResponse::baseOffset)
                .containsExactly(tuple(1, 0L), tuple(0, 0L), tuple(1, 1L));
    }

    @ParameterizedTest
    @CsvSource({"1, 0", "0, 1"})
    void aWorkerLeavesOutRecordsOfAClientThatHasGoneUnlessItWantedNoAnswer(short acks, int appended) {
        Promise<Void> closed = Promise.promise();
        ProduceRequestData body = produce(acks, topic.id(), bomb());
        var unused = new ProduceHandler(
                        node.partitions,
                        node::image,
                        workers::add,
                        transactions(),
                        admission,
                        NoPeers.unconfirmedWrites(node))
                .handle(request(ApiKeys.PRODUCE, 13, body, "1", closed.future()), body);

        closed.complete();
        workers.remove().run();

        assertThat(workers).isEmpty();
        assertThat(Objects.requireNonNull(node.partitions.lookup("orders", 0).partition())
                        .logEndOffset())
                .isEqualTo(appended);
    }

    @Test
    void aProduceWhoseAppendFailsIsAnswered() {
        ProduceRequestData body = produce(ALL, topic.id(), part(0, "a"));
        ProduceTurn turn = new ProduceTurn(request(ApiKeys.PRODUCE, 13, body), body, node::image);
        TopicProduceData sent = body.topicData().iterator().next();
        Promise<AppendOutcome> later = Promise.promise();
        turn.add(sent, sent.partitionData().get(0), later.future());
        turn.allAdded();

        later.fail("our mistake");

        assertThat(error((ProduceResponseData) turn.answer().result())).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void produceWithOtherAcksIsRefused() {
        assertThat(error(produce(13, produce((short) 2, topic.id(), part(0, "a")))
                        .result()))
                .isEqualTo(Errors.INVALID_REQUIRED_ACKS);
    }

    @Test
    void produceWithoutAcksIsNotAnswered() {
        Future<@Nullable ApiMessage> answer = handleProduce(13, produce((short) 0, topic.id(), part(0, "a")));

        assertThat(answer.succeeded()).isTrue();
        assertThat(answer.result()).isNull();
    }

    @Test
    void produceWithoutAcksThatIsRefusedClosesTheConnection() {
        Future<@Nullable ApiMessage> answer = handleProduce(13, produce((short) 0, topic.id(), part(9, "a")));

        assertThat(answer.cause()).isInstanceOf(UnanswerableException.class);
    }

    @Test
    void produceOfNothingOrOfSeveralBatchesIsRefused() {
        PartitionProduceData none = new PartitionProduceData().setIndex(0).setRecords(MemoryRecords.EMPTY);
        ByteBuffer one = Batches.of(node.clock.wallMs(), "a").buffer();
        ByteBuffer twice = ByteBuffer.allocate(2 * one.remaining())
                .put(one.duplicate())
                .put(one.duplicate())
                .flip();
        PartitionProduceData two =
                new PartitionProduceData().setIndex(0).setRecords(MemoryRecords.readableRecords(twice));

        assertThat(error(produce(13, produce(ALL, topic.id(), none)).result())).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(produce(13, produce(ALL, topic.id(), two)).result())).isEqualTo(Errors.INVALID_RECORD);
        assertThat(error(produce(
                                13,
                                produce(
                                        ALL,
                                        topic.id(),
                                        new PartitionProduceData().setIndex(0).setRecords(null)))
                        .result()))
                .isEqualTo(Errors.INVALID_RECORD);
    }

    @Test
    void aBatchWithAFlippedBitIsCorrupt() {
        MemoryRecords records = Batches.of(node.clock.wallMs(), "abc");
        ByteBuffer buffer = records.buffer();
        int last = buffer.limit() - 3;
        buffer.put(last, (byte) (buffer.get(last) ^ 1));
        PartitionProduceData data = new PartitionProduceData().setIndex(0).setRecords(records);

        assertThat(error(produce(13, produce(ALL, topic.id(), data)).result())).isEqualTo(Errors.CORRUPT_MESSAGE);
        assertThat(error(produce(13, produce(ALL, topic.id(), part(0, "a"))).result()))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void zstdNeedsANewEnoughProducer() {
        MemoryRecords zstd = MemoryRecords.withRecords(
                Compression.zstd().build(), new SimpleRecord(node.clock.wallMs(), null, new byte[100]));
        PartitionProduceData data = new PartitionProduceData().setIndex(0).setRecords(zstd);

        assertThat(error(produce(6, produce(ALL, "orders", data)).result()))
                .isEqualTo(Errors.UNSUPPORTED_COMPRESSION_TYPE);
        assertThat(error(produce(7, produce(ALL, "orders", data)).result())).isEqualTo(Errors.NONE);
    }

    @Test
    void aTransactionalProduceIsTakenWhenTheCoordinatorHasThePartition() {
        PartitionProduceData data = new PartitionProduceData()
                .setIndex(0)
                .setRecords(Batches.transactional(node.clock.wallMs(), 7, 0, "a"));
        ProduceRequestData body = produce(ALL, topic.id(), data);
        assertThat(error(produce(13, body).result())).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        body.setTransactionalId("transfers");

        verdict = Errors.TRANSACTION_ABORTABLE;
        assertThat(error(produce(10, body).result())).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(error(produce(11, body).result())).isEqualTo(Errors.TRANSACTION_ABORTABLE);
        verdict = Errors.NOT_COORDINATOR;
        assertThat(error(produce(13, body).result())).isEqualTo(Errors.NOT_ENOUGH_REPLICAS);
        verdict = Errors.NONE;
        assertThat(error(produce(13, body).result())).isEqualTo(Errors.NONE);
    }

    @Test
    void aTopicIdThatBecomesKnownDuringAProduceGetsNoUnauthorizedRecords() {
        AtomicReference<ClusterImage> image = new AtomicReference<>(node.image());
        TopicView payroll = node.create("payroll", 1);
        ProduceRequestData body = produce(ALL, topic.id(), bomb());
        body.topicData().add(new TopicProduceData().setTopicId(payroll.id()).setPartitionData(List.of(part(0, "a"))));
        ProduceHandler handler = new ProduceHandler(
                node.partitions, image::get, workers::add, transactions(), admission, NoPeers.unconfirmedWrites(node));
        var request = request(
                ApiKeys.PRODUCE,
                13,
                body,
                Requests.allowing(access -> access.name().equals("orders")));

        var response = handler.handle(request, body);
        image.set(node.image());

        assertThat(errorsAfterWorkers(response)).containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_ID);
        assertThat(errorsAfterWorkers(handler.handle(request, body)))
                .containsExactly(Errors.NONE, Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void theZeroTopicIdIsAnUnknownIdEvenWithoutRights() {
        ProduceRequestData body = produce(ALL, Uuid.ZERO_UUID, part(0, "a"));

        var response = new ProduceHandler(
                        node.partitions,
                        node::image,
                        workers::add,
                        transactions(),
                        admission,
                        NoPeers.unconfirmedWrites(node))
                .handle(request(ApiKeys.PRODUCE, 13, body, Requests.allowing(access -> false)), body);

        assertThat(errorsAfterWorkers(response)).containsExactly(Errors.UNKNOWN_TOPIC_ID);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "INVALID_PRODUCER_ID_MAPPING", "COORDINATOR_NOT_AVAILABLE"})
    void refusedTransactionalWritesLeaveNextToNothing(Errors ofCoordinator) {
        verdict = ofCoordinator;
        for (long producer = 100; producer < 200; producer++) {
            ProduceRequestData body = produce(ALL, topic.id(), transactional(0)).setTransactionalId("t");
            body.topicData()
                    .iterator()
                    .next()
                    .partitionData()
                    .get(0)
                    .setRecords(Batches.transactional(node.clock.wallMs(), producer, 5, "gap"));

            assertThat(error(produce(13, body).result())).isNotEqualTo(Errors.NONE);
        }

        assertThat(node.partitions.hosted())
                .allMatch(partition -> partition.log().producerWeight() < 10);
    }

    @Test
    void aDeniedTopicIsNotAddedToATransaction() {
        ProduceRequestData body = produce(ALL, topic.id(), transactional(0)).setTransactionalId("t");
        TransactionCheck check = new TransactionCheck(
                node.partitions,
                (id, producerId, epoch, partitions, adds) -> {
                    throw new AssertionError("the coordinator is asked about " + partitions);
                },
                () -> true);

        var response = new ProduceHandler(
                        node.partitions, node::image, workers::add, check, admission, NoPeers.unconfirmedWrites(node))
                .handle(request(ApiKeys.PRODUCE, 13, body, Requests.allowing(access -> false)), body);

        assertThat(errorsAfterWorkers(response)).containsExactly(Errors.TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void aTransactionSurvivesAnElectionWhileItsCoordinatorIsAsked() {
        node.change(TestNode.view("orders", topic.id(), 1, 4, 1, 2, List.of(1, 2), Uuid.ZERO_UUID));
        Promise<Map<TopicPartition, Errors>> verified = Promise.promise();
        TransactionCheck check = new TransactionCheck(
                node.partitions, (id, producerId, epoch, partitions, adds) -> verified.future(), () -> true);
        ProduceRequestData body =
                produce(ALL, topic.id(), transactional(0), transactional(1)).setTransactionalId("t");
        var response = new ProduceHandler(
                        node.partitions, node::image, workers::add, check, admission, NoPeers.unconfirmedWrites(node))
                .handle(request(ApiKeys.PRODUCE, 13, body), body);

        node.change(TestNode.view("orders", topic.id(), 1, 5, 2, 1, List.of(1), Uuid.ZERO_UUID));
        verified.complete(Map.of(new TopicPartition("orders", 0), Errors.NONE));

        assertThat(errorsAfterWorkers(response)).containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(errorsAfterWorkers(handleProduce(13, body))).containsOnly(Errors.NONE);
    }

    private PartitionProduceData transactional(int index) {
        return new PartitionProduceData()
                .setIndex(index)
                .setRecords(Batches.transactional(node.clock.wallMs(), 7, 0, "a"));
    }

    private List<Errors> errorsAfterWorkers(Future<@Nullable ApiMessage> response) {
        while (!workers.isEmpty()) {
            workers.remove().run();
        }
        return response.map(ProduceResponseData.class::cast).await().responses().stream()
                .flatMap(each -> each.partitionResponses().stream())
                .map(part -> Errors.forCode(part.errorCode()))
                .toList();
    }

    @Test
    void internalTopicsTakeNothingFromClients() {
        TopicView internal = node.create("__consumer_offsets", 1);

        assertThat(error(produce(13, produce(ALL, internal.id(), part(0, "a"))).result()))
                .isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    }

    @Test
    void whoProducesToAFormerLeaderIsToldWhereTheNewOneIs() {
        node.change(TestNode.view("orders", topic.id(), 0, 4, 1, 2, List.of(1, 2), Uuid.ZERO_UUID));

        ProduceResponseData response =
                produce(13, produce(ALL, topic.id(), part(0, "a"))).result();

        assertThat(error(response)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        PartitionProduceResponse part =
                response.responses().iterator().next().partitionResponses().get(0);
        assertThat(part.currentLeader().leaderId()).isEqualTo(2);
        assertThat(part.currentLeader().leaderEpoch()).isEqualTo(4);
    }

    @Test
    void offsetsAreFoundByEveryKindOfTimestamp() {
        produce(13, produce(ALL, topic.id(), part(0, "a", "b"))).result();
        long now = node.clock.wallMs();

        assertThat(list(11, -1).offset()).isEqualTo(2);
        assertThat(list(11, -2).offset()).isZero();
        assertThat(list(11, -3).offset()).isZero();
        assertThat(list(11, -4).offset()).isZero();
        assertThat(list(11, -5).offset()).isEqualTo(-1);
        assertThat(list(11, -6).offset()).isEqualTo(-1);
        assertThat(list(11, now).offset()).isZero();
        assertThat(list(11, now).timestamp()).isEqualTo(now);
        assertThat(list(11, now).leaderEpoch()).isZero();
        assertThat(list(11, now + 1).offset()).isEqualTo(-1);
        assertThat(list(11, now + 1).timestamp()).isEqualTo(-1);
    }

    @Test
    void specialTimestampsNeedTheVersionThatHasThem() {
        assertThat(Errors.forCode(list(6, -3).errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(Errors.forCode(list(7, -3).errorCode())).isEqualTo(Errors.NONE);
        assertThat(Errors.forCode(list(7, -4).errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(Errors.forCode(list(8, -5).errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(Errors.forCode(list(10, -6).errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(Errors.forCode(list(11, -7).errorCode())).isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void aPartitionAskedForTwiceIsRefusedTwice() {
        ListOffsetsRequestData body = new ListOffsetsRequestData().setReplicaId(-1);
        ListOffsetsPartition one =
                new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(-1);
        body.topics().add(new ListOffsetsTopic().setName("orders").setPartitions(List.of(one, one.duplicate())));

        ListOffsetsResponseData response = listOffsets(11, body);

        assertThat(response.topics().get(0).partitions())
                .extracting(part -> Errors.forCode(part.errorCode()))
                .containsOnly(Errors.INVALID_REQUEST);
    }

    @Test
    void aTopicWithoutPartitionsIsLeftOut() {
        ListOffsetsRequestData body = new ListOffsetsRequestData().setReplicaId(-1);
        body.topics().add(new ListOffsetsTopic().setName("orders"));

        ListOffsetsResponseData response = listOffsets(11, body);

        assertThat(response.topics()).isEmpty();
    }

    @Test
    void epochsAreAnsweredByTheirEnd() {
        produce(13, produce(ALL, topic.id(), part(0, "a", "b"))).result();
        OffsetForLeaderEpochRequestData body = new OffsetForLeaderEpochRequestData();
        body.topics()
                .add(new OffsetForLeaderTopic()
                        .setTopic("orders")
                        .setPartitions(List.of(new OffsetForLeaderPartition()
                                .setPartition(0)
                                .setCurrentLeaderEpoch(-1)
                                .setLeaderEpoch(0))));

        OffsetForLeaderEpochResponseData response = handle(
                new OffsetForLeaderEpochHandler(node.partitions, node.disk),
                ApiKeys.OFFSET_FOR_LEADER_EPOCH,
                4,
                body,
                OffsetForLeaderEpochResponseData.class);

        assertThat(Objects.requireNonNull(response.topics().find("orders"))
                        .partitions()
                        .get(0)
                        .endOffset())
                .isEqualTo(2);
    }

    @Test
    void recordsAreDeleted() {
        produce(13, produce(ALL, topic.id(), part(0, "a", "b"))).result();

        DeleteRecordsResponseData response = delete("orders", 0, 1);

        var part = Objects.requireNonNull(response.topics().find("orders")).partitions();
        assertThat(Objects.requireNonNull(part.find(0)).lowWatermark()).isEqualTo(1);
        assertThat(list(11, -2).offset()).isEqualTo(1);
    }

    @Test
    void aDeletionThatIsNamedTwiceIsAnsweredOnce() {
        produce(13, produce(ALL, topic.id(), part(0, "a", "b"))).result();

        DeleteRecordsResponseData response = delete("orders", 0, 2, 1);

        assertThat(response.topics()).hasSize(1);
        assertThat(Objects.requireNonNull(response.topics().find("orders")).partitions())
                .singleElement()
                .satisfies(part -> assertThat(part.lowWatermark()).isEqualTo(1));
    }

    @Test
    void deletionsThatCannotBeAreRefused() {
        node.create("__consumer_offsets", 1);

        assertThat(deleteError("orders", 0, 7)).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(deleteError("orders", 9, 0)).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(deleteError("__consumer_offsets", 0, 0)).isEqualTo(Errors.INVALID_TOPIC_EXCEPTION);
    }

    @ParameterizedTest(name = "by broker {0}")
    @ValueSource(ints = {1, 2})
    void producersAreDescribedWhoeverLeads(int leader) {
        PartitionProduceData data = new PartitionProduceData()
                .setIndex(0)
                .setRecords(Batches.idempotent(node.clock.wallMs(), 7, 1, 0, "a", "b"));
        produce(13, produce(ALL, topic.id(), data)).result();
        node.change(TestNode.view("orders", topic.id(), 0, 4, 1, leader, List.of(1, 2), Uuid.ZERO_UUID));
        DescribeProducersRequestData body = new DescribeProducersRequestData();
        body.topics().add(new TopicRequest().setName("orders").setPartitionIndexes(List.of(0, 9)));

        DescribeProducersResponseData response = handle(
                new DescribeProducersHandler(node.partitions, node.disk),
                ApiKeys.DESCRIBE_PRODUCERS,
                0,
                body,
                DescribeProducersResponseData.class);

        var parts = response.topics().get(0).partitions();
        assertThat(parts.get(0).activeProducers()).hasSize(1);
        assertThat(parts.get(0).activeProducers().get(0).producerId()).isEqualTo(7);
        assertThat(parts.get(0).activeProducers().get(0).lastSequence()).isEqualTo(1);
        assertThat(Errors.forCode(parts.get(1).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void directoriesAreDescribedWithTheirRoom() {
        produce(13, produce(ALL, topic.id(), part(0, "a"))).result();

        DescribeLogDirsResponseData response = handle(
                new DescribeLogDirsHandler(node.partitions, node.disk, node::image, () -> HealthAnswer.WELL),
                ApiKeys.DESCRIBE_LOG_DIRS,
                5,
                new DescribeLogDirsRequestData().setTopics(null),
                DescribeLogDirsResponseData.class);

        var result = response.results().get(0);
        assertThat(result.logDir()).isEqualTo(directory.resolve("a").toString());
        assertThat(result.totalBytes()).isPositive();
        assertThat(result.topics().get(0).partitions()).hasSize(2);
        assertThat(result.topics().get(0).partitions())
                .anySatisfy(part -> assertThat(part.partitionSize()).isPositive());
    }

    @Test
    void aDirectoryIsCordonedOnlyIfTheClusterCanCordon() {
        node.config.applyDynamic(Map.of(), Map.of("cordoned.log.dirs", "*"));

        assertThat(isCordonedAt(MetadataVersion.IBP_4_2_IV1)).isFalse();
        assertThat(isCordonedAt(MetadataVersion.latestProduction())).isTrue();
    }

    private boolean isCordonedAt(MetadataVersion version) {
        ClusterImage image = new ImageBuilder()
                .feature("metadata.version", version.featureLevel())
                .build();
        return handle(
                        new DescribeLogDirsHandler(node.partitions, node.disk, () -> image, () -> HealthAnswer.WELL),
                        ApiKeys.DESCRIBE_LOG_DIRS,
                        5,
                        new DescribeLogDirsRequestData().setTopics(null),
                        DescribeLogDirsResponseData.class)
                .results()
                .get(0)
                .isCordoned();
    }

    @Test
    void idempotentProducersGetAnId() {
        InitProducerIdResponseData given = init(null, -1, -1, 60_000);

        assertThat(given.producerId()).isEqualTo(1000);
        assertThat(given.producerEpoch()).isZero();
    }

    @Test
    void halfAnIdIsNoId() {
        assertThat(Errors.forCode(init(null, 5, -1, 60_000).errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(Errors.forCode(init("t", -1, 0, 60_000).errorCode())).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(Errors.forCode(init("t", -1, -1, 60_000).errorCode())).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void aProducerIsAskedToTryAgainWhenNoIdCanBeHad() {
        ProducerIds none = new ProducerIds(CompletableFuture::new, 0);

        InitProducerIdResponseData answer = handle(
                new InitProducerIdHandler(none, this::noCoordinator, Runnable::run),
                ApiKeys.INIT_PRODUCER_ID,
                5,
                new InitProducerIdRequestData().setTransactionalId(null),
                InitProducerIdResponseData.class);

        assertThat(Errors.forCode(answer.errorCode())).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);
    }

    private InitProducerIdResponseData init(@Nullable String transactionalId, long id, int epoch, int timeoutMs) {
        ProducerIds ids = new ProducerIds(() -> CompletableFuture.completedFuture(new ProducerIdBlock(1000, 1000)), 0);
        return handle(
                new InitProducerIdHandler(ids, this::noCoordinator, task -> {}),
                ApiKeys.INIT_PRODUCER_ID,
                5,
                new InitProducerIdRequestData()
                        .setTransactionalId(transactionalId)
                        .setProducerId(id)
                        .setProducerEpoch((short) epoch)
                        .setTransactionTimeoutMs(timeoutMs),
                InitProducerIdResponseData.class);
    }

    private CompletionStage<InitProducerIdResponseData> noCoordinator(InitProducerIdRequestData body, short version) {
        return CompletableFuture.completedFuture(
                new InitProducerIdResponseData().setErrorCode(Errors.NOT_COORDINATOR.code()));
    }

    @Test
    void aTransactionalProduceIsAnsweredThoughTheQuestionToItsCoordinatorBreaks() {
        PartitionProduceData data = new PartitionProduceData()
                .setIndex(0)
                .setRecords(Batches.transactional(node.clock.wallMs(), 7, 0, "a"));
        ProduceRequestData body = produce(ALL, topic.id(), data).setTransactionalId("transfers");
        Promise<Map<TopicPartition, Errors>> question = Promise.promise();
        TransactionCheck check = new TransactionCheck(
                node.partitions, (id, producerId, epoch, partitions, adds) -> question.future(), () -> true);

        Future<@Nullable ApiMessage> answer = new ProduceHandler(
                        node.partitions, node::image, workers::add, check, admission, NoPeers.unconfirmedWrites(node))
                .handle(request(ApiKeys.PRODUCE, 13, body), body);
        assertThat(answer.isComplete()).isFalse();
        question.fail("a bug");

        assertThat(answer.failed()).isTrue();
    }

    /** The coordinator gives the error of {@link #verdict} for every partition. */
    private TransactionCheck transactions() {
        return new TransactionCheck(
                node.partitions,
                (id, producerId, epoch, partitions, adds) -> Future.succeededFuture(
                        partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> verdict))),
                () -> true);
    }

    private Errors deleteError(String name, int index, long offset) {
        var parts = Objects.requireNonNull(delete(name, index, offset).topics().find(name))
                .partitions();
        return Errors.forCode(Objects.requireNonNull(parts.find(index)).errorCode());
    }

    private DeleteRecordsResponseData delete(String name, int index, long... offsets) {
        DeleteRecordsRequestData body = new DeleteRecordsRequestData().setTimeoutMs(1_000);
        for (long offset : offsets) {
            body.topics()
                    .add(new DeleteRecordsTopic()
                            .setName(name)
                            .setPartitions(List.of(new DeleteRecordsPartition()
                                    .setPartitionIndex(index)
                                    .setOffset(offset))));
        }
        return handle(
                new DeleteRecordsHandler(node.partitions),
                ApiKeys.DELETE_RECORDS,
                2,
                body,
                DeleteRecordsResponseData.class);
    }

    private ListOffsetsPartitionResponse list(int version, long timestamp) {
        ListOffsetsRequestData body = new ListOffsetsRequestData().setReplicaId(-1);
        body.topics()
                .add(new ListOffsetsTopic()
                        .setName("orders")
                        .setPartitions(List.of(
                                new ListOffsetsPartition().setPartitionIndex(0).setTimestamp(timestamp))));
        return listOffsets(version, body).topics().get(0).partitions().get(0);
    }

    private ListOffsetsResponseData listOffsets(int version, ListOffsetsRequestData body) {
        return handle(
                new ListOffsetsHandler(node.partitions, node.disk, new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM))),
                ApiKeys.LIST_OFFSETS,
                version,
                body,
                ListOffsetsResponseData.class);
    }

    private Future<ProduceResponseData> produce(int version, ProduceRequestData body) {
        return handleProduce(version, body).map(ProduceResponseData.class::cast);
    }

    private Future<@Nullable ApiMessage> handleProduce(int version, ProduceRequestData body) {
        return new ProduceHandler(
                        node.partitions,
                        node::image,
                        workers::add,
                        transactions(),
                        admission,
                        NoPeers.unconfirmedWrites(node))
                .handle(request(ApiKeys.PRODUCE, version, body), body);
    }

    private static <Q extends ApiMessage, A> A handle(
            ApiHandler<Q> handler, ApiKeys api, int version, Q body, Class<A> type) {
        ApiMessage answer = handler.handle(request(api, version, body), body).await();
        return type.cast(Objects.requireNonNull(answer));
    }

    private ProduceRequestData produce(short acks, Uuid topicId, PartitionProduceData... parts) {
        return produce(acks, new TopicProduceData().setTopicId(topicId), parts);
    }

    private ProduceRequestData produce(short acks, String name, PartitionProduceData... parts) {
        return produce(acks, new TopicProduceData().setName(name), parts);
    }

    private static ProduceRequestData produce(short acks, TopicProduceData topic, PartitionProduceData... parts) {
        ProduceRequestData request = new ProduceRequestData().setAcks(acks).setTimeoutMs(1_000);
        request.topicData().add(topic.setPartitionData(List.of(parts)));
        return request;
    }

    private PartitionProduceData part(int index, String... values) {
        return new PartitionProduceData().setIndex(index).setRecords(Batches.of(node.clock.wallMs(), values));
    }

    private static Errors error(ProduceResponseData response) {
        return Errors.forCode(response.responses()
                .iterator()
                .next()
                .partitionResponses()
                .get(0)
                .errorCode());
    }
}
