package io.highwater.broker.repair;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.partition.PartitionEvents;
import io.highwater.broker.recopy.RecopyOutcome;
import io.highwater.broker.replicas.TestNode;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.producer.VerificationGuards;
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
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real replica with ten batches of one record. The test plays broker 2, which has them too. */
class ReplicaRepairTest implements Surroundings, PeerLog, PartitionEvents {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final int RECORDS = 10;
    private static final String SEGMENT = "orders-0/" + "0".repeat(20) + ".log";

    @TempDir
    Path base;

    private final List<Long> asked = new CopyOnWriteArrayList<>();
    private final List<String> reports = new CopyOnWriteArrayList<>();
    private final AtomicInteger handOvers = new AtomicInteger();
    private final List<RecopyOutcome> copies = new ArrayList<>();

    /** Offsets that broker 2 refuses. */
    private final List<Long> refused = new CopyOnWriteArrayList<>();

    /** Happens when broker 2 is asked next, while the new segment is half written. */
    private volatile BackgroundTasks.Task meanwhile = () -> {};

    private volatile boolean mayHandOver = true;
    private boolean hasRoom = true;
    private TestNode node;
    private RepairServices services;
    private Path first;
    private Path second;
    private Uuid topicId;
    private byte[] whole;

    @BeforeEach
    void write() throws Exception {
        first = base.resolve("no space left"); // a failure that names it passes for that of a full disk
        second = base.resolve("second");
        node = new TestNode(first, second);
        services = new RepairServices(node.config, node::image, new RepairEvents(this), repaired -> {}, node.clock);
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
    }

    @AfterEach
    void close() throws IOException {
        node.close();
    }

    @Test
    void eachHoleIsFetchedOnce() throws IOException {
        damage(2, 7);

        repair().attempt();

        assertThat(asked).containsExactly(2L, 7L);
        assertWholeIn(first);
    }

    @Test
    void whileOffsetsAreMissingAllAreNamedAndOnlyThoseAreAskedFor() throws IOException {
        refused.addAll(List.of(2L, 7L));
        byte[] damaged = damage(2, 4, 7);
        ReplicaRepair repair = repair();
        repair.attempt();
        asked.clear();

        repair.attempt();

        assertThat(asked).containsExactly(2L, 7L);
        assertThat(reports).singleElement().asString().startsWith("No replica has a good copy of offsets [2-2, 7-7]");
        assertUnchanged(damaged);
    }

    @Test
    void aLeaderHandsOverOnceForEachDamage() throws IOException {
        refused.addAll(List.of(2L, 7L));
        try (Repairs repairs = new Repairs(services, partition -> this)) {
            damage(2);
            repairs.onDamage(hosted());
            await().until(() -> asked.size() > 2);
            assertThat(handOvers).hasValue(1);

            damage(7);
            repairs.onDamage(hosted());

            assertThat(handOvers).hasValue(2);
        }
    }

    @Test
    void aReplicaThatCouldNotHandOverDoesSoLater() throws IOException {
        refused.add(2L);
        damage(2);
        ReplicaRepair repair = repair();
        mayHandOver = false;
        repair.handOverIfDue();
        mayHandOver = true;

        repair.attempt();
        repair.attempt();

        assertThat(handOvers).hasValue(1);
    }

    @Test
    void aCopyThatLacksRoomReadsTheOtherLogAgainOnlyWhenThereIsSome() throws IOException {
        letLead(2);
        hosted().log().damage().allowGapsBelow(RECORDS); // so no range can be repaired
        damage(2);
        hasRoom = false;
        ReplicaRepair repair = repair();

        repair.attempt();
        repair.attempt();
        assertThat(asked).containsOnlyOnce(0L);
        assertThat(reports).containsExactly("Waits to copy its damaged log anew: the disk has no room");
        hasRoom = true;
        repair.attempt();

        assertThat(copies).containsExactly(RecopyOutcome.NO_ROOM, RecopyOutcome.STARTED);
    }

    @Test
    void aTopicThatIsDeletedAndMadeAgainGetsNothingOfTheRepair() throws IOException {
        damage(2, 7);
        meanwhile = () -> {
            node.beginDelete("orders");
            node.create("orders", 1, node.partitions.directories().get(0).id());
        };

        repair().attempt();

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

        repair().attempt();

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

        repair().attempt();
        awaitMoved();
        assertThat(hosted().log().damage().list()).hasSize(2);
        repair().attempt();

        assertWholeIn(second);
    }

    @Test
    void aMoveThatRunsBesideTheRepairBringsNoUnknownDamage() throws IOException {
        damage(2, 7);
        meanwhile = () -> assertThat(node.partitions.move(ORDERS, second)).isEqualTo(Errors.NONE);

        repair().attempt();
        awaitMoved();
        repair().attempt();

        assertWholeIn(second);
    }

    @Test
    void aFullDiskDelaysTheRepairAndNothingElse() throws IOException {
        byte[] damaged = damage(2, 7);
        Path replica = first.resolve("orders-0");
        meanwhile = () -> Files.move(replica, base.resolve("aside"));
        ReplicaRepair repair = repair();

        repair.attempt();
        Files.move(base.resolve("aside"), replica);

        assertThat(first.resolve(SEGMENT)).hasBinaryContent(damaged);
        assertThat(copies).isEmpty();
        assertThat(reports).singleElement().asString().startsWith("Cannot be repaired now");
        reports.clear();
        node.retryWithRoom();
        repair().attempt();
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

    /** One that has waited long enough to report. */
    private ReplicaRepair repair() {
        ReplicaRepair repair = new ReplicaRepair(hosted(), services, this);
        node.clock.advance(3_000);
        return repair;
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
        ByteBuffer rest = ByteBuffer.wrap(whole).position(positionOf(offset)).slice();
        return refused.contains(offset)
                ? Read.refused(Errors.KAFKA_STORAGE_ERROR)
                : Read.of(0, RECORDS, MemoryRecords.readableRecords(rest));
    }

    @Override
    public boolean isActive(int brokerId) {
        return true;
    }

    @Override
    public PeerLog peer(int brokerId) {
        return this;
    }

    @Override
    public boolean handOver() {
        if (mayHandOver) {
            handOvers.incrementAndGet();
        }
        return mayHandOver;
    }

    @Override
    public boolean hasRoomToCopy() {
        return hasRoom;
    }

    @Override
    public RecopyOutcome copyAnew(String cause) {
        RecopyOutcome outcome = hasRoom ? RecopyOutcome.STARTED : RecopyOutcome.NO_ROOM;
        copies.add(outcome);
        return outcome;
    }

    @Override
    public void onUnrepaired(TopicPartition partition, String text, boolean lost) {
        reports.add(text);
    }
}
