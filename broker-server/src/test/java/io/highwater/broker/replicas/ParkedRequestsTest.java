package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.FakeControlPlane;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.RequestRouter;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.SteppedWorkers;
import io.highwater.broker.api.UnanswerableException;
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
import io.highwater.broker.replicas.diskwatch.DiskWatch;
import io.highwater.broker.replicas.health.HealthWatch;
import io.highwater.broker.replicas.health.OwnHealth;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.health.Verdict;
import io.highwater.wire.api.ListenerRole;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ProduceResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Each reason for a write to wait, with each event that ends the wait. The clock stands still unless a test moves it. */
class ParkedRequestsTest {
    private static final int OTHER = 2;
    private static final List<Integer> BOTH = List.of(TestNode.ID, OTHER);
    private static final List<Integer> ALONE = List.of(TestNode.ID);
    private static final int TIMEOUT_MS = 30_000;

    enum Reason {
        CREATED,
        ELECTED,
        CUT_OFF,
        CUT_OFF_BELOW_MINIMUM,
        LATE_FOLLOWER,
        MOVE
    }

    enum Event {
        ROLE_GIVEN(true, Reason.CREATED, Reason.ELECTED),
        OTHER_ELECTED(false, Reason.CREATED, Reason.ELECTED),
        LOG_OFFLINE(false, Reason.CREATED, Reason.ELECTED, Reason.CUT_OFF, Reason.LATE_FOLLOWER),
        DELETED(false, Reason.CREATED, Reason.ELECTED, Reason.CUT_OFF, Reason.LATE_FOLLOWER),
        STOPPED(false, Reason.ELECTED, Reason.CUT_OFF, Reason.LATE_FOLLOWER),
        DEPOSED(false, Reason.CUT_OFF, Reason.CUT_OFF_BELOW_MINIMUM, Reason.LATE_FOLLOWER),
        DOUBT_ENDS(true, Reason.CUT_OFF, Reason.CUT_OFF_BELOW_MINIMUM, Reason.LATE_FOLLOWER),
        ISR_SHRINKS(true, Reason.CUT_OFF, Reason.LATE_FOLLOWER),
        TOPIC_MINIMUM_FALLS(true, Reason.CUT_OFF_BELOW_MINIMUM),
        BROKER_MINIMUM_FALLS(true, Reason.CUT_OFF_BELOW_MINIMUM),
        FOLLOWER_FETCHES(true, Reason.LATE_FOLLOWER),
        PAUSE_ENDS(true, Reason.MOVE);

        final boolean appends;

        @SuppressWarnings("ImmutableEnumChecker") // it is made by Set.of
        final Set<Reason> ends;

        Event(boolean appends, Reason... ends) {
            this.appends = appends;
            this.ends = Set.of(ends);
        }
    }

    private TestNode node;
    private SteppedWorkers workers;
    private RequestRouter router;
    private TopicView topic;
    private MovePauses.Pause pause;
    private Runnable applyAgain = () -> {};
    private Runnable endConnection = () -> {};

    @BeforeEach
    void open(@TempDir Path directory) throws Exception {
        node = new TestNode(directory.resolve("a"));
        workers = new SteppedWorkers(node.clock);
        RequestRouter.Builder routes = RequestRouter.builder(ListenerRole.BROKER);
        RecordsApis.addTo(
                routes,
                node.partitions,
                node::image,
                node.disk,
                new LongWork(MemoryBudget.ofProcess(node.clock)),
                workers,
                null,
                new StateLimit(1, () -> 0),
                new RecordsApis.TransactionServices(null, null, () -> true),
                () -> HealthAnswer.WELL,
                NoPeers.unconfirmedWrites(node),
                node.clock);
        router = routes.build(() -> null);
    }

    @AfterEach
    void close() throws IOException {
        applyAgain.run();
        node.close();
    }

    static Stream<Arguments> endings() {
        return Stream.of(Event.values())
                .flatMap(event -> event.ends.stream().sorted().map(reason -> Arguments.of(reason, event)));
    }

    @ParameterizedTest
    @MethodSource("endings")
    void theEventWakesTheWriteAndAWorkerGoesOnWithIt(Reason reason, Event event) {
        Future<ApiMessage> response = park(reason, 1);

        cause(event);

        assertThat(response.isComplete()).as("answered without a worker").isFalse();
        assertThat(storedRecords()).as("appended without a worker").isZero();
        assertThat(workers.run()).as("tasks that the event has caused").isPositive();
        if (event.appends) { // the response may still wait for the follower
            await().pollInSameThread().until(() -> workers.run() == 0 && storedRecords() == 1);
        } else {
            workers.finish(response);
            assertThat(response.failed() || !errors(response).contains(Errors.NONE))
                    .isTrue();
            assertThat(storedRecords()).isZero();
        }
        assertNothingIsParked();
    }

