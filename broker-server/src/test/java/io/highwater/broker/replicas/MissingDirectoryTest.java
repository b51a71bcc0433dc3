package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A log directory that {@code log.dirs} leaves out for a while, or that is lost: its replicas are neither forgotten nor
 * replaced by empty ones.
 */
class MissingDirectoryTest {
    @TempDir
    Path base;

    private Path a;
    private Path b;
    private Uuid idOfB;
    private Map<String, TopicView> topics;

    @BeforeEach
    void aTopicInTheSecondDirectory() throws Exception {
        a = base.resolve("a");
        b = base.resolve("b");
        try (TestNode node = new TestNode(a, b)) {
            idOfB = node.partitions.directories().get(1).id();
            node.create("orders", 1, idOfB);
            append(node, 3);
            topics = node.topics();
        }
    }

    @Test
    void itsReplicaStaysOfflineWhileTheControllerCountsOnIt() throws Exception {
        try (TestNode node = new TestNode(topics, a)) {
            assertThat(node.partitions.lookup("orders", 0).error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
            assertThat(node.assigned).isEmpty();
            assertThat(a.resolve("orders-0")).doesNotExist();
        }

        try (TestNode node = new TestNode(topics, a, b)) {
            assertThat(hosted(node).logEndOffset()).isEqualTo(3);
        }
    }

    @Test
    void anOldCopyElsewhereDoesNotPassForIt() throws Exception {
        copy(b.resolve("orders-0"), a.resolve("orders-0"));

        try (TestNode node = new TestNode(topics, a)) {
            assertThat(node.partitions.lookup("orders", 0).partition()).isNull();
            assertThat(node.assigned).isEmpty();
        }
    }

    @Test
    void aClusterThatHasForgottenItsTopicsFindsTheirRecordsWhenItRemembers() throws Exception {
        new TestNode(a, b).close();

        try (TestNode node = new TestNode(topics, a, b)) {
            assertThat(hosted(node).logEndOffset()).isEqualTo(3);
            assertThat(hosted(node).highWatermark()).isEqualTo(3);
        }
    }

    @Test
    void aTopicThatAllowsUncleanElectionsGoesOnWithoutItsRecords() throws Exception {
        try (TestNode node = new TestNode(topics, a)) {
            node.configure("orders", Map.of("unclean.leader.election.enable", "true"));

            assertThat(hosted(node).logEndOffset()).isZero();
            assertThat(node.assigned)
                    .containsExactly(node.partitions.directories().get(0).id());
        }
    }

    @Test
    void aReplicaThatOthersCanReplaceIsMadeAnewAndTheOldOneSetAsideWhenItIsBack() throws Exception {
        topics = Map.of("orders", followerOf(topics.get("orders"), idOfB, List.of(2)));
        Uuid idOfA;
        try (TestNode node = new TestNode(topics, a)) {
            idOfA = node.partitions.directories().get(0).id();
            assertThat(hosted(node).logEndOffset()).isZero();
            assertThat(node.assigned)
                    .as("it may still be eligible, and must not lead")
                    .isEmpty();

            node.change(followerOf(topics.get("orders"), idOfB, List.of(2, TestNode.ID))
                    .partitions()
                    .get(0));

            assertThat(node.assigned).containsExactly(idOfA);
        }
        // What the leader has sent meanwhile is newer, and its segments begin elsewhere.
        copyLog(b.resolve("orders-0"), a.resolve("orders-0"));
        topics = Map.of("orders", followerOf(topics.get("orders"), idOfA, List.of(2)));

        try (TestNode node = new TestNode(topics, a, b)) {
            assertThat(node.partitions.directories().get(0).partitions()).containsExactly(hosted(node));
            assertThat(names(b)).noneMatch("orders-0"::equals).anyMatch(name -> name.endsWith("-stray"));
        }
    }

    private static TopicView followerOf(@Nullable TopicView topic, Uuid directory, List<Integer> inSyncReplicas) {
        PartitionView before = Objects.requireNonNull(topic).partitions().get(0);
        PartitionView after = new PartitionView(
                before.topic(),
                before.topicId(),
                0,
                2,
                before.leaderEpoch() + 1,
                before.partitionEpoch() + 1,
                List.of(TestNode.ID, 2),
                inSyncReplicas,
                inSyncReplicas.contains(TestNode.ID) ? List.of() : List.of(TestNode.ID),
                List.of(),
                List.of(),
                List.of(),
                List.of(directory, Uuid.randomUuid()),
                false);
        return new TopicView(before.topic(), before.topicId(), List.of(after));
    }

    private static void append(TestNode node, int records) {
        for (int i = 0; i < records; i++) {
            assertThat(hosted(node)
                            .leaderSide()
                            .produce(
                                    Batches.of(node.clock.wallMs(), "v" + i),
                                    VerificationGuards.ANY,
                                    (short) -1,
                                    1_000,
                                    ValidationBudget.unbounded())
                            .result()
                            .error())
                    .isEqualTo(Errors.NONE);
        }
    }

    private static Partition hosted(TestNode node) {
        return Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectory(to);
        copyLog(from, to);
    }

    private static void copyLog(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Files.write(to.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }

    private static List<String> names(Path directory) throws IOException {
        try (Stream<Path> entries = Files.list(directory)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }
}
