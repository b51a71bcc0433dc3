package io.highwater.coordination.txn;

import static io.highwater.coordination.txn.Coordinating.ORDERS;
import static io.highwater.coordination.txn.Coordinating.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.coordination.runtime.MemoryStateTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.DescribeTransactionsResponseData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Requests and answers, over the library's runtime and a log in memory. */
class TransactionCoordinationTest {
    private static final String ID = "transfer";
    private static final short INIT = 5;
    private static final short ADD = 5;
    private static final short END = 5;

    private final MemoryStateTopic log = new MemoryStateTopic();
    private final AtomicLong producerIds = new AtomicLong(1_000);
    private final List<TxnMarkerEntry> markers = new CopyOnWriteArrayList<>();
    private final List<TransactionCoordination> brokers = new ArrayList<>();
    private volatile Errors markerError = Errors.NONE;
    private volatile short transactionVersion = 2;
    private int epoch;
    private TransactionCoordination coordinator = elected();

    @AfterEach
    void close() {
        brokers.forEach(TransactionCoordination::close);
    }

    @Test
    void aTransactionIsCommittedAndTheNextBegins() {
        InitProducerIdResponseData init = init(valid(), INIT);
        assertThat(add(init.producerId(), init.producerEpoch(), ADD)).containsOnlyKeys(ORDERS, PAYMENTS);

        EndTxnResponseData end = end(init.producerId(), init.producerEpoch(), END);

        assertThat(Errors.forCode(end.errorCode())).isEqualTo(Errors.NONE);
        assertThat(end.producerEpoch()).isEqualTo((short) (init.producerEpoch() + 1));
        await().untilAsserted(() ->
                assertThat(add(end.producerId(), end.producerEpoch(), ADD)).containsValues(Errors.NONE));
        assertThat(markers).singleElement().satisfies(marker -> {
            assertThat(marker.partitions()).containsExactlyInAnyOrder(ORDERS, PAYMENTS);
            assertThat(marker.transactionVersion()).isEqualTo((short) 2);
        });
    }

    @Test
    void theNextLeaderEndsWhatTheLastHasDecided() {
        markerError = Errors.NOT_LEADER_OR_FOLLOWER;
        InitProducerIdResponseData init = init(valid(), INIT);
        add(init.producerId(), init.producerEpoch(), ADD);
        EndTxnResponseData end = end(init.producerId(), init.producerEpoch(), END);
        await().until(() -> !markers.isEmpty());
        TransactionCoordination former = coordinator;

        coordinator = elected();
        former.onResignation(0, OptionalInt.of(epoch));
        markerError = Errors.NONE;

        await().until(() -> describe(ID).transactionState().equals("CompleteCommit"));
        assertThat(markers)
                .anySatisfy(marker -> assertThat(marker.coordinatorEpoch()).isEqualTo(epoch));
        assertThat(add(end.producerId(), end.producerEpoch(), ADD)).containsValues(Errors.NONE);
        assertThat(get(former.describe(ID)).errorCode()).isEqualTo(Errors.NOT_COORDINATOR.code());
        assertThat(get(former.describe(List.of(ID, "other"))))
                .extracting(state -> Errors.forCode(state.errorCode()))
                .containsExactly(Errors.NOT_COORDINATOR, Errors.NOT_COORDINATOR);
    }

    @ParameterizedTest
    @CsvSource({"3, INVALID_PRODUCER_EPOCH", "4, PRODUCER_FENCED"})
    void oldRequestsKnowNoFencedProducer(short version, Errors expected) {
        InitProducerIdResponseData old = init(valid(), version);
        init(valid(), version);

        InitProducerIdResponseData fenced =
                init(valid().setProducerId(old.producerId()).setProducerEpoch(old.producerEpoch()), version);

        assertThat(Errors.forCode(fenced.errorCode())).isEqualTo(expected);
    }

    @Test
    void anIdIsListedOnceAfterARefusedWrite() {
        init(valid(), INIT);
        log.lead(0, epoch + 1);
        assertThat(error(valid())).isEqualTo(Errors.NOT_COORDINATOR);

        assertThat(ids(new ListTransactionsRequestData())).containsExactly(ID);
    }

