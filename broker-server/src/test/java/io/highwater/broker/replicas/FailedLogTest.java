package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.PartitionView;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.dir.PartitionMetadata;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A directory fails only when its device does. Everything else concerns one log, and is reported with its name. */
class FailedLogTest {
    private static final Map<String, String> ONE_BATCH_A_SEGMENT = Map.of("internal.segment.bytes", "100");
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");

    @TempDir
    Path base;

    private Path data;
    private Path files;
    private TestNode node;

    @BeforeEach
    void twoTopics() throws Exception {
        data = base.resolve("data");
        files = data.resolve("orders-0");
        node = new TestNode(data);
        node.create("orders", 1);
        node.create("other", 1);
        produce("orders");
        produce("orders");
        restart(ONE_BATCH_A_SEGMENT, () -> {});
    }

    @AfterEach
    void theOtherTopicWorks() throws IOException {
        try {
            assertThat(node.failed).isEmpty();
            assertThat(produce("other").error()).isEqualTo(Errors.NONE);
        } finally {
            node.close();
        }
    }

    @Test
    void aLogThatAnInterruptHasClosedIsOpenedAgain() throws Exception {
        node.configure("orders", Map.of());
        Thread.currentThread().interrupt();
        AppendOutcome interrupted = produce("orders");
        assertThat(Thread.interrupted()).isTrue();
        assertThat(interrupted.error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(node.offline).singleElement().asString().contains("orders-0", "ClosedByInterrupt");

        node.retryWithRoom();

        assertThat(produce("orders").baseOffset()).isEqualTo(2);
    }

    /** Linux fails each sync of {@code /dev/null}. */
    @ParameterizedTest
    @ValueSource(strings = {"No space left on device", "Disk quota exceeded", "Cannot allocate memory", "Unknown"})
    @EnabledOnOs(OS.LINUX)
    void aFailedSyncStopsTheReplicaWhateverItsText(String text) throws Exception {
        node.configure("orders", Map.of());
        produce("orders");
        Partition partition = hosted();
        Path index = files.resolve("00000000000000000000.index");
        Files.delete(index);
        Files.createSymbolicLink(index, Path.of("/dev/null"));
        assertThatThrownBy(partition.log()::flush).isInstanceOf(IOException.class);
        Files.delete(index);

        node.fail(partition, new IOException(text));

        assertThat(partition.gone()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(node.offline).singleElement().asString().contains("orders-0", text);
        node.retryWithRoom();
        assertThat(produce("orders").baseOffset()).isEqualTo(3);
    }

    @Test
    void tooManyOpenFilesFailOneRequest() {
        node.fail(hosted(), new FileSystemException(files.toString(), null, "Too many open files"));

        assertThat(produce("orders").baseOffset()).isEqualTo(2);
    }

    @Test
    void theOnlyReplicaWaitsForItsMissingFiles() throws Exception {
        loseFiles();
        node.retryWithRoom();
        node.retryWithRoom();
        assertThat(files).doesNotExist();
        assertThat(node.partitions.offlineCount()).isOne();
        assertThat(node.assigned).doesNotContain(PartitionView.LOST_DIRECTORY);

        restart(Map.of(), () -> Files.move(base.resolve("away"), files));

        assertThat(produce("orders").baseOffset()).isEqualTo(2);
    }

    @Test
    void aReplicaThatIsGoneAtTheStartBeginsEmptyOnlyIfItsTopicAcceptsThat() throws Exception {
        node.change(TestNode.view(
                "orders",
                hosted().topicId(),
                0,
                1,
                1,
                1,
                List.of(1),
                node.directories().get(0).id()));
        Files.createDirectory(data.resolve("orders-0." + "0".repeat(32) + "-stray")); // from an earlier loss
        Files.createDirectory(data.resolve("orders-0." + "0".repeat(32) + "-future"));
        restart(Map.of(), () -> FileTree.delete(files));
        restart(Map.of(), () -> {});
        assertThat(produce("orders").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(node.offline).singleElement().asString().contains("orders-0", "restore it");

        node.configure("orders", Map.of("unclean.leader.election.enable", "true"));

        assertThat(produce("orders").baseOffset()).isZero();
    }

    @Test
    void aDeletedTopicIsNotTakenForALostOne() {
        node.delete("orders");

        assertThat(data.resolve("replication-offset-checkpoint")).content().doesNotContain("orders");
    }

    @Test
    void aMissingTopicIdIsWrittenAgain() throws Exception {
        restart(Map.of(), () -> Files.delete(files.resolve("partition.metadata")));

        assertThat(produce("orders").baseOffset()).isEqualTo(2);
        assertThat(PartitionMetadata.readTopicId(files)).isEqualTo(hosted().topicId());
    }

    @Test
    void aTopicWithoutItsFilesCanBeDeletedAndCreatedAgain() throws Exception {
        loseFiles();
        node.retryWithRoom();

        node.delete("orders");
        node.create("orders", 1);

        assertThat(produce("orders").baseOffset()).isZero();
    }

    @Test
    void aLeaderHandsOverAndIsBackAfterARestart() throws Exception {
        Uuid topicId = hosted().topicId();
        Uuid directoryId = node.directories().get(0).id();
        node.change(TestNode.view("orders", topicId, 0, 1, 1, 1, List.of(1, 2), directoryId));
        node.fail(hosted(), new ClosedChannelException());
        node.retryWithRoom();
        assertThat(node.assigned).endsWith(PartitionView.LOST_DIRECTORY);
        assertThat(node.partitions.offlineCount()).isOne();
        node.change(TestNode.view("orders", topicId, 0, 2, 2, 2, List.of(1, 2), PartitionView.LOST_DIRECTORY));

        restart(Map.of(), () -> {});

        assertThat(hosted().logEndOffset()).isEqualTo(2);
        assertThat(node.assigned).containsOnly(directoryId);
    }

    @Test
    void ifAllReplicasHaveHandedOverOneThatIsBackAsksToBeElected() {
        Uuid directoryId = node.directories().get(0).id();
        node.assigned.clear();
        node.change(withoutLeader(1, PartitionView.LOST_DIRECTORY, Uuid.randomUuid()));
        assertThat(node.assigned).as("while the other one may come back").isEmpty();

        node.change(withoutLeader(2, PartitionView.LOST_DIRECTORY, PartitionView.LOST_DIRECTORY));
        node.change(withoutLeader(3, directoryId, PartitionView.LOST_DIRECTORY));

        assertThat(node.assigned).containsExactly(directoryId, directoryId);
    }

    @Test
    void aSettingOfAnOlderKafkaKeepsItsLogClosedUntilItIsChanged() throws Exception {
        restart(Map.of("segment.bytes", "100000"), () -> {});
        assertThat(produce("orders").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(node.offline).singleElement().asString().contains("orders-0", "segment.bytes", "100000");

        node.configure("orders", Map.of());
        node.awaitWork();

        assertThat(produce("orders").baseOffset()).isEqualTo(2);
    }

    @Test
    void anUnreadableTopicIdIsWrittenAgain() throws Exception {
        restart(Map.of(), () -> Files.writeString(files.resolve("partition.metadata"), "garbage"));

        assertThat(produce("orders").baseOffset()).isEqualTo(2);
        assertThat(PartitionMetadata.readTopicId(files)).isEqualTo(hosted().topicId());
    }

    @Test
    void theFilesAndOffsetsOfATieredTopicStayAsTheyAre() throws Exception {
        produce("orders");
        Path starts = data.resolve("log-start-offset-checkpoint");
        List<String> before = new ArrayList<>();
        restart(TIERED, () -> {
            Files.delete(files.resolve("00000000000000000000.log")); // only in the remote store
            Files.writeString(starts, "0\n1\norders 0 1\n");
            before.addAll(listing());
        });

        restart(TIERED, () -> {});

        assertThat(produce("orders").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
        assertThat(node.offline).singleElement().asString().contains("orders-0", "remote.storage.enable=true");
        assertThat(listing()).isEqualTo(before);
        assertThat(starts).content().contains("orders 0 1");
    }

    @Test
    void noReplicaOfATieredTopicIsCreatedOrStaysOpen() {
        node.configure("new", TIERED);
        node.create("new", 1);
        node.configure("orders", TIERED);
        node.awaitWork();

        assertThat(data.resolve("new-0")).doesNotExist();
        assertThat(node.partitions.offlineCount()).isEqualTo(2);
        node.delete("orders");
        assertThat(files).doesNotExist();
    }

    @Test
    void aHalfMadeCopyStandsInButLeadsOnlyIfTheLossIsAccepted() throws Exception {
        PartitionView following = view(2, 1, PartitionView.LOST_DIRECTORY, Uuid.randomUuid());
        loseFiles();
        node.change(following);
        node.retryWithRoom();
        node.retryWithRoom();
        restart(Map.of(), () -> {});
        node.assigned.clear();

        node.change(withoutLeader(2, PartitionView.LOST_DIRECTORY, PartitionView.LOST_DIRECTORY));

        assertThat(hosted().logEndOffset()).isZero();
        Uuid directory = node.directories().get(0).id();
        assertThat(node.assigned).containsOnly(directory);

        node.change(view(1, 3, directory, PartitionView.LOST_DIRECTORY));
        node.clock.advance(3_600_000);
        node.retryWithRoom();
        assertThat(hosted().role().leading()).isFalse();
        assertThat(files.resolve(".highwater-incomplete")).exists();

        node.configure("orders", Map.of("unclean.leader.election.enable", "true"));
        node.retryWithRoom();

        await().until(() -> hosted().role().leading());
    }

    private PartitionView withoutLeader(int epoch, Uuid... directories) {
        return view(-1, epoch, directories);
    }

    private PartitionView view(int leader, int epoch, Uuid... directories) {
        List<Integer> both = List.of(1, 2);
        List<Integer> none = List.of();
        return new PartitionView(
                "orders",
                hosted().topicId(),
                0,
                leader,
                epoch,
                epoch,
                both,
                leader < 0 ? none : List.of(leader),
                both,
                none,
                none,
                none,
                List.of(directories),
                false);
    }

    private void loseFiles() throws IOException {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        Files.move(files, base.resolve("away"));
        assertThat(produce("orders").error()).isEqualTo(Errors.KAFKA_STORAGE_ERROR);
    }

    private void restart(Map<String, String> settings, DiskWorkers.Task meanwhile) throws Exception {
        node.close();
        meanwhile.run();
        node = new TestNode(node.topics(), Map.of("orders", settings), data);
        node.awaitWork();
    }

    private List<String> listing() throws IOException {
        try (Stream<Path> all = Files.list(files)) {
            return all.sorted()
                    .map(Path::toFile)
                    .map(file -> file.getName() + " " + file.length() + " " + file.lastModified())
                    .toList();
        }
    }

    private Partition hosted() {
        return Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
    }

    private AppendOutcome produce(String topic) {
        PartitionLookup found = node.partitions.lookup(topic, 0);
        Partition partition = found.partition();
        return partition == null
                ? AppendOutcome.refused(found.error(), null)
                : partition
                        .leaderSide()
                        .produce(
                                Batches.of(node.clock.wallMs(), "x"),
                                VerificationGuards.NONE,
                                (short) 1,
                                0,
                                ValidationBudget.unbounded())
                        .result();
    }
}