    @ParameterizedTest
    @EnumSource
    void otherEventsDoNotProlongTheWaitAndItEndsAtItsLimit(Reason reason) {
        Future<ApiMessage> response = park(reason, 1);
        workers.advance(reason == Reason.MOVE ? 19_999 : 9_999);
        node.register(OTHER, 1);
        workers.run();
        assertThat(response.isComplete()).isFalse();

        workers.advance(1);

        workers.finish(response);
        switch (reason) {
            case CREATED, ELECTED -> assertThat(errors(response)).containsOnly(Errors.NOT_LEADER_OR_FOLLOWER);
            case MOVE -> assertThat(errors(response)).containsOnly(Errors.NONE); // this replica has not stopped yet
            default -> assertThat(response.cause()).isInstanceOf(UnanswerableException.class);
        }
        assertThat(storedRecords()).isEqualTo(reason == Reason.MOVE ? 1 : 0);
        assertNothingIsParked();
    }

    @ParameterizedTest
    @EnumSource
    void theEndOfItsConnectionRemovesTheWriteAndItsDeadline(Reason reason) {
        Future<ApiMessage> response = park(reason, 1);
        int deadlines = node.clock.pending();

        endConnection.run();

        assertThat(response.failed()).isTrue();
        assertThat(node.clock.pending()).isEqualTo(deadlines - 1);
        assertNothingIsParked();
        assertThat(storedRecords()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"CREATED", "ELECTED", "MOVE"})
    void aWriteWithoutAcksOutlivesItsConnection(Reason reason) {
        Future<ApiMessage> response = park(reason, 0);

        endConnection.run();
        cause(reason == Reason.MOVE ? Event.PAUSE_ENDS : Event.ROLE_GIVEN);

        assertThat(workers.finish(response).succeeded()).isTrue();
        assertThat(storedRecords()).isOne();
    }

    /** All workers can hang, in appends to a disk that hangs. */
    @ParameterizedTest
    @EnumSource(names = {"CUT_OFF", "CUT_OFF_BELOW_MINIMUM", "LATE_FOLLOWER"})
    void aDoubtInVainEndsTheConnectionWithoutAWorker(Reason reason) {
        Future<ApiMessage> response = park(reason, 1);

        node.clock.advance(10_000);

        assertThat(response.cause()).isInstanceOf(UnanswerableException.class);
    }

    @Test
    void aWaitInVainEndsTheLaterOnes() {
        Future<ApiMessage> first = park(Reason.CREATED, 1);
        workers.advance(5_000);
        Future<ApiMessage> second = send(1);

        assertThat(workers.msUntil(second)).isEqualTo(5_000);
        assertThat(first.isComplete()).isTrue();
    }

    @Test
    void theWaitsForTheRoleAndForTheEndOfADoubtHaveOneLimit() {
        Future<ApiMessage> response = park(Reason.ELECTED, 1);
        workers.advance(6_000);
        node.isCutOff = true;
        applyAgain.run();

        assertThat(workers.msUntil(response.otherwiseEmpty())).isEqualTo(4_000);
        assertThat(response.cause()).isInstanceOf(UnanswerableException.class);
    }

    @Test
    void aChangeDuringTheCheckIsNotLost() {
        ParkedRequests parked = node.partitions.parked();
        AtomicBoolean mustWait = new AtomicBoolean(true);
        Future<Boolean> isInVain = parked.park(
                () -> {
                    boolean seen = mustWait.getAndSet(false);
                    parked.wake();
                    return seen;
                },
                TIMEOUT_MS,
                workers,
                giveUp -> {});

        workers.run();

        assertThat(isInVain.result()).isFalse();
        assertNothingIsParked();
    }

    @Test
    void manyChangesCauseOneCheck() {
        park(Reason.CUT_OFF, 1);

        node.create("other", 10);

        assertThat(workers.run()).isOne();
    }

    @Test
    void workersThatHaveStoppedFailTheWriteAndNotTheChange() {
        Future<ApiMessage> response = park(Reason.CUT_OFF, 1);
        workers.stop();

        cause(Event.STOPPED);

        assertThat(response.cause()).isInstanceOf(CancellationException.class);
    }

    private Future<ApiMessage> park(Reason reason, int acks) {
        if (reason == Reason.CREATED) {
            applyAgain = node.stopApplying();
        }
        topic = node.create("orders", 1);
        switch (reason) {
            case CREATED -> {}
            case ELECTED -> {
                change(1, 1, OTHER, BOTH);
                applyAgain = node.stopApplying();
                change(2, 2, TestNode.ID, BOTH);
            }
            case CUT_OFF -> {
                change(2, 2, TestNode.ID, BOTH);
                node.isCutOff = true;
            }
            case CUT_OFF_BELOW_MINIMUM -> {
                change(2, 2, TestNode.ID, ALONE);
                setMinimumOfBroker(2);
                node.isCutOff = true;
            }
            case LATE_FOLLOWER -> {
                node.register(OTHER, 1);
                change(2, 2, TestNode.ID, BOTH);
                node.links.look(Set.of(OTHER), node.clock.monotonicMs() - 60_000);
                node.mayBeReplaced = true;
            }
            case MOVE -> pause = node.partitions.movePauses().begin(replica());
        }
        Future<ApiMessage> response = send(acks);
        workers.run();
        assertThat(response.isComplete()).as("did not wait: %s", response).isFalse();
        return response;
    }