    @Test
    void impossibleRequestsAreRefused() {
        assertThat(error(new InitProducerIdRequestData().setTransactionTimeoutMs(0)))
                .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(new InitProducerIdRequestData().setTransactionTimeoutMs(900_001)))
                .isEqualTo(Errors.INVALID_TRANSACTION_TIMEOUT);
        assertThat(error(valid().setProducerId(7))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(error(valid().setEnable2Pc(true))).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(error(valid().setKeepPreparedTxn(true))).isEqualTo(Errors.UNSUPPORTED_VERSION);
        assertThat(end(7, (short) 0, END).errorCode()).isEqualTo(Errors.INVALID_PRODUCER_ID_MAPPING.code());
    }

    @Test
    void aLogOfTheOldestLevelTakesNoNewRules() {
        transactionVersion = 0;
        InitProducerIdResponseData init = init(valid(), INIT);

        assertThat(add(init.producerId(), init.producerEpoch(), ADD)).containsValues(Errors.UNSUPPORTED_VERSION);
        assertThat(end(init.producerId(), init.producerEpoch(), END).errorCode())
                .isEqualTo(Errors.UNSUPPORTED_VERSION.code());
        assertThat(add(init.producerId(), init.producerEpoch(), (short) 3)).containsValues(Errors.NONE);
    }

    @Test
    void aWriteWithoutAnAnswerFromTheLogIsAskedAgain() {
        log.lead(0, epoch + 1);

        assertThat(error(valid())).isEqualTo(Errors.NOT_COORDINATOR);
    }

