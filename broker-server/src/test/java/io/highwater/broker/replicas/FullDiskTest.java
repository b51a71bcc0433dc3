package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.FollowerSide;
import io.highwater.broker.partition.ForcedRolls;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A link to the device that is always full, in the place of a file, makes one attempt to write it fail as on a full
 * disk.
 */
class FullDiskTest {
    private static final Path FULL = Path.of("/dev/full");

    /**
     * Each batch of this size wants room for more entries in its segment's index than was reserved for a small one.
     */
    private static final String LARGE = "x".repeat(200_000);

    private static final Map<String, String> INDEXES_MUCH = Map.of("index.interval.bytes", "0");

    private static final String ABORTED = "orders-0/00000000000000000000.txnindex";

    /** A failure that names this directory passes for that of a full disk. */
    private static final String FAILS_AS_FULL = "no space left";

    @TempDir
    Path base;

    @BeforeEach
    void onLinux() {
        assumeTrue(Files.exists(FULL), "needs /dev/full");
    }

    @Test
    void aReplicaThatFoundNoRoomIsMadeWhenThereIsSome() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            Files.createDirectory(dir("a").resolve("orders-0"));
            fill("a", "orders-0/partition.metadata.tmp");
            node.create("orders", 1);
            assertThat(node.partitions.lookup("orders", 0).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            assertThat(node.failed).isEmpty();

            node.retryWithRoom();

            assertThat(produce(node, "x").error()).isEqualTo(Errors.NONE);
            assertThat(node.roles).endsWith("orders-0 leads", "all given");
        }
    }

    @ParameterizedTest
    @CsvSource({"100, 50, false", "100, 49, true", "10000, 1024, false", "10000, 1023, true"})
    void deletedRecordsLeaveADiskThatIsShortOfRoomAtOnce(long totalMib, long freeMib, boolean isShort)
            throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.configure("orders", Map.of("file.delete.delay.ms", "3600000"));
            node.create("orders", 1);
            produce(node, "deleted");
            assertThat(ForcedRolls.roll(hosted(node), node.clock.wallMs())).isTrue();
            produce(node, "kept");
            hosted(node).leaderSide().deleteRecords(1, 1_000).await();
            node.directories().get(0).beginReserve(new DiskReserve.Disk() {
                @Override
                public long freeBytes() {
                    return freeMib << 20;
                }

                @Override
                public long totalBytes() {
                    return totalMib << 20;
                }
            });

            node.freeRoom();
            hosted(node).maintenance().retainIfShortOfRoom();

            assertThat(hosted(node).log().segmentBaseOffset(0)).isEqualTo(isShort ? 1 : 0);
            if (isShort) {
                Path first = dir("a").resolve("orders-0/00000000000000000000.log");
                Awaitility.await().until(() -> !Files.exists(first) && !Files.exists(Path.of(first + ".deleted")));
            }
        }
    }

    @Test
    void aReplicaWhoseTopicIsGoneIsNotTriedAgain() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            Files.createDirectory(dir("a").resolve("orders-0"));
            fill("a", "orders-0/partition.metadata.tmp");
            node.create("orders", 1);
            assertThat(node.partitions.offlineCount()).isOne();
            node.delete("orders");

            node.retryWithRoom();

            assertThat(node.partitions.hosted()).isEmpty();
            assertThat(node.partitions.offlineCount()).isZero();
            assertThat(node.partitions.lookup("orders", 0).error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
    }

    @Test
    void aLogThatHadNoRoomToRecoverIsStillRecovered() throws Exception {
        TestNode killed = new TestNode(dir("a"));
        killed.create("orders", 1);
        produce(killed, "x");
        produce(killed, "y");
        killed.kill();
        Files.write(dir("a").resolve("orders-0/00000000000000000000.log"), new byte[100], StandardOpenOption.APPEND);
        Files.deleteIfExists(dir("a").resolve("orders-0/leader-epoch-checkpoint"));
        fill("a", "orders-0/leader-epoch-checkpoint.tmp");

        try (TestNode node = new TestNode(killed.topics(), dir("a"))) {
            node.retryWithRoom();

            assertThat(node.failed).isEmpty();
            assertThat(produce(node, "z").baseOffset()).isEqualTo(2);
        }
    }

    @Test
    void aLogThatHadNoRoomToOpenForgetsNothing() throws Exception {
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            produce(node, "x");
            produce(node, "y");
            hosted(node).leaderSide().deleteRecords(1, 1_000).await();
            topics = node.topics();
        }
        Files.delete(dir("a").resolve("orders-0/leader-epoch-checkpoint"));
        fill("a", "orders-0/leader-epoch-checkpoint.tmp");

        try (TestNode node = new TestNode(topics, dir("a"))) {
            node.retryWithRoom();

            assertThat(hosted(node).logStartOffset()).isEqualTo(1);
            assertThat(hosted(node).highWatermark()).isEqualTo(2);
        }
    }

    @Test
    void aLogThatHadNoRoomToOpenGoesWithItsTopicAndLeavesNothingToTheNext() throws Exception {
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            produce(node, "x");
            produce(node, "y");
            hosted(node).leaderSide().deleteRecords(2, 1_000).await();
            topics = node.topics();
        }
        Files.delete(dir("a").resolve("orders-0/leader-epoch-checkpoint"));
        fill("a", "orders-0/leader-epoch-checkpoint.tmp");
        TestNode killed = new TestNode(topics, dir("a"));
        killed.delete("orders");
        assertThat(dir("a").resolve("orders-0")).doesNotExist();
        killed.create("orders", 1);
        produce(killed, "z");
        killed.kill();

        try (TestNode node = new TestNode(killed.topics(), dir("a"))) {
            assertThat(hosted(node).logStartOffset()).isZero();
            assertThat(hosted(node).logEndOffset()).isEqualTo(1);
        }
    }

    @Test
    void aLogThatHadNoRoomToNoteAnAbortedTransactionIsRecoveredWhenThereIsSome() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            abortWithoutRoom(node);
            assertThat(produce(node, "x").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

            Files.delete(dir("a").resolve(ABORTED));
            node.retryWithRoom();

            assertThat(abortedProducers(node)).containsExactly(7L);
            assertThat(produce(node, "x").error()).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void theRecoveryOfABrokenLogHoldsUpNoOtherRole() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView others = node.create("others", 1);
            abortWithoutRoom(node);
            Files.delete(dir("a").resolve(ABORTED));
            CountDownLatch gate = node.keepDiskBusy();

            node.partitions.retryFailed();
            node.change(TestNode.view("others", others.id(), 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));

            assertThat(node.partitions.lookup("others", 0).partition())
                    .extracting(other -> other.role().leaderId())
                    .isEqualTo(2);
            assertThat(node.isServing("orders", 0)).isFalse();
            gate.countDown();
            await().until(() -> node.isServing("orders", 0));
            assertThat(abortedProducers(node)).containsExactly(7L);
        }
    }

    @Test
    void aLogThatHadNoRoomToNoteAnAbortedTransactionIsNotTakenForClean() throws Exception {
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(dir("a"))) {
            abortWithoutRoom(node);
            topics = node.topics();
            Files.delete(dir("a").resolve(ABORTED));
        }

        try (TestNode node = new TestNode(topics, dir("a"))) {
            assertThat(abortedProducers(node)).containsExactly(7L);
        }
    }

    @Test
    void aReplicaThatHasNoRoomToBeClosedIsNotMovedAndGoesOn() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            produce(node, "x");
            Partition before = hosted(node);
            fill("a", "orders-0/00000000000000000001.snapshot");

            node.partitions.move(new TopicPartition("orders", 0), dir("b"));
            await().until(() ->
                    node.partitions.lookup("orders", 0).partition() != before && node.isServing("orders", 0));

            assertThat(node.partitions.directories().get(0).partitions()).containsExactly(hosted(node));
            node.freeRoom();
            assertThat(produce(node, "y").baseOffset()).isEqualTo(1);
            assertThat(node.failed).isEmpty();
        }
    }

    @Test
    void oneFullDirectoryOfSeveralIsReported() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid second = node.partitions.directories().get(1).id();
            Uuid topic = node.create("orders", 1, second).id();
            node.change(TestNode.view("orders", topic, 0, 1, 1, TestNode.ID, List.of(TestNode.ID, 2), second));

            AtomicLong freeBytes = new AtomicLong();
            node.directories().get(1).beginReserve(new DiskReserve.Disk() {
                @Override
                public long freeBytes() {
                    return freeBytes.get();
                }

                @Override
                public long totalBytes() {
                    return 1L << 40;
                }
            });

            assertThat(produce(node, "x").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            node.startPeriodicTasks();
            await().until(node.partitions::isAnyDirectoryFull);
            freeBytes.set(1L << 30);
            await().until(() -> !node.partitions.isAnyDirectoryFull());
        }
    }

    @Test
    void aReplicaThatHadNoRoomToBeRemovedAndIsWantedAgainIsRecovered() throws Exception {
        try (TestNode node = new TestNode(dir(FAILS_AS_FULL))) {
            Uuid topic = node.create("orders", 1).id();
            produce(node, "deleted");
            assertThat(produceOnce(node, "x")).isEqualTo(1);
            hosted(node).leaderSide().deleteRecords(1, 1_000).await();
            node.awaitWork(); // the new log start is stored while there is room
            removeWithoutRoom(
                    node, () -> node.change(TestNode.view("orders", topic, 0, 1, 1, 2, List.of(2), Uuid.ZERO_UUID)));

            node.change(TestNode.view("orders", topic, 0, 2, 2, TestNode.ID, List.of(TestNode.ID), Uuid.ZERO_UUID));

            node.awaitWork();
            node.freeRoom();
            assertThat(hosted(node).logStartOffset()).isEqualTo(1);
            assertThat(produceOnce(node, "x")).as("the same batch again").isEqualTo(1);
            assertThat(hosted(node).logEndOffset()).isEqualTo(2);
        }
    }

    private static long produceOnce(TestNode node, String value) {
        return hosted(node)
                .leaderSide()
                .produce(
                        Batches.idempotent(node.clock.wallMs(), 7, 0, 0, value),
                        VerificationGuards.ANY,
                        (short) -1,
                        1_000,
                        ValidationBudget.unbounded())
                .result()
                .baseOffset();
    }

    @Test
    void theFilesOfATopicThatHadNoRoomToBeRemovedGoWhenThereIsSome() throws Exception {
        try (TestNode node = new TestNode(dir(FAILS_AS_FULL))) {
            node.create("orders", 1);
            produce(node, "x");
            removeWithoutRoom(node, () -> node.beginDelete("orders"));
            assertThat(dir(FAILS_AS_FULL).resolve("orders-0")).exists();

            node.retryWithRoom();

            assertThat(dir(FAILS_AS_FULL).resolve("orders-0")).doesNotExist();
            node.create("orders", 1);
            assertThat(hosted(node).logEndOffset()).isZero();
        }
    }

    /** The directory of the replica cannot be renamed, since it is not there for as long as that is tried. */
    private void removeWithoutRoom(TestNode node, Runnable removal) throws Exception {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        CountDownLatch gate = node.keepDiskBusy();
        removal.run();
        Path replica = dir(FAILS_AS_FULL).resolve("orders-0");
        Path aside = Files.move(replica, dir("aside"));
        gate.countDown();
        node.awaitWork();
        Files.move(aside, replica);
    }

    @Test
    void aFollowerThatFindsNoRoomTakesNothingAndGoesOnWhereItWas() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            follow(node);
            bring(node, "x");

            assertThat(bringWithoutRoom(node)).isEqualTo(FetcherAction.BACK_OFF);
            assertThat(hosted(node).logEndOffset()).isEqualTo(1);
            assertThat(hosted(node).highWatermark()).isEqualTo(1);
            assertThat(node.failed).isEmpty();

            node.freeRoom();
            assertThat(bring(node, LARGE)).isEqualTo(FetcherAction.GO_ON);
            assertThat(hosted(node).logEndOffset()).isEqualTo(2);
        }
    }

    @Test
    void aFollowerThatFoundNoRoomCatchesUpAfterARestart() throws Exception {
        TestNode full = new TestNode(dir("a"));
        follow(full);
        bring(full, "x");
        assertThat(bringWithoutRoom(full)).isEqualTo(FetcherAction.BACK_OFF);
        full.kill();

        try (TestNode node = new TestNode(full.topics(), dir("a"))) {
            node.configure("orders", INDEXES_MUCH);

            assertThat(bring(node, "y")).isEqualTo(FetcherAction.GO_ON);
            assertThat(bring(node, "z")).isEqualTo(FetcherAction.GO_ON);
            assertThat(hosted(node).logEndOffset()).isEqualTo(3);
        }
    }

    @Test
    void aRoundEndsAfterAFewFailuresAndTheNextGoesOnFromThere() {
        UnplacedReplicas unplaced = new UnplacedReplicas();
        for (int i = 0; i < 3 * UnplacedReplicas.FAILURES_PER_ROUND; i++) {
            unplaced.add(new TopicPartition("orders", i));
        }
        List<Integer> tried = new CopyOnWriteArrayList<>();

        unplaced.retry(replica -> Future.succeededFuture(!tried.add(replica.partition())));
        unplaced.retry(replica -> Future.succeededFuture(!tried.add(replica.partition())));

        assertThat(tried).hasSize(2 * UnplacedReplicas.FAILURES_PER_ROUND).doesNotHaveDuplicates();
    }

    @Test
    void theNextIsTriedWhenTheOneBeforeHasEnded() {
        UnplacedReplicas unplaced = new UnplacedReplicas();
        unplaced.add(new TopicPartition("orders", 0));
        unplaced.add(new TopicPartition("orders", 1));
        List<Promise<Boolean>> tried = new ArrayList<>();

        unplaced.retry(replica -> {
            tried.add(Promise.promise());
            return tried.get(tried.size() - 1).future();
        });
        assertThat(tried).hasSize(1);
        tried.get(0).complete(true);
        tried.get(1).complete(false);

        assertThat(unplaced.add(new TopicPartition("orders", 0)))
                .as("it is settled")
                .isTrue();
        assertThat(unplaced.add(new TopicPartition("orders", 1))).as("it waits").isFalse();
    }

    @Test
    void anAttemptThatBreaksOffDoesNotKeepTheOthersFromTheirs() {
        UnplacedReplicas unplaced = new UnplacedReplicas();
        unplaced.add(new TopicPartition("orders", 0));
        unplaced.add(new TopicPartition("orders", 1));
        assertThatThrownBy(() -> unplaced.retry(replica -> {
                    throw new InternalError("a page that the disk has no room for");
                }))
                .isInstanceOf(InternalError.class);
        List<Integer> tried = new CopyOnWriteArrayList<>();

        unplaced.retry(replica -> Future.succeededFuture(tried.add(replica.partition())));

        assertThat(tried).containsExactly(1, 0);
    }

    private void abortWithoutRoom(TestNode node) throws IOException {
        node.create("orders", 1);
        hosted(node)
                .leaderSide()
                .produce(
                        Batches.transactional(node.clock.wallMs(), 7, 0, "void"),
                        VerificationGuards.ANY,
                        (short) -1,
                        1_000,
                        ValidationBudget.unbounded())
                .result();
        fill("a", ABORTED);
        EndTransactionMarker abort = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        hosted(node)
                .leaderSide()
                .appendAsCoordinator(
                        MemoryRecords.withEndTransactionMarker(0, node.clock.wallMs(), 0, 7, (short) 0, abort),
                        AppendOrigin.coordinator(VerificationGuards.ANY),
                        0);
    }

    private static List<Long> abortedProducers(TestNode node) {
        FetchOutcome outcome =
                hosted(node).fetch(new FetchSpec(0, 10_000, true, -1, -1, Isolation.LAST_STABLE_OFFSET, false, null));
        outcome.slice().release();
        return Objects.requireNonNull(outcome.aborted()).stream()
                .map(AbortedTxn::producerId)
                .toList();
    }

    private static void follow(TestNode node) {
        node.configure("orders", INDEXES_MUCH);
        Uuid topic = node.create("orders", 1).id();
        node.change(TestNode.view("orders", topic, 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));
    }

    /** The next record comes from the leader, who has committed it. */
    private static FetcherAction bring(TestNode node, String value) {
        FollowerSide following = hosted(node).followerSide();
        FetchPosition asked = Objects.requireNonNull(following.next());
        SimpleRecord record = new SimpleRecord(value.getBytes(StandardCharsets.UTF_8));
        MemoryRecords records =
                MemoryRecords.withRecords(asked.fetchOffset(), Compression.NONE, asked.leaderEpoch(), record);
        return following
                .onAnswer(asked, new LeaderAnswer(null, asked.fetchOffset() + 1, 0, null), records)
                .await();
    }

    private FetcherAction bringWithoutRoom(TestNode node) throws IOException {
        Path index = dir("a").resolve("orders-0/00000000000000000000.index");
        Path aside = Files.move(index, index.resolveSibling("aside"));
        Files.createSymbolicLink(index, FULL);
        try {
            return bring(node, LARGE);
        } finally {
            Files.move(aside, index, StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private void fill(String directory, String file) throws IOException {
        Files.createSymbolicLink(dir(directory).resolve(file), FULL);
    }

    private static AppendOutcome produce(TestNode node, String value) {
        return hosted(node)
                .leaderSide()
                .produce(
                        Batches.of(node.clock.wallMs(), value),
                        VerificationGuards.ANY,
                        (short) -1,
                        1_000,
                        ValidationBudget.unbounded())
                .result();
    }

    private static Partition hosted(TestNode node) {
        Partition partition = node.partitions.lookup("orders", 0).partition();
        if (partition == null) {
            throw new AssertionError("not hosted: " + node.partitions.lookup("orders", 0));
        }
        return partition;
    }

    private Path dir(String name) {
        return base.resolve(name);
    }
}
