package io.highwater.broker.replicas.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.broker.replicas.TestNode;
import io.highwater.replication.recovery.CopyRules;
import io.highwater.replication.recovery.RepairRules;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.validation.ValidationBudget;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A real replica with ten batches of one record. The test plays broker 2, which has them too. */
class ReplicaRepairTest implements PeerLog, PartitionEvents {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = 10;
    private static final String SEGMENT = "orders-0/" + "0".repeat(20) + ".log";

    @TempDir
    Path base;

    private final List<Long> asked = new CopyOnWriteArrayList<>();
    private final List<String> reports = new CopyOnWriteArrayList<>();

    /** Offsets that broker 2 refuses. */
    private final List<Long> refused = new CopyOnWriteArrayList<>();

    /** Offsets that the cleaner of broker 2 has removed. */
    private final List<Long> compacted = new ArrayList<>();

    /** Happens when broker 2 is asked next, while the new segment is half written. */
    private volatile BackgroundTasks.Task meanwhile = () -> {};

    private TestNode node;
    private Path first;
    private Path second;
    private Uuid topicId;
    private byte[] whole;

    @BeforeEach
    void write() throws Exception {
        first = base.resolve("no space left"); // a failure that names it passes for that of a full disk
        second = base.resolve("second");
        node = new TestNode(first, second);

        topicId = node.create("orders", 1, node.partitions.directories().get(0).id())
                .id();
        for (int i = 0; i < RECORDS; i++) {
            var unused = hosted().leaderSide()
                    .produce(
                            Batches.of(node.clock.wallMs(), "value"),
                            VerificationGuards.ANY,
                            (short) -1,
                            1_000,
                            ValidationBudget.unbounded());
            int end = i + 1;
            await().pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> hosted().highWatermark() == end);
        }
        whole = Files.readAllBytes(first.resolve(SEGMENT));
        letLead(1);
        node.ignoresRepairs = true;
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void eachHoleIsFetchedOnce() throws IOException {
        damage(2, 7);

        attempt(repair());

        assertThat(asked).containsExactly(2L, 7L);
        assertWholeIn(first);
    }

    @Test
    void whileOffsetsAreMissingAllAreNamedAndOnlyThoseAreAskedFor() throws IOException {
        refused.addAll(List.of(2L, 7L));
        byte[] damaged = damage(2, 4, 7);
        ReplicaRepair repair = repair();
        attempt(repair);
        asked.clear();

        attempt(repair);

        assertThat(asked).filteredOn(offset -> offset < RECORDS).containsExactly(2L, 7L);
        assertThat(reports).singleElement().asString().startsWith("No replica has a good copy of offsets [2-2, 7-7]");
        assertUnchanged(damaged);
    }

    @ParameterizedTest(name = "its log is open: {0}")
    @CsvSource({"true,LOST", "false,WAITS"})
    void aStorageErrorShowsALossOnlyIfThatLogIsOpen(boolean isOpen, RepairRules.Outcome expected) throws IOException {
        refused.add(2L);
        if (!isOpen) {
            refused.add(Long.MAX_VALUE);
        }
        damage(2);

        assertThat(attempt(repair())).isEqualTo(expected);
    }

    @Test
    void aCompactedRangeIsTakenIfItHasTheSizeOfTheDamage() throws IOException {
        hosted().log().damage().allowGapsBelow(RECORDS);
        damage(2, 3, 7);

        attempt(repair());

        assertWholeIn(first);
    }

