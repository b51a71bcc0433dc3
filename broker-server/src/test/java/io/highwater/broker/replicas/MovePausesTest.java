package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.fetch.FetchHandler;
import io.highwater.broker.api.fetch.FetchServices;
import io.highwater.broker.api.fetch.FetchSessions;
import io.highwater.broker.api.fetch.ReadReplicas;
import io.highwater.broker.api.records.NoPeers;
import io.highwater.broker.api.records.RecordsApis;
import io.highwater.broker.inspection.HealthAnswer;
import io.highwater.broker.limits.StateLimit;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.AccessRule;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsPartition;
import org.apache.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData.TopicRequest;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Requests for a leader in the moment in which it changes its log directory. */
class MovePausesTest {
    @TempDir
    Path base;

    private TestNode node;
    private TopicView orders;
    private RequestRouter router;

    @BeforeEach
    @SuppressWarnings("NullAway") // no request here is long, or part of a transaction
    void open() throws Exception {
        node = new TestNode(base.resolve("a"), base.resolve("b"));
        orders = node.create("orders", 2, node.partitions.directories().get(0).id());
        RequestRouter.Builder routes = RequestRouter.builder(ListenerRole.BROKER);
        RecordsApis.addTo(
                routes,
                node.partitions,
                node::image,
                node.disk,
                new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)),
                Runnable::run,
                null,
                new StateLimit(1, () -> 0),
                new RecordsApis.TransactionServices(null, null, () -> true),
                () -> HealthAnswer.WELL,
                NoPeers.unconfirmedWrites(node),
                node.clock);
        FetchServices fetches = new FetchServices(
                node.partitions,
                node::image,
                node.clock,
                node.disk,
                new AbortSearches(new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)), node.disk),
                () -> 50_000_000,
                ReadReplicas.leadersOnly(),
                node.noThrottle(),
                new TrafficMetrics(),
                new Metrics(1, TestMetrics.USUAL).waits(),
                () -> Runnable::run);
        router = routes.handle(
                        ApiKeys.FETCH,
                        FetchRequestData.class,
                        AccessRule.handlerAsks(),
                        new FetchHandler(
                                fetches,
                                new FetchSessions(
                                        10,
                                        MemoryBudget.ofProcess(Clock.SYSTEM).pool(Pool.FETCH_SESSIONS),
                                        node.clock::monotonicMs),
                                new FollowerLinks()))
                .build(() -> null);
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PRODUCE,12",
        "PRODUCE,13",
        "FETCH,12",
        "FETCH,17",
        "LIST_OFFSETS,9",
        "OFFSET_FOR_LEADER_EPOCH,4",
        "DELETE_RECORDS,2",
        "DESCRIBE_PRODUCERS,0"
    })
    void aRequestWaitsAndSucceedsAndOtherPartitionsDoNotWait(ApiKeys api, short version) throws Exception {
        Future<Map<Errors, Integer>> held;
        synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
            move();
            await().until(() -> node.partitions.lookup("orders", 0).partition() == null);

            held = send(api, version, 0);

            assertThat(send(ApiKeys.PRODUCE, (short) 13, 1).await(1, TimeUnit.MINUTES))
                    .containsOnlyKeys(Errors.NONE);
            assertThat(held.isComplete()).isFalse();
        }

        assertThat(held.await(1, TimeUnit.MINUTES)).containsOnlyKeys(Errors.NONE);
    }

    @Test
    void aWaitingFetchGetsNoErrorWhenTheReplicaStops() throws Exception {
        Future<Map<Errors, Integer>> waiting = send(ApiKeys.FETCH, (short) 17, 0);

        move();

        assertThat(waiting.await(1, TimeUnit.MINUTES)).containsOnlyKeys(Errors.NONE);
    }

    @Test
    void aPauseAwaitsAllEarlierRequestsAndHoldsOnlyLaterOnes() {
        MovePauses pauses = new MovePauses(node.clock, () -> {});
        RunningRequests oldest = pauses.enter();
        MovePauses.Pause first = pauses.begin(replica(0));
        RunningRequests between = pauses.enter();
        MovePauses.Pause second = pauses.begin(replica(1));

        assertThat(List.of(first.holds(oldest), first.holds(between), second.holds(between)))
                .containsExactly(false, true, false);
        between.leave();
        assertThat(second.drained()).isNotDone();
        oldest.leave();
        assertThat(first.drained()).isDone();
        assertThat(second.drained()).isDone();
    }

    private void move() {
        assertThat(node.partitions.move(new TopicPartition("orders", 0), base.resolve("b")))
                .isEqualTo(Errors.NONE);
    }

    private Partition replica(int index) {
        return Objects.requireNonNull(node.partitions.lookup("orders", index).partition());
    }

    private Future<Map<Errors, Integer>> send(ApiKeys api, short version, int index) {
        return router.route(Requests.request(api, version, request(api, version, index)))
                .map(answer -> AbstractResponse.parseResponse(
                                api, MessageUtil.toByteBufferAccessor(answer, version), version)
                        .errorCounts());
    }

    private ApiMessage request(ApiKeys api, short version, int index) {
        boolean byId = version >= 13;
        return switch (api) {
            case PRODUCE -> {
                ProduceRequestData body =
                        new ProduceRequestData().setAcks((short) -1).setTimeoutMs(60_000);
                TopicProduceData topic = new TopicProduceData()
                        .setPartitionData(List.of(new PartitionProduceData()
                                .setIndex(index)
                                .setRecords(Batches.of(node.clock.wallMs(), "x"))));
                body.topicData().add(byId ? topic.setTopicId(orders.id()) : topic.setName("orders"));
                yield body;
            }
            case FETCH -> {
                FetchTopic topic = new FetchTopic()
                        .setPartitions(
                                List.of(new FetchPartition().setPartition(index).setPartitionMaxBytes(1 << 20)));
                yield new FetchRequestData()
                        .setMinBytes(1)
                        .setMaxWaitMs(60_000)
                        .setTopics(List.of(byId ? topic.setTopicId(orders.id()) : topic.setTopic("orders")));
            }
            case LIST_OFFSETS ->
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(List.of(new ListOffsetsTopic()
                                .setName("orders")
                                .setPartitions(List.of(new ListOffsetsPartition()
                                        .setPartitionIndex(index)
                                        .setTimestamp(-1)))));
            case OFFSET_FOR_LEADER_EPOCH -> {
                OffsetForLeaderEpochRequestData body = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
                body.topics()
                        .add(new OffsetForLeaderTopic()
                                .setTopic("orders")
                                .setPartitions(List.of(new OffsetForLeaderPartition().setPartition(index))));
                yield body;
            }
            case DELETE_RECORDS ->
                new DeleteRecordsRequestData()
                        .setTimeoutMs(60_000)
                        .setTopics(List.of(new DeleteRecordsTopic()
                                .setName("orders")
                                .setPartitions(List.of(new DeleteRecordsPartition().setPartitionIndex(index)))));
            case DESCRIBE_PRODUCERS -> {
                DescribeProducersRequestData body = new DescribeProducersRequestData();
                body.topics().add(new TopicRequest().setName("orders").setPartitionIndexes(List.of(index)));
                yield body;
            }
            default -> throw new IllegalArgumentException(api.name);
        };
    }
}
