package io.highwater.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.AbortSearches;
import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.LongWork;
import io.highwater.broker.api.PartitionsPerRequest;
import io.highwater.broker.api.RequestMemory;
import io.highwater.broker.api.Requests;
import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.metrics.TrafficMetrics;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.controlplane.access.Access;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientRequest;
import io.highwater.replication.InSyncReplicasProposal;
import io.highwater.replication.health.FollowerLinks;
import io.highwater.scheduling.Clock;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.highwater.wire.frame.DamageEndField;
import io.highwater.wire.frame.LeasedRecords;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.resource.ResourceType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class FetchHandlerTest {
    private static final int NO_WAIT = 0;

    /** {@code highwater.isr.disconnect.grace.ms} */
    private static final int GRACE_MS = 500;

    @TempDir
    Path directory;

    private TestNode node;
    private FetchHandler handler;
    private TopicView topic;

    /** Building an answer that has to name a leader fails. */
    private boolean imageIsBroken;

    @BeforeEach
    @SuppressWarnings("NullAway") // an image that is none is how to break it
    void open() throws Exception {
        node = new TestNode(directory.resolve("a"));
        topic = node.create("orders", 4);
        handler = new FetchHandler(
                new FetchServices(
                        node.partitions,
                        () -> imageIsBroken ? null : node.image(),
                        node.clock,
                        node.disk,
                        new AbortSearches(new LongWork(MemoryBudget.ofProcess(Clock.SYSTEM)), node.disk),
                        () -> 50_000_000,
                        ReadReplicas.leadersOnly(),
                        node.noThrottle(),
                        new TrafficMetrics(),
                        new Metrics(1, TestMetrics.USUAL).waits(),
                        () -> Runnable::run),
                new FetchSessions(
                        10, MemoryBudget.ofProcess(Clock.SYSTEM).pool(Pool.FETCH_SESSIONS), node.clock::monotonicMs),
                new FollowerLinks());
    }

    @AfterEach
    void close() throws IOException {
        assertThat(node.clock.pending()).as("deadlines left behind").isZero();
        node.close();
    }

    @Test
    void givesWhatIsThere() {
        produce(0, "a", "b");

        FetchResponseData response = fetch(request(NO_WAIT, 1, want(0, 0))).result();

        assertThat(values(response, 0)).containsExactly("a", "b");
        assertThat(part(response, 0).highWatermark()).isEqualTo(2);
        assertThat(response.sessionId()).isNotZero();
    }

    @Test
    void aConsumerThatHasPausedDoesNotWaitBehindThoseThatCatchUp() throws Exception {
        for (int i = 0; i < 40; i++) {
            produce(0, "x".repeat(900_000));
        }
        produce(0, "last");
        node.clock.advance(5_000);

        CountDownLatch gate = node.keepDiskBusy();
        Future<FetchResponseData> farBehind = fetch(request(NO_WAIT, 1, want(0, 0)));
        try {
            FetchResponseData paused = fetch(request(NO_WAIT, 1, want(0, 40))).await(10, TimeUnit.SECONDS);

            assertThat(values(paused, 0)).containsExactly("last");
            assertThat(farBehind.isComplete()).isFalse();
        } finally {
            gate.countDown();
            release(farBehind.await());
        }
    }

    @ParameterizedTest(name = "isolation level {0}, aborts: {1}")
    @CsvSource({"0, false, false", "0, true, false", "1, false, false", "1, true, true"})
    @EnabledOnOs(OS.LINUX)
    void aFastReaderOfOldRecordsNeedsAWorkerOnlyForAborts(byte isolation, boolean hasAborts, boolean needsWorker)
            throws Exception {
        for (int i = 0; i < 30; i++) {
            produce(0, "x".repeat(900_000));
        }
        if (hasAborts) {
            abortBesideOneLongTransaction(0, 0);
        }
        node.clock.advance(5_000);
        for (int offset = 0; offset < 2; offset++) {
            release(fetch(request(NO_WAIT, 1, want(0, offset))).await());
        }

        CountDownLatch gate = node.keepDiskBusy(); // after the work that the fetches have left
        Future<FetchResponseData> answer = fetch(request(NO_WAIT, 1, want(0, 2)).setIsolationLevel(isolation));
        boolean hasWaited = !answer.isComplete();
        gate.countDown();

        FetchResponseData response = answer.await();
        int sizeBytes = part(response, 0).records().sizeInBytes();
        release(response);
        assertThat(hasWaited).isEqualTo(needsWorker);
        assertThat(sizeBytes).isEqualTo(1 << 20);
    }

    @ParameterizedTest(name = "{0} aborts in each of {1} partitions, isolation level {2}")
    @CsvSource({"4200, 1, 1, true", "1100, 4, 1, true", "900, 4, 1, false", "4200, 1, 0, false"})
    void onlyAWorkerLooksAtManyAborts(int aborts, int partitions, byte isolation, boolean needsWorker)
            throws Exception {
        for (int index = 0; index < partitions; index++) {
            abortBesideOneLongTransaction(index, aborts);
        }
        FetchPartition[] wanted =
                IntStream.range(0, partitions).mapToObj(index -> want(index, 0)).toArray(FetchPartition[]::new);

        CountDownLatch gate = node.keepDiskBusy();
        Future<FetchResponseData> answer = fetch(request(NO_WAIT, 1, wanted).setIsolationLevel(isolation));
        boolean hasWaited = !answer.isComplete();
        gate.countDown();

        FetchResponseData response = answer.await();
        release(response);
        assertThat(hasWaited).isEqualTo(needsWorker);
        if (isolation == 1) {
            assertThat(part(response, 0).abortedTransactions()).hasSize(aborts + 1);
        }
    }

    private void abortBesideOneLongTransaction(int index, int aborts) {
        Partition hosted =
                Objects.requireNonNull(node.partitions.lookup("orders", index).partition());
        EndTransactionMarker abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        for (int producer = 0; producer <= aborts; producer++) {
            var unused = hosted.leaderSide()
                    .produce(
                            Batches.transactional(node.clock.wallMs(), producer, 0, "void"),
                            VerificationGuards.ANY,
                            (short) 1,
                            1_000,
                            ValidationBudget.unbounded());
        }
        for (int producer = aborts; producer >= 0; producer--) {
            hosted.leaderSide()
                    .appendAsCoordinator(
                            MemoryRecords.withEndTransactionMarker(
                                    0, node.clock.wallMs(), 0, producer, (short) 0, abort),
                            AppendOrigin.coordinator(VerificationGuards.ANY),
                            0);
        }
    }

    @Test
    void waitsForTheFirstByte() {
        Future<FetchResponseData> answer = fetch(request(500, 1, want(0, 0)));
        assertThat(answer.isComplete()).isFalse();

        produce(0, "a");

        assertThat(values(answer.result(), 0)).containsExactly("a");
    }

    @Test
    void waitsNoLongerThanItWasAsked() {
        produce(0, "a");
        Future<FetchResponseData> answer = fetch(request(500, 100_000, want(0, 0)));
        assertThat(answer.isComplete()).isFalse();

        node.clock.advance(500);

        assertThat(values(answer.result(), 0)).containsExactly("a");
    }

    @Test
    void knownDamageIsRefusedOnlyAfterTheWait() {
        produce(0, "a");
        Objects.requireNonNull(node.partitions.lookup("orders", 0).partition())
                .log()
                .damage()
                .add(new Damage(Damage.Kind.RECORDS, 0, 0, 1, "a wrong checksum"));
        Future<FetchResponseData> answer = fetch(request(500, 1, want(0, 0)));
        assertThat(answer.isComplete()).isFalse();

        node.clock.advance(500);

        assertThat(part(answer.result(), 0).errorCode()).isEqualTo(Errors.KAFKA_STORAGE_ERROR.code());
    }

    @Test
    void onlyAFetchThatAsksIsToldWhereDamageEnds() {
        produce(0, "a", "b");
        Objects.requireNonNull(node.partitions.lookup("orders", 0).partition())
                .log()
                .damage()
                .add(new Damage(Damage.Kind.RECORDS, 0, 0, 2, "a wrong checksum"));
        FetchRequestData request = request(NO_WAIT, 1, want(0, 0));
        assertThat(part(fetch(request).result(), 0).unknownTaggedFields()).isEmpty();

        DamageEndField.ask(request);

        assertThat(DamageEndField.read(part(fetch(request).result(), 0))).isEqualTo(2);
    }

    @Test
    void aPartitionThatIsNamedAgainIsAskedForOnce() {
        produce(0, "a", "b");

        FetchResponseData response =
                fetch(request(NO_WAIT, 1, want(0, 0), want(1, 0), want(0, 2))).result();

        assertThat(response.responses().get(0).partitions())
                .extracting(PartitionData::partitionIndex)
                .containsExactly(0, 1);
        assertThat(values(response, 0)).isEmpty();
    }

    @Test
    void aFetchOfFarMorePartitionsThanThereAreIsNotAnswered() {
        FetchPartition[] absent = IntStream.range(0, PartitionsPerRequest.MAX_UNKNOWN + 5)
                .mapToObj(i -> want(i, 0))
                .toArray(FetchPartition[]::new);

        assertThat(fetch(request(NO_WAIT, 1, absent)).cause()).isInstanceOf(UnanswerableException.class);
        assertThat(fetch(request(NO_WAIT, 1, Arrays.copyOf(absent, PartitionsPerRequest.MAX_UNKNOWN)))
                        .succeeded())
                .isTrue();
    }

    @Test
    void aFetchOfManyPartitionsThatHaveMovedIsAnswered() {
        Uuid id = Uuid.randomUuid();
        List<PartitionView> elsewhere = IntStream.range(0, PartitionsPerRequest.MAX_UNKNOWN + 5)
                .mapToObj(i -> TestNode.view("moved", id, i, 0, 0, 2, List.of(2), Uuid.ZERO_UUID))
                .toList();
        node.topics().put("moved", new TopicView("moved", id, elsewhere));
        node.register(2, 1);
        FetchRequestData request = request(NO_WAIT, 1);
        request.topics()
                .add(new FetchTopic()
                        .setTopicId(id)
                        .setPartitions(elsewhere.stream()
                                .map(partition -> want(partition.index(), 0))
                                .toList()));

        Future<FetchResponseData> answer = fetch(request);
        answer.await();

        assertThat(error(answer)).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aWaitingFetchCountsItsPartitionsAndCanBeAnsweredEarly() {
        Map<Integer, Runnable> waits = new HashMap<>();
        RequestMemory memory = new RequestMemory() {
            @Override
            public void waits(int partitions, Runnable answerEarly) {
                waits.put(partitions, answerEarly);
            }

            @Override
            public void whenReleased(Runnable action) {}
        };
        FetchRequestData body = request(500, 1, want(0, 0), want(1, 0), want(2, 0));
        ApiRequest usual = Requests.request(ApiKeys.FETCH, 17, body);
        var answer = handler.handle(
                new ApiRequest(
                        usual.api(), usual.header(), body, 0, usual.client(), 0, () -> {}, no -> {}, no -> {}, memory),
                body);
        assertThat(answer.isComplete()).isFalse();

        Objects.requireNonNull(waits.get(3)).run();

        assertThat(answer.succeeded()).isTrue();
    }

    @Test
    void minBytesAreCountedOverAllPartitions() {
        int batchBytes = Batches.of(0, "a").sizeInBytes();
        Future<FetchResponseData> answer = fetch(request(500, 2 * batchBytes, want(0, 0), want(1, 0)));

        produce(0, "a");
        assertThat(answer.isComplete()).isFalse();
        produce(1, "b");

        assertThat(values(answer.result(), 0)).containsExactly("a");
        assertThat(values(answer.result(), 1)).containsExactly("b");
    }

    @Test
    void theFirstBatchIsGivenWholeWhateverTheLimits() {
        produce(0, "x".repeat(1_000));
        produce(1, "y".repeat(1_000));

        FetchResponseData response = fetch(
                        request(NO_WAIT, 1, want(0, 0, 10), want(1, 0, 10)).setMaxBytes(20))
                .result();

        assertThat(values(response, 0)).hasSize(1);
        assertThat(values(response, 1)).as("only the first of the whole answer").isEmpty();
    }

    @Test
    void anEmptyPartitionDoesNotUseUpTheFirstBatch() {
        produce(1, "y".repeat(1_000));

        FetchResponseData response =
                fetch(request(NO_WAIT, 1, want(0, 0, 10), want(1, 0, 10))).result();

        assertThat(values(response, 1)).hasSize(1);
    }

    @Test
    void theLimitOfTheWholeAnswerHolds() {
        produce(0, "x".repeat(1_000));
        produce(0, "x".repeat(1_000));
        produce(1, "y".repeat(1_000));

        FetchResponseData response = fetch(
                        request(NO_WAIT, 1, want(0, 0), want(1, 0)).setMaxBytes(1_500))
                .result();

        int bytes = part(response, 0).records().sizeInBytes()
                + part(response, 1).records().sizeInBytes();
        assertThat(bytes).isLessThanOrEqualTo(1_500).isGreaterThan(1_000);
        release(response);
    }

    @Test
    void anErrorIsAnsweredAtOnce() {
        FetchResponseData response =
                fetch(request(500, 1, want(0, 0), want(1, 7))).result();

        assertThat(Errors.forCode(part(response, 1).errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
        assertThat(Errors.forCode(part(response, 0).errorCode())).isEqualTo(Errors.NONE);
    }

    /** Each refusal is a line in the audit log. */
    @Test
    void aConsumerIsRefusedOnceForAllPartitionsOfATopic() {
        FetchRequestData wanted = request(500, 1, want(0, 0), want(1, 0), want(2, 0));
        List<Access> asked = new ArrayList<>();
        Authorizer refusing = Requests.allowing(access -> {
            asked.add(access);
            return false;
        });

        FetchResponseData response =
                (FetchResponseData) handler.handle(Requests.request(ApiKeys.FETCH, 17, wanted, refusing), wanted)
                        .result();

        assertThat(response.responses().get(0).partitions())
                .extracting(PartitionData::errorCode)
                .hasSize(3)
                .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        assertThat(asked).containsExactly(Access.toTopic(AclOperation.READ, "orders"));
    }

    @Test
    void aFetchThatHasWaitedGetsNoRecordsIfItsRightWasRevokedMeanwhile() {
        AtomicReference<Authorizer> state = new AtomicReference<>(Requests.allowing(access -> true));
        Authorizer changing = new Authorizer() {
            @Override
            public Authorizer forOneRequest() {
                return state.get();
            }

            @Override
            public boolean allowsEverything(Caller caller) {
                return false;
            }

            @Override
            public boolean allows(ClientRequest request, Access access, boolean isAudited) {
                return state.get().allows(request, access, isAudited);
            }

            @Override
            public boolean allowsSome(ClientRequest request, AclOperation operation, ResourceType type) {
                return state.get().allowsSome(request, operation, type);
            }
        };
        FetchRequestData wanted = request(500, 1, want(0, 0));
        var answer = handler.handle(Requests.request(ApiKeys.FETCH, 17, wanted, changing), wanted);

        state.set(Requests.allowing(access -> false));
        produce(0, "a");

        assertThat(part((FetchResponseData) answer.result(), 0).errorCode())
                .isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    }

    @Test
    void theZeroTopicIdIsAnUnknownId() {
        FetchRequestData request = request(500, 1);
        request.topics().add(new FetchTopic().setPartitions(List.of(want(0, 0))));

        assertThat(Errors.forCode(part(fetch(request).result(), 0).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void aFollowerThatKnowsATopicBeforeItsLeaderDoesNotWait() {
        node.register(2, 22);
        node.change(led(1, List.of(1, 2), List.of(1, 2)));
        FetchRequestData request = ofFollower(2, 22).setMaxWaitMs(500);
        request.topics().add(new FetchTopic().setTopicId(Uuid.randomUuid()).setPartitions(List.of(want(1, 0))));

        Future<FetchResponseData> answer = fetch(request);

        assertThat(answer.isComplete()).isTrue();
        assertThat(error(answer)).isEqualTo(Errors.NONE);
        assertThat(Errors.forCode(part(answer.result(), 1).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void anUnknownTopicIdIsSaidSo() {
        FetchRequestData request = request(500, 1);
        request.topics().add(new FetchTopic().setTopicId(Uuid.randomUuid()).setPartitions(List.of(want(0, 0))));

        FetchResponseData response = fetch(request).result();

        assertThat(Errors.forCode(part(response, 0).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void whoAsksAFormerLeaderIsToldWhereTheNewOneIs() {
        node.change(TestNode.view("orders", topic.id(), 0, 3, 1, 2, List.of(2), Uuid.ZERO_UUID));

        FetchResponseData response = fetch(request(500, 1, want(0, 0))).result();

        assertThat(Errors.forCode(part(response, 0).errorCode())).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(part(response, 0).currentLeader().leaderId()).isEqualTo(2);
        assertThat(part(response, 0).currentLeader().leaderEpoch()).isEqualTo(3);
    }

    @Test
    void aFollowerJoinsAsWhatItIsRegisteredAsAndInNoOtherLife() {
        node.register(2, 22);
        node.change(ledWithoutFollower());

        assertThat(error(fetch(ofFollower(2, 21)))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(error(fetch(ofFollower(2, 23)))).isEqualTo(Errors.NONE);
        assertThat(node.proposals)
                .as("asked for before the registration is known")
                .isEmpty();
        node.register(2, 23);
        assertThat(error(fetch(ofFollower(2, 22)))).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(error(fetch(ofFollower(2, 23)))).isEqualTo(Errors.NONE);

        assertThat(node.proposals).hasSize(1);
        assertThat(node.proposals.get(0).members()).contains(new InSyncReplicasProposal.Member(2, 23));
    }

    @ParameterizedTest
    @CsvSource({"false, 500, NOT_LEADER_OR_FOLLOWER", "false, 0, NONE", "true, 500, NONE"})
    void aConsumerDoesNotWaitAtADeposedLeaderThatIsOutOfSync(boolean isInSync, int maxWaitMs, Errors expected) {
        produce(0, "a");
        node.register(2, 22);
        node.change(ledBy(2, 1, List.of(1, 2), isInSync ? List.of(1, 2) : List.of(2)));

        assertThat(values(fetch(request(maxWaitMs, 1, want(0, 0))).result(), 0)).containsExactly("a");
        Future<FetchResponseData> atTheEnd = fetch(request(maxWaitMs, 1, want(0, 1)));
        node.clock.advance(maxWaitMs);

        assertThat(error(atTheEnd)).isEqualTo(expected);
    }

    @Test
    void aFollowerThatResetsItsConnectionStaysInSync() {
        node.register(2, 22);
        node.register(3, 33);
        node.change(led(1, List.of(1, 2, 3), List.of(1, 2, 3)));
        Promise<Void> end = Promise.promise();
        fetch(ofFollower(2, 22), "given up", end);

        end.fail(new IOException("Connection reset"));
        fetch(ofFollower(3, 33));
        node.clock.advance(GRACE_MS);

        assertThat(node.proposals).isEmpty();
    }

    @Test
    void theEndOfAnOldConnectionSaysNothingOfAFollowerThatHasConnectedAnew() {
        node.register(2, 22);
        node.register(3, 33);
        node.change(led(1, List.of(1, 2, 3), List.of(1, 2, 3)));
        Promise<Void> oldEnd = Promise.promise();
        Promise<Void> newEnd = Promise.promise();
        fetch(ofFollower(2, 22), "old", oldEnd);
        fetch(ofFollower(2, 22), "new", newEnd);

        oldEnd.complete();
        node.clock.advance(GRACE_MS);
        assertThat(node.proposals).isEmpty();

        newEnd.complete();
        fetch(ofFollower(3, 33));
        node.clock.advance(GRACE_MS);
        assertThat(node.proposals)
                .singleElement()
                .satisfies(
                        proposal -> assertThat(proposal.cause()).isEqualTo(InSyncReplicasProposal.Cause.DISCONNECTED));
    }

    @Test
    void aParkedFetchLearnsThatItsTopicIsGone() {
        Future<FetchResponseData> answer = fetch(request(500, 1, want(0, 0)));

        node.delete("orders");

        assertThat(Errors.forCode(part(answer.result(), 0).errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void oldVersionsAskByName() {
        produce(0, "a");
        FetchRequestData request = request(NO_WAIT, 1);
        request.topics().add(new FetchTopic().setTopic("orders").setPartitions(List.of(want(0, 0))));

        FetchResponseData response = fetch(request, 12).result();

        assertThat(response.responses().get(0).topic()).isEqualTo("orders");
        assertThat(values(response, 0)).containsExactly("a");
    }

    @Test
    void inASessionOnlyNewsIsTold() {
        produce(0, "a");
        FetchResponseData first =
                fetch(request(NO_WAIT, 1, want(0, 0), want(1, 0))).result();
        release(first);

        FetchRequestData second = session(first, 1, want(0, 1));
        FetchResponseData nothing = fetch(second).result();
        produce(1, "b");
        FetchResponseData news = fetch(session(first, 2)).result();

        assertThat(nothing.responses()).isEmpty();
        assertThat(nothing.sessionId()).isEqualTo(first.sessionId());
        assertThat(values(news, 1)).containsExactly("b");
        assertThat(news.responses().get(0).partitions()).hasSize(1);
    }

    @Test
    void aSessionThatNobodyKnowsIsRefused() {
        FetchRequestData request = request(500, 1).setSessionId(77).setSessionEpoch(3);

        assertThat(Errors.forCode(fetch(request).result().errorCode())).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void aFetchOutOfTurnIsRefused() {
        FetchResponseData first = fetch(request(NO_WAIT, 1, want(0, 0))).result();

        assertThat(Errors.forCode(fetch(session(first, 5)).result().errorCode()))
                .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    }

    @Test
    void theLastEpochEndsTheSession() {
        FetchResponseData first = fetch(request(NO_WAIT, 1, want(0, 0))).result();

        FetchResponseData last = fetch(session(first, -1, want(0, 0))).result();

        assertThat(last.sessionId()).isZero();
        assertThat(Errors.forCode(fetch(session(first, 1)).result().errorCode()))
                .isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    @Test
    void oldVersionsMayFetchFromAZstdTopicAsInKafka() {
        node.configure("orders", Map.of("compression.type", "zstd"));
        FetchRequestData request = request(NO_WAIT, 1);
        request.topics().add(new FetchTopic().setTopic("orders").setPartitions(List.of(want(0, 0))));

        assertThat(Errors.forCode(part(fetch(request, 9).result(), 0).errorCode()))
                .isEqualTo(Errors.NONE);
    }

    @Test
    void largeAnswersInPlaintextGoOutAsFiles() throws IOException {
        for (int i = 0; i < 20; i++) {
            produce(0, "x".repeat(20_000));
        }

        FetchResponseData response = fetch(request(NO_WAIT, 1, want(0, 0))).result();

        LeasedRecords records = (LeasedRecords) part(response, 0).records();
        assertThat(records.isFile()).isTrue();
        records.release();
    }

    @ParameterizedTest(name = "in a session: {0}")
    @ValueSource(booleans = {false, true})
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
    void anAnswerThatCannotBeBuiltGivesAllItsLeasesBack(boolean inSession) throws Exception {
        produce(0, "a");
        produce(1, "b");
        produce(3, "c");
        node.change(TestNode.view("orders", topic.id(), 2, 3, 1, 2, List.of(2), Uuid.ZERO_UUID));
        FetchRequestData request = request(NO_WAIT, 1, want(0, 0), want(1, 0), want(2, 0), want(3, 0));
        if (inSession) {
            FetchResponseData first = fetch(request).result();
            release(first);
            request = session(first, 1, want(0, 0), want(1, 0), want(2, 0), want(3, 0));
        }
        imageIsBroken = true;

        Future<FetchResponseData> answer = fetch(request);

        assertThat(answer.failed()).isTrue();
        node.close();
        assertThat(openFiles()).isEmpty();
        node = new TestNode(directory.resolve("b"));
    }

    /**
     * Files below the test's directory that this process has open: a segment closes them when its last lease is back.
     */
    private List<Path> openFiles() throws IOException {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc/self/fd"))) {
            return descriptors
                    .filter(Files::isSymbolicLink)
                    .map(FetchHandlerTest::target)
                    .filter(file -> file.startsWith(directory))
                    .toList();
        }
    }

    private static Path target(Path link) {
        try {
            return Files.readSymbolicLink(link);
        } catch (IOException gone) {
            return link;
        }
    }

    private void produce(int partition, String... values) {
        Partition hosted = node.partitions.lookup("orders", partition).partition();
        if (hosted == null) {
            throw new AssertionError("orders-" + partition + " is not here");
        }
        assertThat(hosted.leaderSide()
                        .produce(
                                Batches.of(node.clock.wallMs(), values),
                                VerificationGuards.ANY,
                                (short) -1,
                                1_000,
                                ValidationBudget.unbounded())
                        .result()
                        .error())
                .isEqualTo(Errors.NONE);
    }

    private Future<FetchResponseData> fetch(FetchRequestData request) {
        return fetch(request, 17);
    }

    private Future<FetchResponseData> fetch(FetchRequestData request, int version) {
        Future<@Nullable ApiMessage> answer =
                handler.handle(Requests.request(ApiKeys.FETCH, version, request), request);
        return answer.map(FetchResponseData.class::cast);
    }

    private void fetch(FetchRequestData request, String connectionId, Promise<Void> end) {
        ApiRequest onOwnConnection = Requests.request(ApiKeys.FETCH, 17, request, connectionId, end.future());
        release((FetchResponseData) handler.handle(onOwnConnection, request).result());
    }

    private FetchRequestData request(int maxWaitMs, int minBytes, FetchPartition... wanted) {
        FetchRequestData request = new FetchRequestData()
                .setReplicaId(-1)
                .setMaxWaitMs(maxWaitMs)
                .setMinBytes(minBytes)
                .setMaxBytes(50_000_000)
                .setSessionEpoch(0);
        if (wanted.length > 0) {
            request.topics().add(new FetchTopic().setTopicId(topic.id()).setPartitions(List.of(wanted)));
        }
        return request;
    }

    private FetchRequestData ofFollower(int replicaId, long brokerEpoch) {
        return request(NO_WAIT, 1, want(0, 0))
                .setReplicaState(new ReplicaState().setReplicaId(replicaId).setReplicaEpoch(brokerEpoch));
    }

    /** Broker 2 should have a copy of partition 0 and is not in sync. */
    private PartitionView ledWithoutFollower() {
        return led(0, List.of(1, 2), List.of(1));
    }

    /** Partition 0, led by this broker. */
    private PartitionView led(int leaderEpoch, List<Integer> replicas, List<Integer> inSync) {
        return ledBy(1, leaderEpoch, replicas, inSync);
    }

    private PartitionView ledBy(int leader, int leaderEpoch, List<Integer> replicas, List<Integer> inSync) {
        List<Integer> none = List.of();
        List<Uuid> directories = Collections.nCopies(replicas.size(), Uuid.ZERO_UUID);
        return new PartitionView(
                "orders",
                topic.id(),
                0,
                leader,
                leaderEpoch,
                1,
                replicas,
                inSync,
                none,
                none,
                none,
                none,
                directories,
                false);
    }

    private static Errors error(Future<FetchResponseData> answer) {
        return Errors.forCode(part(answer.result(), 0).errorCode());
    }

    private FetchRequestData session(FetchResponseData first, int epoch, FetchPartition... wanted) {
        return request(NO_WAIT, 1, wanted).setSessionId(first.sessionId()).setSessionEpoch(epoch);
    }

    private static FetchPartition want(int index, long offset) {
        return want(index, offset, 1 << 20);
    }

    private static FetchPartition want(int index, long offset, int maxBytes) {
        return new FetchPartition().setPartition(index).setFetchOffset(offset).setPartitionMaxBytes(maxBytes);
    }

    private static PartitionData part(FetchResponseData response, int index) {
        for (FetchableTopicResponse topic : response.responses()) {
            for (PartitionData partition : topic.partitions()) {
                if (partition.partitionIndex() == index) {
                    return partition;
                }
            }
        }
        throw new AssertionError("partition " + index + " is not in " + response);
    }

    /** Reads the records of one partition and gives their lease back. */
    private static List<String> values(FetchResponseData response, int index) {
        if (part(response, index).records() instanceof LeasedRecords leased) {
            ByteBuffer view = leased.view();
            ByteBuffer copy = ByteBuffer.allocate(view.remaining()).put(view).flip();
            leased.release();
            return Batches.values(copy);
        }
        return Batches.values(((MemoryRecords) part(response, index).records()).buffer());
    }

    private static void release(FetchResponseData response) {
        LeasedRecords.releaseAll(response);
    }
}