    @Test
    void aCompactedRangeOfAnotherSizeNeedsACopyOfTheWholeLog() throws IOException {
        hosted().log().damage().allowGapsBelow(RECORDS);
        byte[] damaged = damage(2, 3);
        compacted.add(2L);

        assertThat(attempt(repair())).isEqualTo(RepairRules.Outcome.UNFIT);

        assertUnchanged(damaged);
        assertThat(reports)
                .singleElement()
                .asString()
                .contains(
                        "the disk has no room",
                        "Another replica may have offsets [2-3]",
                        "can bring deleted keys back");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void whatWasKeptAsideServesIfNoReplicaDoes(boolean isCompacted) throws IOException {
        if (isCompacted) {
            hosted().log().damage().allowGapsBelow(RECORDS);
        }
        AsideFiles aside =
                new AsideFiles(first, () -> new AsideFiles.Limits(1 << 20, Long.MAX_VALUE), node.clock::wallMs);
        aside.keep(new TopicIdPartition(topicId, ORDERS), "a test", first.resolve(SEGMENT));
        refused.add(2L);
        damage(2);

        repair().attempt(List.of(this), aside, false);

        assertWholeIn(first);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewerFolderOfAnotherEpochDoesNotHideTheRightOne(boolean isCompacted) throws IOException {
        if (isCompacted) {
            hosted().log().damage().allowGapsBelow(RECORDS);
        }
        AsideFiles aside =
                new AsideFiles(first, () -> new AsideFiles.Limits(1 << 20, Long.MAX_VALUE), node.clock::wallMs);
        TopicIdPartition id = new TopicIdPartition(topicId, ORDERS);
        aside.keep(id, "the right one", first.resolve(SEGMENT));
        node.clock.advance(1);
        ByteBuffer other = ByteBuffer.wrap(whole.clone());
        MemoryRecords.readableRecords(other).batches().forEach(batch -> batch.setPartitionLeaderEpoch(7));
        aside.keep(id, "a dead end", Files.write(base.resolve("0".repeat(20) + ".log"), other.array()));
        refused.add(2L);
        damage(2);

        repair().attempt(List.of(this), aside, false);

        assertWholeIn(first);
    }

    @Test
    void aTopicThatIsDeletedAndMadeAgainGetsNothingOfTheRepair() throws IOException {
        damage(2, 7);
        meanwhile = () -> {
            node.beginDelete("orders");
            node.create("orders", 1, node.partitions.directories().get(0).id());
        };

        attempt(repair());

        await().until(() -> node.isServing("orders", 0));
        assertThat(hosted().logEndOffset()).isZero();
        assertWholeIn(first, new byte[0]);
    }

    @Test
    void recordsThatAreDeletedDoNotComeBack() throws IOException {
        damage(2, 7);
        meanwhile = () -> {
            var unused = hosted().leaderSide().deleteRecords(RECORDS, 1_000);
            await().until(() -> hosted().log().logStartOffset() == RECORDS);
            hosted().maintenance().retain();
        };

        attempt(repair());

        await().until(() -> Files.notExists(first.resolve(SEGMENT)));
        assertThat(hosted().log().sizeBytes()).isZero();
        assertNothingIsLeftIn(first);
    }

    @Test
    void aReplicaThatMovesIsRepairedWhereItArrives() throws IOException {
        damage(2, 7);
        meanwhile = () -> {
            assertThat(node.partitions.move(ORDERS, second)).isEqualTo(Errors.NONE);
            await().until(() -> node.partitions.lookup("orders", 0).partition() == null);
        };

        attempt(repair());
        awaitMoved();
        assertThat(hosted().log().damage().list()).hasSize(2);
        attempt(repair());

        assertWholeIn(second);
    }

    @Test
    void aMoveThatRunsBesideTheRepairBringsNoUnknownDamage() throws IOException {
        damage(2, 7);
        meanwhile = () -> assertThat(node.partitions.move(ORDERS, second)).isEqualTo(Errors.NONE);

        attempt(repair());
        awaitMoved();
        attempt(repair());

        assertWholeIn(second);
    }

    @Test
    void aFullDiskDelaysTheRepairAndNothingElse() throws Exception {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        byte[] damaged = damage(2, 7);
        Path replica = first.resolve("orders-0");
        meanwhile = () -> Files.move(replica, base.resolve("aside"));
        ReplicaRepair repair = repair();

        CountDownLatch disk = node.keepDiskBusy(); // so that only the repair misses the directory
        try {
            assertThat(attempt(repair)).isEqualTo(RepairRules.Outcome.NOTHING_MISSING);
            Files.move(base.resolve("aside"), replica);
        } finally {
            disk.countDown();
        }

        assertThat(first.resolve(SEGMENT)).hasBinaryContent(damaged);

        assertThat(reports).singleElement().asString().startsWith("Cannot be repaired now");
        reports.clear();
        node.retryWithRoom();
        attempt(repair());
        assertWholeIn(first);
    }

    private void assertWholeIn(Path directory) {
        assertWholeIn(directory, whole);
    }

    private void assertWholeIn(Path directory, byte[] bytes) {
        assertThat(directory.resolve(SEGMENT)).hasBinaryContent(bytes);
        assertNothingIsLeftIn(directory);
    }

    private void assertNothingIsLeftIn(Path directory) {
        assertThat(hosted().log().damage().list()).isEmpty();
        assertThat(reports).isEmpty();
        assertNoNewSegmentIn(directory);
    }

    private void assertUnchanged(byte[] damaged) {
        assertThat(first.resolve(SEGMENT)).hasBinaryContent(damaged);
        assertNoNewSegmentIn(first);
    }

    private void assertNoNewSegmentIn(Path directory) {
        assertThat(directory.resolve("orders-0").toFile().listFiles())
                .extracting(File::getName)
                .noneMatch(name -> name.endsWith(".cleaned") || name.endsWith(".swap"));
        assertThat(node.failed).isEmpty();
    }

    private void awaitMoved() {
        await().until(() ->
                node.partitions.directories().get(1).partitions().size() == 1 && node.isServing("orders", 0));
    }

    private ReplicaRepair repair() {
        return new ReplicaRepair(hosted(), node.config, new RepairEvents(this), node.clock);
    }

    private RepairRules.Outcome attempt(ReplicaRepair repair) {
        RepairRules.Outcome outcome = repair.attempt(List.of(this), null, false);
        repair.report(CopyRules.Obstacle.NO_ROOM, -1);
        return outcome;
    }

    /** Flips the last byte of these batches, and lets a check find that. */
    private byte[] damage(int... offsets) throws IOException {
        byte[] bytes = Files.readAllBytes(first.resolve(SEGMENT));
        for (int offset : offsets) {
            bytes[positionOf(offset + 1) - 1] ^= 1;
        }
        Files.write(first.resolve(SEGMENT), bytes, StandardOpenOption.WRITE);
        hosted().log().checks().check(0, SegmentReader.throughCache(SegmentReader.Pace.FREE));
        return bytes;
    }

    private int positionOf(long offset) {
        return (int) offset * whole.length / RECORDS;
    }

    private void letLead(int leaderId) {
        Uuid directory = node.partitions.directories().get(0).id();
        node.change(TestNode.view("orders", topicId, 0, leaderId, leaderId, leaderId, List.of(1, 2), directory));
        node.awaitWork();
    }

    private Partition hosted() {
        return Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
    }

    @Override
    public int brokerId() {
        return 2;
    }

    @Override
    public Read read(long offset, int maxBytes) {
        asked.add(offset);
        BackgroundTasks.Task event = meanwhile;
        meanwhile = () -> {};
        try {
            event.run();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (refused.contains(offset)) {
            return Read.refused(Errors.KAFKA_STORAGE_ERROR);
        }
        if (offset > RECORDS) {
            return Read.refused(Errors.OFFSET_OUT_OF_RANGE);
        }
        ByteBuffer rest = ByteBuffer.wrap(whole)
                .position(positionOf(compacted.contains(offset) ? offset + 1 : offset))
                .slice();
        return Read.of(0, RECORDS, MemoryRecords.readableRecords(rest));
    }

    @Override
    public void onUnrepaired(TopicPartition partition, String text, boolean lost) {
        reports.add(text);
    }
}
