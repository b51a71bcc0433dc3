package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.FetcherAction;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.RoleView;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.harness.OwnThread;
import io.highwater.replication.EpochEnd;
import io.highwater.replication.FetchPosition;
import io.highwater.replication.LeaderAnswer;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PartitionsTest {
    @TempDir
    Path base;

    @Test
    void aTopicThatTheControllerCreatesIsServed() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView topic = node.create("orders", 2);

            assertThat(node.isServing("orders", 0)).isTrue();
            assertThat(node.isServing("orders", 2)).isFalse();
            assertThat(produce(node, "orders", 1, "x").error()).isEqualTo(Errors.NONE);
            assertThat(node.partitions.lookup(topic.id(), 1).partition())
                    .isSameAs(node.partitions.lookup("orders", 1).partition());
            assertThat(node.assigned).as("told where they live").hasSize(2);
        }
    }

    @Test
    void theRolesOfOneImageAreToldToBeCompleteWhenTheLastIsGiven() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.roles.clear();
            Files.writeString(dir("a").resolve("orders-1"), "in the way");

            node.create("orders", 3);

            assertThat(node.roles).containsExactly("orders-0 leads", "orders-2 leads", "all given");
        }
    }

    /** A reader keeps the end of the segment from being cut off, so that zeros stay there until it has gone. */
    @Test
    void aKillAfterATruncationLeavesNoHole() throws Exception {
        TestNode node = new TestNode(dir("a"));
        node.configure("orders", Map.of("internal.segment.bytes", "300"));
        Partition follower = follower(node, 1);
        for (int i = 0; i < 9; i++) {
            bring(follower, "value-" + i, null);
        }
        follower.maintenance().flush();
        node.directories().get(0).checkpoints().writeRecoveryPoints();
        FetchSpec last = new FetchSpec(6, 10_000, true, -1, -1, Isolation.LOG_END, false, null);
        var slow = follower.fetch(last).slice();
        bring(follower, null, new EpochEnd(1, 7));
        for (int i = 7; i < 12; i++) {
            bring(follower, "longer " + "x".repeat(200), null);
        }
        node.kill();
        slow.release();

        try (TestNode again = new TestNode(node.topics(), dir("a"))) {
            Partition recovered = hosted(again, "orders", 0);
            assertThat(recovered.logEndOffset()).isEqualTo(12);
            for (long offset = 0; offset < 12; offset++) {
                FetchOutcome read =
                        recovered.fetch(new FetchSpec(offset, 10_000, true, -1, -1, Isolation.LOG_END, false, null));
                assertThat(FetchedRecords.of(
                                        MemoryRecords.readableRecords(
                                                read.slice().view()),
                                        9)
                                .whyCorrupt())
                        .isNull();
                read.slice().release();
            }
        }
    }

    @Test
    void aRoleThatComesDuringATruncationIsGivenAfterIt() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            Partition follower = follower(node, 1);
            bring(follower, "a", null);
            bring(follower, "b", null);
            Future<FetcherAction> truncated;
            synchronized (node.directories().get(0).checkpoints()) { // which its checkpoint waits for
                FetchPosition asked =
                        Objects.requireNonNull(follower.followerSide().next());
                truncated = follower.followerSide()
                        .onAnswer(asked, new LeaderAnswer(null, 0, 0, new EpochEnd(1, 1)), MemoryRecords.EMPTY);
                await().until(() -> follower.followerSide().next() == null);

                node.change(TestNode.view(
                        "orders", follower.topicId(), 0, 2, 2, TestNode.ID, List.of(TestNode.ID), Uuid.ZERO_UUID));
                assertThat(follower.role().leading()).isFalse();
            }

            assertThat(truncated.await()).isEqualTo(FetcherAction.GO_ON);
            await().until(() -> follower.role().leading());
            assertThat(produce(node, "orders", 0, "mine").baseOffset()).isEqualTo(1);
            await().until(() -> node.roles.get(node.roles.size() - 1).equals("all given"));
        }
    }

    @Test
    void aDeletedReplicaWhoseLogIsBusyHoldsUpNoOtherRole() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView others = node.create("others", 1);
            Partition follower = follower(node, 1);
            bring(follower, "a", null);
            bring(follower, "b", null);
            synchronized (node.directories().get(0).checkpoints()) { // which the truncation waits for
                FetchPosition asked =
                        Objects.requireNonNull(follower.followerSide().next());
                var unused = follower.followerSide()
                        .onAnswer(asked, new LeaderAnswer(null, 0, 0, new EpochEnd(1, 1)), MemoryRecords.EMPTY);
                await().until(() -> follower.followerSide().next() == null);

                OwnThread.run(() -> {
                            node.beginDelete("orders");
                            node.change(TestNode.view(
                                    "others", others.id(), 0, 1, 1, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));
                        })
                        .get(10, TimeUnit.SECONDS);

                assertThat(hosted(node, "others", 0).role().leaderId()).isEqualTo(2);
            }
            await().untilAsserted(() -> assertThat(names("a")).noneMatch("orders-0"::equals));
        }
    }

    @Test
    void aTopicCreatedAgainWaitsForTheFilesOfItsPredecessor() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 1);
            produce(node, "orders", 0, "x");
            CountDownLatch gate = node.keepDiskBusy();

            node.beginDelete("orders");
            node.create("orders", 1);
            node.beginDelete("orders");
            node.create("orders", 1);

            assertThat(node.partitions.lookup("orders", 0).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(node.partitions.move(new TopicPartition("orders", 0), dir("b")))
                    .isEqualTo(Errors.REPLICA_NOT_AVAILABLE);
            gate.countDown();
            await().until(() -> node.isServing("orders", 0));
            assertThat(produce(node, "orders", 0, "y").baseOffset()).isZero();
        }
    }

    @Test
    void aReplicaThatIsNotWantedAnyMoreWhenTheFilesOfItsPredecessorAreGoneIsNotCreated() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            CountDownLatch gate = node.keepDiskBusy();
            node.beginDelete("orders");
            node.create("orders", 1);
            node.beginDelete("orders");

            gate.countDown();

            await().untilAsserted(() -> assertThat(names("a")).noneMatch("orders-0"::equals));
            node.partitions.applied().await();
            assertThat(names("a")).noneMatch("orders-0"::equals);
        }
    }

    /** The next start would trust the log of a replica that comes back, though it was not closed in order. */
    @Test
    void anOrderlyStopWaitsForTheRemovalOfReplicas() throws Exception {
        TestNode node = new TestNode(dir("a"));
        node.create("orders", 30);
        node.beginDelete("orders");

        node.partitions.close(1);

        assertThat(names("a")).contains(".kafka_cleanshutdown").noneMatch(name -> name.matches("orders-\\d+"));
        node.close();
    }

    @Test
    void newReplicasAvoidACordonedDirectory() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.config.applyDynamic(Map.of(), Map.of("cordoned.log.dirs", dir("a").toString()));

            node.create("orders", 4);

            assertThat(node.partitions.directories())
                    .extracting(directory -> directory.partitions().size())
                    .containsExactly(0, 4);
            assertThat(node.partitions.directories())
                    .extracting(DirectoryView::cordoned)
                    .containsExactly(true, false);
            assertThat(node.partitions.move(new TopicPartition("orders", 0), dir("a")))
                    .isEqualTo(Errors.INVALID_REPLICA_ASSIGNMENT);
        }
    }

    @Test
    void aChangedSettingDoesNotWaitForPartitionsThatAreBeingOpened() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            CountDownLatch opening = new CountDownLatch(1);
            CountDownLatch gate = new CountDownLatch(1);
            node.listener = partition -> {
                opening.countDown();
                try {
                    gate.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            };
            CompletableFuture<Void> creating = OwnThread.run(() -> node.create("slow", 1));
            assertThat(opening.await(10, TimeUnit.SECONDS)).isTrue();

            CompletableFuture<Void> changing =
                    OwnThread.run(() -> node.configure("orders", Map.of("retention.ms", "5")));

            await().until(() ->
                    hosted(node, "orders", 0).log().settings().retention().ms() == 5);
            gate.countDown();
            CompletableFuture.allOf(creating, changing).get(10, TimeUnit.SECONDS);
        }
    }

    @Test
    void whatIsNotHereIsRefusedByName() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView topic = node.create("orders", 1);
            PartitionView away = TestNode.view("orders", topic.id(), 0, 1, 1, 2, List.of(2), Uuid.ZERO_UUID);
            node.change(away);

            assertThat(node.partitions.lookup("nothing", 0).error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(node.partitions.lookup("orders", 7).error()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
            assertThat(node.partitions.lookup(Uuid.randomUuid(), 0).error()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
            assertThat(node.partitions.lookup("orders", 0).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(node.partitions.lookup(topic.id(), 0).error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
        }
    }

    @Test
    void aReplicaWhoseLeaderIsElsewhereFollows() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView topic = node.create("orders", 1);
            node.change(TestNode.view("orders", topic.id(), 0, 1, 1, 2, List.of(1, 2), Uuid.ZERO_UUID));

            assertThat(produce(node, "orders", 0, "x").error()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER);
            assertThat(hosted(node, "orders", 0).role()).isEqualTo(new RoleView(false, 2, 1, 0));
        }
    }

    @Test
    void aDeletedTopicIsGoneAtOnceAndItsFilesLater() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView topic = node.create("orders", 1);
            produce(node, "orders", 0, "x");

            node.delete("orders");

            assertThat(node.partitions.lookup(topic.id(), 0).error()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
            assertThat(node.partitions.hosted()).isEmpty();
            assertThat(names("a")).noneMatch("orders-0"::equals).anyMatch(name -> name.endsWith("-delete"));
        }
    }

    @Test
    void theFilesOfADeletedTopicGoThoughTheClockIsSetBack() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.configure("orders", Map.of("file.delete.delay.ms", "50"));
            node.create("orders", 1);
            node.delete("orders");

            node.clock.advance(-60_000);

            await().untilAsserted(() -> assertThat(names("a")).noneMatch(name -> name.startsWith("orders-0")));
        }
    }

    @Test
    void aTopicCreatedAgainUnderItsNameStartsEmpty() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            TopicView old = node.create("orders", 1);
            produce(node, "orders", 0, "x");
            node.delete("orders");

            TopicView fresh = node.create("orders", 1);

            assertThat(hosted(node, "orders", 0).logEndOffset()).isZero();
            assertThat(node.partitions.lookup(old.id(), 0).error()).isEqualTo(Errors.UNKNOWN_TOPIC_ID);
            assertThat(node.partitions.lookup(fresh.id(), 0).error()).isEqualTo(Errors.NONE);
        }
    }

    @Test
    void aTopicCreatedAgainKeepsItsRecordsThoughTheProcessIsKilled() throws Exception {
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            produce(node, "orders", 0, "a", "b", "c", "d");
            hosted(node, "orders", 0).leaderSide().deleteRecords(3, 1_000).await();
            topics = node.topics();
        }
        TestNode killed = new TestNode(topics, dir("a"));
        assertThat(hosted(killed, "orders", 0).logStartOffset()).isEqualTo(3);
        killed.delete("orders");
        killed.create("orders", 1);
        produce(killed, "orders", 0, "x", "y");
        killed.kill();

        try (TestNode node = new TestNode(killed.topics(), dir("a"))) {
            assertThat(hosted(node, "orders", 0).logStartOffset()).isZero();
            assertThat(hosted(node, "orders", 0).logEndOffset()).isEqualTo(2);
        }
    }

    @Test
    void deletedRecordsStayDeletedThoughTheProcessIsKilled() throws Exception {
        TestNode killed = new TestNode(dir("a"));
        killed.create("orders", 1);
        produce(killed, "orders", 0, "a", "b", "c");
        hosted(killed, "orders", 0).leaderSide().deleteRecords(2, 1_000).await();
        await().until(() -> Files.exists(dir("a").resolve("log-start-offset-checkpoint")));
        killed.kill();

        try (TestNode node = new TestNode(killed.topics(), dir("a"))) {
            assertThat(hosted(node, "orders", 0).logStartOffset()).isEqualTo(2);
        }
    }

    @Test
    void recordsAndWatermarksSurviveAnOrderlyStop() throws Exception {
        Map<String, TopicView> topics;
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            topics = node.topics();
            produce(node, "orders", 0, "x", "y");
            node.close(42);
        }
        assertThat(Files.readString(dir("a").resolve("replication-offset-checkpoint")))
                .contains("orders 0 2");
        assertThat(Files.readString(dir("a").resolve("recovery-point-offset-checkpoint")))
                .contains("orders 0 2");

        try (TestNode node = new TestNode(topics, dir("a"))) {
            assertThat(node.previousEpoch).isEqualTo(42);
            assertThat(hosted(node, "orders", 0).highWatermark()).isEqualTo(2);
            assertThat(produce(node, "orders", 0, "z").baseOffset()).isEqualTo(2);
            assertThat(dir("a").resolve(".kafka_cleanshutdown")).doesNotExist();
        }
    }

    @Test
    void recordsSurviveAKill() throws Exception {
        TestNode killed = new TestNode(dir("a"));
        killed.create("orders", 1);
        produce(killed, "orders", 0, "x", "y");
        killed.kill();

        try (TestNode node = new TestNode(killed.topics(), dir("a"))) {
            assertThat(node.previousEpoch).isEqualTo(-1);
            assertThat(hosted(node, "orders", 0).logEndOffset()).isEqualTo(2);
            assertThat(hosted(node, "orders", 0).highWatermark()).isEqualTo(2);
        }
    }

    @Test
    void aDirectoryThatNoMetadataNamesIsSetAside() throws Exception {
        TopicView others;
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            others = node.create("others", 1);
        }

        try (TestNode node = new TestNode(Map.of("others", others), dir("a"))) {
            assertThat(node.partitions.hosted()).containsExactly(hosted(node, "others", 0));
            assertThat(names("a")).noneMatch("orders-0"::equals).anyMatch(name -> name.endsWith("-stray"));
        }
    }

    @Test
    void newReplicasGoWhereTheFewestAre() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            node.create("orders", 4);

            assertThat(node.partitions.directories())
                    .extracting(directory -> directory.partitions().size())
                    .containsExactly(2, 2);
        }
    }

    @Test
    void aReplicaGoesWhereTheControllerSays() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid second = node.partitions.directories().get(1).id();

            node.create("orders", 3, second);

            assertThat(node.partitions.directories().get(1).partitions()).hasSize(3);
            assertThat(node.assigned).isEmpty();
        }
    }

    @Test
    void settingsApplyToTheNextAppend() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            assertThat(produce(node, "orders", 0, "x".repeat(2_000)).error()).isEqualTo(Errors.NONE);

            node.configure("orders", Map.of("max.message.bytes", "1000"));

            assertThat(produce(node, "orders", 0, "x".repeat(2_000)).error()).isEqualTo(Errors.MESSAGE_TOO_LARGE);
        }
    }

    @Test
    void aFailedDirectoryTakesItsPartitionsAlongAndNoOthers() throws Exception {
        try (TestNode node = new TestNode(dir("a"), dir("b"))) {
            Uuid first = node.partitions.directories().get(0).id();
            Uuid second = node.partitions.directories().get(1).id();
            node.create("here", 1, first);
            node.create("there", 1, second);

            node.fail(hosted(node, "here", 0), new IOException("input/output error"));

            assertThat(node.failed).containsExactly(first);
            assertThat(produce(node, "there", 0, "x").error()).isEqualTo(Errors.NONE);
            assertThat(node.partitions.lookup("here", 0).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            node.create("late", 1, first);
            assertThat(node.partitions.lookup("late", 0).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        }
    }

    @Test
    void aLogThatABugMayHaveSpoiltIsRecoveredByTheNextStart() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);
            produce(node, "orders", 0, "x");

            node.fail(hosted(node, "orders", 0), new IllegalStateException("a bug"));
        }

        assertThat(dir("a").resolve(".kafka_cleanshutdown")).doesNotExist();
    }

    @Test
    void aFullDiskFailsNothingAndTakesRecordsAgainWhenThereIsRoom() throws Exception {
        try (TestNode node = new TestNode(dir("a"))) {
            node.create("orders", 1);

            node.fail(hosted(node, "orders", 0), new IOException("No space left on device"));

            assertThat(node.failed).isEmpty();
            assertThat(produce(node, "orders", 0, "x").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            assertThat(hosted(node, "orders", 0).leaderSide().isDiskFull()).isTrue();
            node.freeRoom();
            assertThat(produce(node, "orders", 0, "x").error()).isEqualTo(Errors.NONE);
        }
    }

    private static AppendOutcome produce(TestNode node, String topic, int index, String... values) {
        Partition partition = node.partitions.lookup(topic, index).partition();
        return partition == null
                ? AppendOutcome.refused(node.partitions.lookup(topic, index).error(), null)
                : partition
                        .leaderSide()
                        .produce(
                                Batches.of(node.clock.wallMs(), values),
                                VerificationGuards.ANY,
                                (short) -1,
                                1_000,
                                ValidationBudget.unbounded())
                        .result();
    }

    private static Partition hosted(TestNode node, String topic, int index) {
        Partition partition = node.partitions.lookup(topic, index).partition();
        if (partition == null) {
            throw new AssertionError(topic + "-" + index + " is not hosted");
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

    private static Partition follower(TestNode node, int leaderEpoch) {
        Uuid topic = node.create("orders", 1).id();
        node.change(TestNode.view(
                "orders", topic, 0, leaderEpoch, leaderEpoch, 2, List.of(TestNode.ID, 2), Uuid.ZERO_UUID));
        return hosted(node, "orders", 0);
    }

    /** The leader answers with the next record, or with where its log ends. */
    private static void bring(Partition follower, @Nullable String value, @Nullable EpochEnd diverging) {
        FetchPosition asked = Objects.requireNonNull(follower.followerSide().next());
        MemoryRecords records = value == null
                ? MemoryRecords.EMPTY
                : MemoryRecords.withRecords(
                        asked.fetchOffset(),
                        Compression.NONE,
                        asked.leaderEpoch(),
                        new SimpleRecord(Utils.utf8(value)));
        assertThat(follower.followerSide()
                        .onAnswer(asked, new LeaderAnswer(null, 0, 0, diverging), records)
                        .await())
                .isEqualTo(FetcherAction.GO_ON);
    }
}