    /** Each event is left to wake the write by itself: earlier ones have had their check, and later ones are held. */
    private void cause(Event event) {
        switch (event) {
            case ROLE_GIVEN -> applyAgain.run();
            case OTHER_ELECTED -> change(3, 3, OTHER, BOTH);
            case LOG_OFFLINE ->
                node.partitions
                        .shared()
                        .map()
                        .putOffline(topic.partitions().get(0).topicPartition(), topic.id(), "its disk has failed");
            case DELETED -> node.beginDelete("orders");
            case STOPPED -> replica().stop(Errors.KAFKA_STORAGE_ERROR);
            case DEPOSED -> applyAfterCheck(() -> change(3, 3, OTHER, BOTH));
            case ISR_SHRINKS -> applyAfterCheck(() -> change(2, 3, TestNode.ID, ALONE));
            case DOUBT_ENDS -> endDoubt();
            case TOPIC_MINIMUM_FALLS -> node.configure("orders", Map.of("min.insync.replicas", "1"));
            case BROKER_MINIMUM_FALLS -> setMinimumOfBroker(1);
            case FOLLOWER_FETCHES -> fetchAsFollower();
            case PAUSE_ENDS -> node.partitions.movePauses().end(pause);
        }
    }

    private void applyAfterCheck(Runnable newImage) {
        applyAgain = node.stopApplying();
        newImage.run();
        workers.run();
        applyAgain.run();
    }

    private void endDoubt() {
        node.isCutOff = false;
        node.mayBeReplaced = false;
        var controlPlane = new FakeControlPlane(node.image());
        var detectors = new HealthWatch.Detectors(new DiskWatch(node.partitions), Set::of, null);
        new HealthWatch(
                        node.config,
                        node.partitions,
                        controlPlane,
                        new OwnHealth(controlPlane, List::of, node.clock),
                        detectors,
                        workers,
                        warning -> {})
                .perform(Verdict.WELL, Long.MAX_VALUE, node.clock.monotonicMs());
    }

    private void fetchAsFollower() {
        FetchServices services = new FetchServices(
                node.partitions,
                node::image,
                node.clock,
                node.disk,
                new AbortSearches(new LongWork(MemoryBudget.ofProcess(node.clock)), node.disk),
                () -> 50_000_000,
                ReadReplicas.leadersOnly(),
                node.noThrottle(),
                new TrafficMetrics(),
                new Metrics(1, TestMetrics.USUAL).waits(),
                () -> Runnable::run);
        var sessions = new FetchSessions(
                10, MemoryBudget.ofProcess(node.clock).pool(Pool.FETCH_SESSIONS), node.clock::monotonicMs);
        var body = new FetchRequestData().setReplicaId(OTHER);
        new FetchHandler(services, sessions, node.links)
                .handle(Requests.request(ApiKeys.FETCH, 12, body), body)
                .await();
    }

    private void setMinimumOfBroker(int replicas) {
        assertThat(node.config.applyDynamic(Map.of("min.insync.replicas", Integer.toString(replicas)), Map.of()))
                .isEmpty();
        node.awaitWork();
    }

    private void change(int leaderEpoch, int partitionEpoch, int leader, List<Integer> inSync) {
        Uuid directory = topic.partitions().get(0).directoryOf(TestNode.ID);
        node.change(new PartitionView(
                "orders",
                topic.id(),
                0,
                leader,
                leaderEpoch,
                partitionEpoch,
                BOTH,
                inSync,
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(directory, directory),
                false));
    }

    private Future<ApiMessage> send(int acks) {
        var body = new ProduceRequestData().setAcks((short) acks).setTimeoutMs(TIMEOUT_MS);
        var batch = new PartitionProduceData().setRecords(Batches.of(node.clock.wallMs(), "x"));
        body.topicData().add(new TopicProduceData().setTopicId(topic.id()).setPartitionData(List.of(batch)));
        ApiRequest plain = Requests.request(ApiKeys.PRODUCE, 13, body);
        return router.route(new ApiRequest(
                plain.api(),
                plain.header(),
                body,
                0,
                plain.client(),
                0,
                () -> {},
                plain.whenFollowed(),
                action -> endConnection = action,
                plain.memory()));
    }

    private void assertNothingIsParked() {
        workers.run();
        node.partitions.parked().wake();
        assertThat(workers.run()).as("requests that are still parked").isZero();
    }

    private Partition replica() {
        return Objects.requireNonNull(node.partitions.lookup(topic.id(), 0).partition());
    }

    private long storedRecords() {
        return node.partitions.hosted().stream()
                .mapToLong(Partition::logEndOffset)
                .sum();
    }

    private static Set<Errors> errors(Future<ApiMessage> response) {
        return new ProduceResponse((ProduceResponseData) response.result())
                .errorCounts()
                .keySet();
    }
}