    @Test
    void describesPartitionsThatHaveNoMarkerYet() {
        markerError = Errors.NOT_LEADER_OR_FOLLOWER;
        InitProducerIdResponseData init = init(valid(), INIT);
        add(init.producerId(), init.producerEpoch(), ADD);
        end(init.producerId(), init.producerEpoch(), END);

        DescribeTransactionsResponseData.TransactionState described = describe(ID);

        assertThat(described.transactionState()).isEqualTo("PrepareCommit");
        assertThat(described.topics()).hasSize(2);
        assertThat(describe("unknown").errorCode()).isEqualTo(Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
        assertThat(describe("").errorCode()).isEqualTo(Errors.INVALID_REQUEST.code());
    }

    @Test
    void listsWhatPassesAllFilters() {
        InitProducerIdResponseData init = init(valid(), INIT);
        add(init.producerId(), init.producerEpoch(), ADD);

        assertThat(ids(new ListTransactionsRequestData())).containsExactly(ID);
        assertThat(ids(new ListTransactionsRequestData().setStateFilters(List.of("Ongoing", "Empty"))))
                .containsExactly(ID);
        assertThat(ids(new ListTransactionsRequestData().setStateFilters(List.of("Empty"))))
                .isEmpty();
        assertThat(ids(new ListTransactionsRequestData().setProducerIdFilters(List.of(7L))))
                .isEmpty();
        assertThat(ids(new ListTransactionsRequestData().setDurationFilter(600_000)))
                .isEmpty();
        assertThat(ids(new ListTransactionsRequestData().setTransactionalIdPattern("trans")))
                .isEmpty();
        assertThat(ids(new ListTransactionsRequestData().setTransactionalIdPattern("trans.*")))
                .containsExactly(ID);
    }

    @Test
    void openTransactionsAreListedUntilTheyHaveEnded() {
        InitProducerIdResponseData init = init(valid(), INIT);
        assertThat(get(coordinator.open(10))).isEmpty();
        add(init.producerId(), init.producerEpoch(), ADD);

        assertThat(get(coordinator.open(10))).singleElement().satisfies(open -> {
            assertThat(open.transactionalId()).isEqualTo(ID);
            assertThat(open.topics()).hasSize(2);
        });
        assertThat(get(coordinator.open(0))).isEmpty();
        end(init.producerId(), init.producerEpoch(), END);

        await().until(() -> get(coordinator.open(10)).isEmpty());
    }

    @Test
    void namesFiltersThatItDoesNotKnow() {
        ListTransactionsResponseData listed = get(coordinator.list(
                new ListTransactionsRequestData().setStateFilters(List.of("Ongoing", "Dead", "Sleeping"))));

        assertThat(listed.unknownStateFilters()).containsExactly("Sleeping");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(", "(a{1000}){1000}", "((a{1000}){1000}){1000}"})
    void refusesAPatternThatIsInvalidOrTooLarge(String pattern) {
        assertThat(get(coordinator.list(new ListTransactionsRequestData().setTransactionalIdPattern(pattern)))
                        .errorCode())
                .isEqualTo(Errors.INVALID_REGULAR_EXPRESSION.code());
    }

    @ParameterizedTest
    @MethodSource("io.highwater.coordination.pattern.LargePatterns#all")
    void listsByALargePattern(String pattern, String matching) {
        get(coordinator.initProducerId(valid().setTransactionalId(matching), INIT));
        get(coordinator.initProducerId(valid().setTransactionalId("OTHER"), INIT));

        assertThat(ids(new ListTransactionsRequestData().setTransactionalIdPattern(pattern)))
                .containsExactly(matching);
    }

    @Test
    void onlyALongIdAddsToTheUsualSize() {
        init(valid(), INIT);
        assertThat(coordinator.stateBytes()).isZero();

        get(coordinator.initProducerId(valid().setTransactionalId("x".repeat(30_000)), INIT));

        assertThat(coordinator.stateBytes()).isGreaterThan(60_000);
    }

    @Test
    void aTransactionNeedsRoomForItsPartitions() {
        InitProducerIdResponseData init = init(valid(), INIT);
        coordinator.limitBy((bytes, need) -> {
            throw new PolicyViolationException("full");
        });

        assertThat(get(coordinator.addOffsets(
                        ID, init.producerId(), init.producerEpoch(), new TopicPartition("t", 0), ADD)))
                .isEqualTo(Errors.POLICY_VIOLATION);
    }

    @Test
    void listsNothingWhileAPartitionIsLoading() {
        init(valid(), INIT);
        TransactionCoordination next = broker();
        CountDownLatch reading = log.closeReads(0);
        log.lead(0, ++epoch);
        next.onElections(Map.of(0, epoch));
        await().until(next::isInUse);

        assertThat(get(next.list(new ListTransactionsRequestData())).errorCode())
                .isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS.code());
        reading.countDown();
    }

    private TransactionCoordination broker() {
        TransactionCoordination broker = new TransactionCoordination(
                Map.of("transaction.state.log.num.partitions", "1"),
                log,
                marker -> {
                    markers.add(marker);
                    Map<TopicPartition, Errors> errors = new HashMap<>();
                    marker.partitions().forEach(partition -> errors.put(partition, markerError));
                    return CompletableFuture.completedFuture(errors);
                },
                producerIds::getAndIncrement,
                () -> transactionVersion);
        brokers.add(broker);
        return broker;
    }

    private TransactionCoordination elected() {
        TransactionCoordination broker = broker();
        log.lead(0, ++epoch);
        broker.onElections(Map.of(0, epoch));
        await().pollInterval(Duration.ofMillis(5))
                .until(() -> get(broker.describe("any")).errorCode() == Errors.TRANSACTIONAL_ID_NOT_FOUND.code());
        return broker;
    }

    private static InitProducerIdRequestData valid() {
        return new InitProducerIdRequestData().setTransactionTimeoutMs(60_000);
    }

    private InitProducerIdResponseData init(InitProducerIdRequestData request, short version) {
        return get(coordinator.initProducerId(request.setTransactionalId(ID), version));
    }

    private Errors error(InitProducerIdRequestData request) {
        return Errors.forCode(get(coordinator.initProducerId(request.setTransactionalId(ID), INIT))
                .errorCode());
    }

    private Map<TopicPartition, Errors> add(long producerId, short producerEpoch, short version) {
        AddPartitionsToTxnTopicCollection topics = new AddPartitionsToTxnTopicCollection();
        for (TopicPartition partition : List.of(ORDERS, PAYMENTS)) {
            topics.add(new AddPartitionsToTxnTopic()
                    .setName(partition.topic())
                    .setPartitions(List.of(partition.partition())));
        }
        return get(coordinator.addPartitions(
                new AddPartitionsToTxnTransaction()
                        .setTransactionalId(ID)
                        .setProducerId(producerId)
                        .setProducerEpoch(producerEpoch)
                        .setTopics(topics),
                version));
    }

    private EndTxnResponseData end(long producerId, short producerEpoch, short version) {
        return get(coordinator.endTransaction(
                new EndTxnRequestData()
                        .setTransactionalId(ID)
                        .setProducerId(producerId)
                        .setProducerEpoch(producerEpoch)
                        .setCommitted(true),
                version));
    }

    private DescribeTransactionsResponseData.TransactionState describe(String id) {
        return get(coordinator.describe(id));
    }

    private List<String> ids(ListTransactionsRequestData request) {
        return get(coordinator.list(request)).transactionStates().stream()
                .map(ListTransactionsResponseData.TransactionState::transactionalId)
                .toList();
    }

    private static <T> T get(CompletableFuture<T> answer) {
        return answer.orTimeout(20, TimeUnit.SECONDS).join();
    }
}
