package io.highwater.broker.coordinator.txn;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.groups.OneStatePartition;
import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.coordination.group.GroupCoordination;
import io.highwater.coordination.group.ShareGroupServices;
import io.highwater.coordination.txn.Orphan;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TopicData;
import org.apache.kafka.common.message.DescribeTransactionsResponseData.TransactionState;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.requests.WriteTxnMarkersRequest.TxnMarkerEntry;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A partition has an open transaction of epoch 5, and the coordinators may or may not know it. */
class OrphansTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final long PRODUCER = 7;

    private final List<Boolean> surveys = new ArrayList<>();
    private final List<Orphan> asked = new ArrayList<>();
    private Future<Optional<TransactionResult>> recorded = Future.succeededFuture(Optional.empty());
    private boolean mayBeReplaced;
    private TestNode node;
    private GroupCoordination groups;
    private MarkerWriter markers;
    private Partition orders;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        node = new TestNode(directory);
        node.create("orders", 1);
        node.clock.advance(System.currentTimeMillis() - node.clock.wallMs()); // markers have the real time
        groups = new GroupCoordination(
                1, Map.of(), new OneStatePartition(), (member, described) -> true, ShareGroupServices.NONE);
        markers = new MarkerWriter(node.partitions, groups, new OrphanOutcomes(this::outcomesOf, node.disk), 1_000);
        orders = Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
        write(5, 0, VerificationGuards.ANY);
    }

    @AfterEach
    void stop() throws Exception {
        groups.close();
        node.close();
    }

    @ParameterizedTest
    @CsvSource({"7, orders, 0, false", "8, orders, 0, true", "7, orders, 1, true", "7, others, 0, true"})
    void theSecondLookAbortsItUnlessACoordinatorHasIt(long producerId, String topic, int index, boolean isOrphan) {
        TransactionState known = new TransactionState().setProducerId(producerId);
        known.topics().add(new TopicData().setTopic(topic).setPartitions(List.of(index)));
        OrphanSweeper sweeper = sweeper((ids, confirms) -> Future.succeededFuture(List.of(known)));

        sweeper.look().await();
        assertThat(surveys).isEmpty();
        sweeper.look().await();

        assertThat(surveys).isEqualTo(isOrphan ? List.of(false, true) : List.of(false));
        assertThat(log()).isEqualTo(isOrphan ? List.of("records 5", "ABORT 6") : List.of("records 5"));
        assertThat(write(5, 1, VerificationGuards.NONE))
                .isEqualTo(isOrphan ? Errors.INVALID_PRODUCER_EPOCH : Errors.NONE);
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void aCoordinatorThatCannotTellKeepsItOpen(boolean failsToConfirm) {
        OrphanSweeper sweeper = sweeper((ids, confirms) ->
                confirms == failsToConfirm ? Future.failedFuture("loading") : Future.succeededFuture(List.of()));

        sweeper.look().await();
        sweeper.look().await();

        assertThat(surveys).contains(failsToConfirm);
        assertThat(log()).containsExactly("records 5");
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void theNextTransactionIsNotTakenForOneThatEndsDuringTheSurvey(boolean duringConfirmation) {
        Promise<List<TransactionState>> late = Promise.promise();
        OrphanSweeper sweeper = sweeper(
                (ids, confirms) -> confirms == duringConfirmation ? late.future() : Future.succeededFuture(List.of()));
        sweeper.look().await();
        Future<?> sweep = sweeper.look();

        commit(5, 0);
        write(5, 1, VerificationGuards.ANY);
        late.complete(List.of());
        sweep.await();

        assertThat(log()).containsExactly("records 5", "COMMIT 5", "records 5");
        assertThat(asked).as("the question would fence its producer").isEmpty();
    }

    @Test
    void aLeaderThatMayBeReplacedWaitsBecauseItsSuccessorMayHaveTheMarker() {
        OrphanSweeper sweeper = sweeper((ids, confirms) -> Future.succeededFuture(List.of()));
        mayBeReplaced = true;
        sweeper.look().await();
        sweeper.look().await();
        assertThat(asked).isEmpty();

        mayBeReplaced = false;
        sweeper.look().await();

        assertThat(log()).containsExactly("records 5", "ABORT 6");
    }

    @ParameterizedTest
    @CsvSource({"false", "true"})
    void recordsThatComeDuringTheSurveyAreNotAborted(boolean duringConfirmation) {
        Promise<List<TransactionState>> late = Promise.promise();
        OrphanSweeper sweeper = sweeper(
                (ids, confirms) -> confirms == duringConfirmation ? late.future() : Future.succeededFuture(List.of()));
        sweeper.look().await();
        Future<?> sweep = sweeper.look();

        write(5, 1, VerificationGuards.NONE);
        late.complete(List.of());
        sweep.await();

        assertThat(log()).containsExactly("records 5", "records 5");
    }

    @Test
    void noRecordComesBetweenTheDecisionAndTheMarker() {
        assertThat(orders.producers()
                        .condemn(orders.producers().openTransactions().get(0)))
                .isTrue();

        assertThat(write(5, 1, VerificationGuards.NONE)).isEqualTo(Errors.INVALID_PRODUCER_EPOCH);
        markers.endOlder(ORDERS, PRODUCER, 6).await();
        assertThat(write(6, 0, VerificationGuards.ANY)).isEqualTo(Errors.NONE);
    }

    @Test
    void damageMayHideItsMarker() {
        orders.log().damage().add(new Damage(Damage.Kind.RECORDS, 0, 0, 1, "a flipped bit"));
        OrphanSweeper sweeper = sweeper((ids, confirms) -> Future.succeededFuture(List.of()));

        sweeper.look().await();
        sweeper.look().await();
        markers.endOlder(ORDERS, PRODUCER, 9).await();

        assertThat(orders.logEndOffset()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"6, true", "6, false", "40, true", "40, false"})
    void itDoesNotJoinALaterTransaction(short epoch, boolean adds) {
        long guard = orders.producers().beginVerification(PRODUCER, epoch, 0, adds);

        assertThat(verify(epoch, adds, Errors.NONE)).isEqualTo(Errors.NONE);
        write(epoch, 0, guard);
        verify(epoch, adds, Errors.NONE); // for a second batch that was sent at the same time

        assertThat(log()).containsExactly("records 5", "ABORT 5", "records " + epoch);
    }

    @Test
    void itsOwnMarkerMayStillBeOnItsWay() {
        assertThat(verify((short) 6, true, Errors.CONCURRENT_TRANSACTIONS)).isEqualTo(Errors.CONCURRENT_TRANSACTIONS);

        assertThat(log()).containsExactly("records 5");
    }

    @ParameterizedTest
    @CsvSource({"5, 0, true", "6, 0, true", "6, 2, true", "7, 2, false", "40, 0, false"})
    void onlyItsOwnMarkerCommitsIt(int markerEpoch, int version, boolean isOwn) {
        commit(markerEpoch, version);

        assertThat(log().get(1)).isEqualTo(isOwn ? "COMMIT " + markerEpoch : "ABORT 5");
        assertThat(log()).endsWith("COMMIT " + markerEpoch);
    }

    @ParameterizedTest
    @CsvSource({"COMMIT, sweep", "COMMIT, write", "COMMIT, marker", "ABORT, sweep", "ABORT, write", "ABORT, marker"})
    void itGetsTheRecordedOutcomeAndWaitsUntilThatIsKnown(TransactionResult outcome, String occasion) {
        OrphanSweeper sweeper = sweeper((ids, confirms) -> Future.succeededFuture(List.of()));
        sweeper.look().await();
        TxnMarkerEntry later = new TxnMarkerEntry(
                PRODUCER, (short) 9, 0, TransactionResult.forId(!outcome.id), List.of(ORDERS), (short) 2);
        Runnable attempt = switch (occasion) {
            case "sweep" -> () -> sweeper.look().await();
            case "write" -> () -> verify((short) 6, true, Errors.NONE);
            default -> () -> markers.write(later, MarkerTimeField.NONE).await();
        };

        recorded = Future.failedFuture("loading");
        attempt.run();
        assertThat(log()).containsExactly("records 5");
        recorded = Future.succeededFuture(Optional.of(outcome));
        attempt.run();

        assertThat(log()).startsWith("records 5", outcome + " 5");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 15, 16, 17, 500})
    void theCoordinatorsLearnTheTimeOfItsPreviousMarker(int othersBetween) {
        markers.endOlder(ORDERS, PRODUCER, 6).await();
        long markerMs = orders.reads().readToLoad(1, 1).firstBatch().maxTimestamp();
        for (int i = 0; i < othersBetween; i++) {
            MemoryRecords other = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(1, new byte[1_000]));
            orders.leaderSide()
                    .produce(other, VerificationGuards.NONE, (short) 1, 1_000, ValidationBudget.unbounded())
                    .await();
        }
        write(5, 1, VerificationGuards.ANY);
        markers.endOlder(ORDERS, PRODUCER, 6).await();
        orders.leaderSide().deleteRecords(-1, 1_000).await();
        write(5, 2, VerificationGuards.ANY);
        markers.endOlder(ORDERS, PRODUCER, 6).await();

        assertThat(asked).extracting(Orphan::previousMarkerMs).containsExactly(0L, markerMs, Orphan.UNKNOWN);
    }

    private Future<Map<Orphan, TransactionResult>> outcomesOf(List<Orphan> orphans) {
        asked.addAll(orphans);
        return recorded.map(
                outcome -> outcome.map(known -> Map.of(orphans.get(0), known)).orElse(Map.of()));
    }

    private OrphanSweeper sweeper(OrphanSweeper.Survey coordinators) {
        return new OrphanSweeper(
                node.partitions::hosted,
                () -> mayBeReplaced,
                (ids, confirms) -> {
                    surveys.add(confirms);
                    return coordinators.openOf(ids, confirms);
                },
                markers);
    }

    private Errors verify(short epoch, boolean adds, Errors answer) {
        TransactionVerifier coordinator =
                (id, producerId, ofEpoch, partitions, isAdding) -> Future.succeededFuture(Map.of(ORDERS, answer));
        return new ClearingVerifier(coordinator, () -> markers)
                .ask("transfers", PRODUCER, epoch, List.of(ORDERS), adds)
                .await()
                .getOrDefault(ORDERS, Errors.UNKNOWN_SERVER_ERROR);
    }

    private void commit(int epoch, int version) {
        TxnMarkerEntry marker = new TxnMarkerEntry(
                PRODUCER, (short) epoch, 0, TransactionResult.COMMIT, List.of(ORDERS), (short) version);
        assertThat(markers.write(marker, MarkerTimeField.NONE).await()).containsEntry(ORDERS, Errors.NONE);
    }

    private Errors write(int epoch, int sequence, long guard) {
        MemoryRecords records = MemoryRecords.withTransactionalRecords(
                Compression.NONE,
                PRODUCER,
                (short) epoch,
                sequence,
                new SimpleRecord(node.clock.wallMs(), new byte[1]));
        AppendOutcome outcome = orders.leaderSide()
                .produce(records, guard, (short) 1, 1_000, ValidationBudget.unbounded())
                .await();
        return outcome.error();
    }

    /** The batches with their epochs. */
    private List<String> log() {
        List<String> batches = new ArrayList<>();
        for (RecordBatch batch : orders.reads().readToLoad(0, 1 << 20).batches()) {
            String kind = batch.isControlBatch()
                    ? ControlRecordType.parse(batch.iterator().next().key()).name()
                    : "records";
            batches.add(kind + " " + batch.producerEpoch());
        }
        return batches;
    }
}
