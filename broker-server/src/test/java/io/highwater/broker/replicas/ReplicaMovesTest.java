package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.harness.OwnThread;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicaMovesTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    Path base;

    @Test
    void aReplicaMovesWithEverythingAndGoesOn() throws Exception {
        Map<String, TopicView> topics;
        List<String> values;
        Uuid second;
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            second = node.partitions.directories().get(1).id();
            node.configure("orders", Map.of("internal.segment.bytes", "4096"));
            node.create("orders", 1, node.partitions.directories().get(0).id());
            values = fill(node, 40);

            assertThat(node.partitions.move(ORDERS, dir("b"))).isEqualTo(Errors.NONE);
            awaitIn(node, 1);

            assertThat(values(node)).isEqualTo(values);
            assertThat(hosted(node).highWatermark()).isEqualTo(40);
            assertThat(hosted(node).role().leading()).isTrue();
            assertThat(node.assigned).containsExactly(second);
            assertThat(produce(node, "one more").baseOffset()).isEqualTo(40);
            assertThat(names("a")).noneMatch("orders-0"::equals).anyMatch(name -> name.endsWith("-delete"));
            assertThat(names("b")).contains("orders-0").noneMatch(name -> name.endsWith("-future"));
            topics = node.topics();
            values.add("one more");
        }

        try (TestNode node = new TestNode(topics, dir("a"), dir("b"))) {
            assertThat(values(node)).isEqualTo(values);
        }
    }

    @Test
    void aMoveBackIsReportedAlthoughTheMetadataStillShowThatDirectory() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid first = node.partitions.directories().get(0).id();
            Uuid second = node.partitions.directories().get(1).id();
            node.create("orders", 1, first);

            node.partitions.move(ORDERS, dir("b"));
            awaitIn(node, 1);
            node.partitions.move(ORDERS, dir("a"));
            await().until(() ->
                    node.partitions.directories().get(0).partitions().size() == 1);
            node.awaitWork();

            assertThat(node.assigned).containsExactly(second, first);
        }
    }

    /** The report of an earlier process can arrive after this one has opened the log. */
    @Test
    void aWrongDirectoryInLaterMetadataIsCorrectedOnce() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid first = node.partitions.directories().get(0).id();
            Uuid second = node.partitions.directories().get(1).id();
            TopicView topic = node.create("orders", 1, first);

            node.change(TestNode.view("orders", topic.id(), 0, 0, 1, TestNode.ID, List.of(TestNode.ID), second));
            node.change(TestNode.view("orders", topic.id(), 0, 0, 2, TestNode.ID, List.of(TestNode.ID), first));

            assertThat(node.assigned).containsExactly(first);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theActiveSegmentIsCopiedUnderTheThrottleBeforeTheReplicaStops(boolean leads) throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.config.applyDynamic(Map.of(), Map.of("replica.alter.log.dirs.io.max.bytes.per.second", "1"));
            TopicView orders = node.create(
                    "orders", 1, node.partitions.directories().get(0).id());
            produce(node, "x".repeat(100_000));
            if (!leads) {
                node.change(follower("orders", orders, 1));
            }
            Partition before = hosted(node);

            node.partitions.move(ORDERS, dir("b"));

            await().until(() -> node.partitions.directories().get(1).arriving().stream()
                    .anyMatch(copy -> copy.sizeBytes() > 0 && copy.sizeBytes() < 1_000));
            assertThat(before.isGone()).isFalse();
            node.config.applyDynamic(Map.of(), Map.of());
            await().until(() ->
                    node.partitions.directories().get(1).partitions().size() == 1);
            node.awaitWork();
            assertThat(hosted(node).logEndOffset()).isOne();
        }
    }

    @Test
    void knownDamageMovesAlong() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.configure("orders", Map.of("internal.segment.bytes", "4096"));
            node.create("orders", 1, node.partitions.directories().get(0).id());
            fill(node, 40);
            Files.write(
                    SegmentFiles.file(dir("a").resolve("orders-0"), 0, SegmentFiles.LOG),
                    new byte[20],
                    StandardOpenOption.WRITE);
            hosted(node).log().checks().check(0, SegmentReader.throughCache(SegmentReader.Pace.FREE));
            List<Damage> before = hosted(node).log().damage().list();

            node.partitions.move(ORDERS, dir("b"));
            awaitIn(node, 1);

            assertThat(hosted(node).log().damage().list()).hasSize(1).isEqualTo(before);
        }
    }

    @Test
    void producersAreRememberedAcrossAMove() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            hosted(node)
                    .leaderSide()
                    .produce(
                            Batches.idempotent(node.clock.wallMs(), 7, 0, 0, "x"),
                            VerificationGuards.ANY,
                            (short) 1,
                            0,
                            ValidationBudget.unbounded());

            node.partitions.move(ORDERS, dir("b"));
            awaitIn(node, 1);
            AppendOutcome again = hosted(node)
                    .leaderSide()
                    .produce(
                            Batches.idempotent(node.clock.wallMs(), 7, 0, 0, "x"),
                            VerificationGuards.ANY,
                            (short) 1,
                            0,
                            ValidationBudget.unbounded())
                    .result();

            assertThat(again.baseOffset()).as("the same batch again").isZero();
            assertThat(hosted(node).logEndOffset()).isEqualTo(1);
        }
    }

    @Test
    void aMoveHoldsUpNoOtherRoleAndTheReplicaFollowsTheNewestImageAfterIt() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            TopicView others = node.create("others", 1);
            TopicView orders = node.create(
                    "orders", 1, node.partitions.directories().get(0).id());
            List<String> values = fill(node, 3);
            synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
                beginMove(node);

                OwnThread.run(() -> {
                            node.change(follower("others", others, 1));
                            node.change(follower("orders", orders, 1));
                            node.change(follower("orders", orders, 2));
                            node.configure("orders", Map.of("retention.ms", "5"));
                        })
                        .get(10, TimeUnit.SECONDS);

                assertThat(node.partitions.lookup("others", 0).partition())
                        .extracting(other -> other.role().leaderId())
                        .isEqualTo(2);
                assertThat(node.partitions.lookup("orders", 0).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            }

            node.awaitWork();
            assertThat(hosted(node).role()).isEqualTo(new RoleView(false, 2, 2, 0));
            assertThat(hosted(node).logEndOffset()).isEqualTo(values.size());
            assertThat(hosted(node).log().settings().retention().ms()).isEqualTo(5);
            assertThat(names("b")).contains("orders-0");
        }
    }

    @Test
    void aTopicDeletedAndCreatedAgainDuringAMoveStartsEmpty() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid first = node.partitions.directories().get(0).id();
            node.create("orders", 1, first);
            fill(node, 3);
            TopicView again;
            synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
                beginMove(node);
                again = OwnThread.supply(() -> {
                            node.beginDelete("orders");
                            return node.create("orders", 2, first);
                        })
                        .get(10, TimeUnit.SECONDS);
            }

            await().until(() -> node.partitions.isServing(again.id(), 0) && node.partitions.isServing(again.id(), 1));
            assertThat(hosted(node).logEndOffset()).isZero();
            assertThat(hosted(node).topicId()).isEqualTo(again.id());
            assertThat(names("b")).noneMatch("orders-0"::equals);
        }
    }

    @Test
    void aStopDuringAMoveWaitsForItAndLosesNothing() throws Exception {
        TestNode node = new TestNode(dir("a"), dir("b"));
        node.create("orders", 1, node.partitions.directories().get(0).id());
        List<String> values = fill(node, 3);
        CompletableFuture<Void> stopping;
        synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
            beginMove(node);
            stopping = OwnThread.run(() -> node.partitions.close(1));
        }
        stopping.get(10, TimeUnit.SECONDS);
        node.close();

        assertThat(names("a")).contains(".kafka_cleanshutdown");
        assertThat(names("b")).contains(".kafka_cleanshutdown");
        try (TestNode again = new TestNode(node.topics(), dir("a"), dir("b"))) {
            assertThat(values(again)).isEqualTo(values);
            assertThat(again.partitions.directories().get(1).partitions()).containsExactly(hosted(again));
        }
    }

    @Test
    void aReplicaStaysWhereItWasIfItsNewDirectoryFailsDuringTheMove() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            List<String> values = fill(node, 3);
            DataDirectory second = node.directories().get(1);
            synchronized (second.checkpoints()) { // which the move waits for
                beginMove(node);
                second.failed(new IOException("input/output error"));
            }

            await().until(() -> node.isServing("orders", 0));
            assertThat(values(node)).isEqualTo(values);
            assertThat(node.partitions.directories().get(0).partitions()).containsExactly(hosted(node));
        }
    }

    /** Each letter is the destination of one more move, which comes while the replica has stopped for its move to b. */
    @ParameterizedTest
    @ValueSource(strings = {"a", "b", "c", "ab", "ba", "ac", "ca", "cb"})
    void aReplicaThatHasStoppedForAMoveIsListedAndTheLatestMoveWins(String destinations) throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"), dir("c"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            List<String> values = fill(node, 3);
            long sizeBytes = hosted(node).log().sizeBytes();
            DataDirectory first = node.directories().get(0);
            synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
                beginMove(node);
                await().until(() -> first.partitions().isEmpty());

                assertThat(node.partitions.directories().get(0).partitions())
                        .extracting(partition -> partition.log().sizeBytes())
                        .containsExactly(sizeBytes);
                assertThat(node.partitions.directories().get(1).arriving()).hasSize(1);
                for (int i = 0; i < destinations.length(); i++) {
                    assertThat(node.partitions.move(ORDERS, dir(destinations.substring(i, i + 1))))
                            .isEqualTo(Errors.NONE);
                }
            }

            awaitRestIn(node, destinations.charAt(destinations.length() - 1) - 'a');
            assertThat(values(node)).isEqualTo(values);
        }
    }

    @Test
    void aReplicaThatIsBeingRecoveredIsListedAndCanBeMoved() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            List<String> values = fill(node, 3);
            node.fail(hosted(node), new IllegalStateException("a bug"));
            CountDownLatch disk = node.keepDiskBusy();
            node.partitions.retryFailed();
            node.partitions.applied().await();

            List<Partition> listed = node.partitions.directories().get(0).partitions();
            Errors moved = node.partitions.move(ORDERS, dir("b"));
            disk.countDown();

            assertThat(listed).hasSize(1);
            assertThat(moved).isEqualTo(Errors.NONE);
            awaitRestIn(node, 1);
            assertThat(values(node)).isEqualTo(values);
        }
    }

    @Test
    void aMoveGoesOnAfterItsReplicaWasOpenedAgain() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            List<String> values = beginThrottledMove(node);
            hosted(node).log().fail(new IllegalStateException("a bug"));

            node.retryWithRoom();
            node.config.applyDynamic(Map.of(), Map.of());

            awaitRestIn(node, 1);
            assertThat(values(node)).isEqualTo(values);
        }
    }

    @Test
    void aMoveIsAStorageErrorIfTheDirectoryOfTheStoppedReplicaHasFailed() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
                beginMove(node);
                node.directories().get(0).failed(new IOException("input/output error"));

                assertThat(node.partitions.move(ORDERS, dir("b"))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            }
        }
    }

    @Test
    void aReplicaThatIsTakenAwayDuringItsMoveIsListedNoMore() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid id = node.create(
                            "orders", 1, node.partitions.directories().get(0).id())
                    .id();
            synchronized (node.directories().get(1).checkpoints()) { // which the move waits for
                beginMove(node);
                node.partitions.move(ORDERS, dir("a"));
                node.change(TestNode.view("orders", id, 0, 1, 1, 2, List.of(2), Uuid.ZERO_UUID));
            }

            node.awaitWork();
            assertThat(node.partitions.directories())
                    .allMatch(directory -> directory.partitions().isEmpty()
                            && directory.arriving().isEmpty());
        }
    }

    /** Until no move is left. The replica must be in exactly one directory at each look. */
    private static void awaitRestIn(TestNode node, int directory) {
        await().until(() -> {
            List<DirectoryView> all = node.partitions.directories();
            assertThat(all).flatExtracting(DirectoryView::partitions).hasSize(1);
            return all.stream().allMatch(one -> one.arriving().isEmpty())
                    && all.get(directory).partitions().stream()
                            .anyMatch(one -> one.role().leading());
        });
    }

    @Test
    void aMoveToWhereItIsDoesNothing() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            Partition before = hosted(node);

            assertThat(node.partitions.move(ORDERS, dir("a"))).isEqualTo(Errors.NONE);

            assertThat(node.partitions.directories())
                    .allSatisfy(directory -> assertThat(directory.arriving()).isEmpty());
            assertThat(hosted(node)).isSameAs(before);
        }
    }

    @Test
    void aDirectoryChosenBeforeTheReplicaExistsIsUsed() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            for (String topic : List.of("x", "y", "z")) {
                node.partitions.move(new TopicPartition(topic, 0), dir("b"));
                node.create(topic, 1);
            }

            assertThat(names("b")).contains("x-0", "y-0", "z-0");
        }
    }

    @Test
    void aThrottledMoveServesClientsAndEndsWhenTheLimitGoes() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            List<String> values = beginThrottledMove(node);
            values.addAll(fill(node, 20));

            node.config.applyDynamic(Map.of(), Map.of());

            awaitIn(node, 1);
            assertThat(values(node)).isEqualTo(values);
        }
    }

    @Test
    void aThrottledMoveEndsWithItsTopic() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            beginThrottledMove(node);

            node.delete("orders");

            await().until(() -> names("b").stream().noneMatch(name -> name.startsWith("orders")));
            assertThat(node.partitions.directories().get(1).arriving()).isEmpty();
        }
    }

    /** Until a part of the first segment is copied. */
    private List<String> beginThrottledMove(TestNode node) {
        node.config.applyDynamic(Map.of(), Map.of("replica.alter.log.dirs.io.max.bytes.per.second", "1"));
        node.configure("orders", Map.of("internal.segment.bytes", "4096"));
        node.create("orders", 1, node.partitions.directories().get(0).id());
        List<String> values = fill(node, 20);
        node.partitions.move(ORDERS, dir("b"));
        await().until(() -> node.partitions.directories().get(1).arriving().stream()
                .anyMatch(copy -> copy.sizeBytes() > 0 && copy.offsetLag() == 20));
        return values;
    }

    @Test
    void whatCannotBeMovedIsRefused() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());

            assertThat(node.partitions.move(ORDERS, dir("c"))).isEqualTo(Errors.LOG_DIR_NOT_FOUND);
            assertThat(node.partitions.move(new TopicPartition("none", 0), dir("b")))
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);

            node.fail(hosted(node), new IOException("input/output error"));

            assertThat(node.partitions.move(ORDERS, dir("b"))).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    @Test
    void aCopyThatCannotTakeItsPlaceLeavesTheReplicaWhereItWas() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            List<String> values = fill(node, 3);
            Partition before = hosted(node);
            Files.createDirectory(dir("b").resolve("orders-0"));

            node.partitions.move(ORDERS, dir("b"));
            await().until(() ->
                    node.partitions.lookup("orders", 0).partition() != before && node.isServing("orders", 0));

            assertThat(node.partitions.directories().get(0).partitions()).containsExactly(hosted(node));
            assertThat(values(node)).isEqualTo(values);
            assertThat(node.failed).isEmpty();
        }
    }

    @Test
    void aMoveWhoseOriginalVanishesKeepsWhatItHasCopied() throws Exception {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.configure("orders", Map.of("internal.segment.bytes", "4096"));
            node.create("orders", 1, node.partitions.directories().get(0).id());
            fill(node, 40);
            values(node); // so that the segments are open, and can still be copied
            CountDownLatch disk = node.keepDiskBusy(); // or the flush after a roll could notice first
            try {
                Files.move(dir("a"), dir("unmounted"));

                assertThat(node.partitions.move(ORDERS, dir("b"))).isEqualTo(Errors.NONE);
                await().until(() -> node.partitions.directories().get(1).arriving().stream()
                        .anyMatch(copy -> copy.offsetLag() == 0));
            } finally {
                disk.countDown();
            }

            await().until(() -> names("b").stream().noneMatch(name -> name.endsWith("-future")));
            assertThat(names("b"))
                    .filteredOn(name -> name.endsWith("-stray"))
                    .singleElement()
                    .satisfies(name -> assertThat(SegmentFiles.file(dir("b").resolve(name), 0, SegmentFiles.LOG))
                            .isNotEmptyFile());
        }
    }

    @Test
    void theRestOfAnUnfinishedMoveIsNoReplica() throws Exception {
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            topics = node.topics();
        }
        Files.createDirectory(dir("b").resolve("orders-0.0123456789abcdef0123456789abcdef-future"));

        try (TestNode node = new TestNode(topics, dir("a"), dir("b"))) {
            assertThat(node.isServing("orders", 0)).isTrue();
            assertThat(node.partitions.directories().get(1).partitions()).isEmpty();
        }
    }

    @Test
    void aMoveThatWasCutShortBetweenItsTwoRenamesIsSettledByTheNextStart() throws Exception {
        Map<String, TopicView> topics;
        List<String> values;
        Uuid first;
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            first = node.partitions.directories().get(0).id();
            node.create("orders", 1, first);
            values = fill(node, 3);
            topics = node.topics();
        }
        copy(dir("a").resolve("orders-0"), dir("b").resolve("orders-0"));

        try (TestNode node = new TestNode(topics, dir("a"), dir("b"))) {
            assertThat(node.partitions.directories().get(0).partitions()).containsExactly(hosted(node));
            assertThat(values(node)).isEqualTo(values);
            assertThat(names("b")).noneMatch("orders-0"::equals).anyMatch(name -> name.endsWith("-stray"));
        }
    }

    @Test
    void whatWasDeletedBeforeAMoveStaysDeletedThoughTheProcessIsKilled() throws Exception {
        TestNode killed = new TestNode(dir("a"), dir("b"));
        killed.create("orders", 1, killed.partitions.directories().get(0).id());
        fill(killed, 3);
        hosted(killed).leaderSide().deleteRecords(2, 1_000).await();
        killed.partitions.move(ORDERS, dir("b"));
        awaitIn(killed, 1);
        killed.partitions.applied().await();
        killed.kill();

        try (TestNode node = new TestNode(killed.topics(), dir("a"), dir("b"))) {
            assertThat(hosted(node).logStartOffset()).isEqualTo(2);
        }
    }

    @Test
    void aCopyThatHoldsMoreThanWhatTheControllerKnowsIsUsedAndToldToIt() throws Exception {
        Map<String, TopicView> topics;
        List<String> values;
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1, node.partitions.directories().get(0).id());
            fill(node, 3);
            topics = node.topics();
        }
        copy(dir("a").resolve("orders-0"), dir("old"));
        try (TestNode node = new TestNode(topics, dir("a"), dir("b"))) {
            fill(node, 1);
            values = values(node);
        }
        Files.move(dir("a").resolve("orders-0"), dir("b").resolve("orders-0"));
        Files.move(dir("old"), dir("a").resolve("orders-0"));

        try (TestNode node = new TestNode(topics, dir("a"), dir("b"))) {
            assertThat(values(node)).isEqualTo(values).hasSize(4);
            assertThat(node.assigned)
                    .containsExactly(node.partitions.directories().get(1).id());
            assertThat(names("a")).noneMatch("orders-0"::equals).anyMatch(name -> name.endsWith("-stray"));
        }
    }

    /** Until the replica has stopped for it. */
    private void beginMove(TestNode node) {
        assertThat(node.partitions.move(ORDERS, dir("b"))).isEqualTo(Errors.NONE);
        await().until(() -> node.partitions.lookup("orders", 0).partition() == null);
    }

    /** Broker 2 leads in that epoch. */
    private static PartitionView follower(String name, TopicView topic, int leaderEpoch) {
        return TestNode.view(name, topic.id(), 0, leaderEpoch, leaderEpoch, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID);
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.copy(file, to.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    private static List<String> fill(TestNode node, int records) {
        List<String> values = new ArrayList<>();
        for (int i = 0; i < records; i++) {
            String value = i + "-" + "x".repeat(500);
            assertThat(produce(node, value).error()).isEqualTo(Errors.NONE);
            values.add(value);
        }
        return values;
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

    private static List<String> values(TestNode node) {
        List<String> values = new ArrayList<>();
        Partition partition = hosted(node);
        while (values.size() < partition.logEndOffset()) {
            MemoryRecords records = partition.reads().readToLoad(values.size(), 1 << 20);
            values.addAll(Batches.values(records.buffer()));
        }
        return values;
    }

    private static void awaitIn(TestNode node, int directory) {
        await().until(() ->
                node.partitions.directories().get(directory).partitions().size() == 1
                        && node.isServing("orders", 0)
                        && node.assigned.size() == 1);
    }

    private static Partition hosted(TestNode node) {
        Partition partition = node.partitions.lookup("orders", 0).partition();
        if (partition == null) {
            throw new AssertionError("orders-0 is not hosted");
        }
        return partition;
    }

    private Path dir(String name) {
        return base.resolve(name);
    }

    private List<String> names(String directory) throws IOException {
        try (Stream<Path> files = Files.list(dir(directory))) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }
}
