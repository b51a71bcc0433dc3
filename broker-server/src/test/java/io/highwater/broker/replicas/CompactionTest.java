package io.highwater.broker.replicas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.highwater.broker.partition.AppendOutcome;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.Partition;
import io.highwater.controlplane.TopicView;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.compaction.DirtyRange;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.system.FileRules;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A replica's log is being compacted while something else happens to the replica. */
class CompactionTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);
    private static final Map<String, String> COMPACTED =
            Map.of("cleanup.policy", "compact", "internal.segment.bytes", "4096");
    private static final CleanerSettings SETTINGS = new CleanerSettings(1 << 16, 0.9, 1 << 12, Long.MAX_VALUE);

    /** A failure that names this directory passes for that of a full disk. */
    private static final String FAILS_AS_FULL = "no space left";

    @TempDir
    Path base;

    /** Something that happens once, in the middle of a compaction. */
    private interface Event {
        void happen() throws Exception;
    }

    @Test
    void howFarALogIsCompactedIsKnownAfterAMoveAndARestart() throws Exception {
        long clean;
        Map<String, TopicView> topics;
        try (TestNode node = compactedTopic(dir("a"), dir("b"))) {
            String last = fill(node, 40);
            clean = hosted(node).cleaning().clean(SETTINGS, CleaningPace.FREE).endOffset();
            assertThat(values(node)).hasSizeLessThan(10).endsWith(last);
            assertThat(dir("a").resolve("cleaner-offset-checkpoint")).hasContent("0\n1\norders 0 " + clean);

            node.partitions.move(ORDERS, dir("b"));
            awaitIn(node, 1);

            assertThat(range(node).startOffset()).isEqualTo(clean).isPositive();
            assertThat(dir("b").resolve("cleaner-offset-checkpoint")).hasContent("0\n1\norders 0 " + clean);
            topics = node.topics();
        }

        try (TestNode node = new TestNode(topics, dir("a"), dir("b"))) {
            node.configure("orders", COMPACTED);
            assertThat(range(node).startOffset()).isEqualTo(clean);
        }
    }

    @Test
    void theHighWatermarkIsStoredBeforeAnythingBelowItIsCompacted() throws Exception {
        try (TestNode node = compactedTopic(dir("a"))) {
            fill(node, 40);
            Path checkpoint = dir("a").resolve("replication-offset-checkpoint");
            String stored = "0\n1\norders 0 " + hosted(node).highWatermark();

            long clean = hosted(node)
                    .cleaning()
                    .clean(SETTINGS, bytes -> assertThat(checkpoint).hasContent(stored))
                    .endOffset();

            assertThat(clean).isPositive();
        }
    }

    @Test
    void aTopicThatIsDeletedAndMadeAgainStartsEmpty() throws Exception {
        try (TestNode node = compactedTopic(dir("a"))) {
            fill(node, 40);

            cleanUntil(node, () -> {
                node.beginDelete("orders");
                node.create("orders", 1);
            });

            await().until(() -> node.isServing("orders", 0));
            assertThat(hosted(node).logEndOffset()).isZero();
            assertThat(range(node).startOffset()).isZero();
            assertThat(files(dir("a").resolve("orders-0"))).noneMatch(name -> name.endsWith(".cleaned"));
            assertThat(node.failed).isEmpty();
        }
    }

    @Test
    void aReplicaThatMovesTakesAllValuesAlong() throws Exception {
        try (TestNode node = compactedTopic(dir("a"), dir("b"))) {
            String last = fill(node, 40);

            cleanUntil(node, () -> {
                assertThat(node.partitions.move(ORDERS, dir("b"))).isEqualTo(Errors.NONE);
                await().until(() -> node.partitions.lookup("orders", 0).partition() == null);
            });

            awaitIn(node, 1);
            assertThat(values(node)).endsWith(last);
            hosted(node).cleaning().clean(SETTINGS, CleaningPace.FREE);
            assertThat(values(node)).hasSizeLessThan(10).endsWith(last);
        }
    }

    @Test
    void aDirectoryThatFailsEndsIt() throws Exception {
        try (TestNode node = compactedTopic(dir("a"), dir("b"))) {
            fill(node, 40);
            Partition partition = hosted(node);

            cleanUntil(node, () -> node.failDisk(ORDERS));

            assertThat(node.failed).hasSize(1);
            assertThat(partition.cleaning().isUncleanable()).isFalse();
            assertThat(partition.cleaning().dirtyRange()).isNull();
        }
    }

    @Test
    void aFullDiskEndsItAndNothingElse() throws Exception {
        assumeFalse(FileRules.OF_WINDOWS, "Windows renames no directory with open files");
        Path full = dir(FAILS_AS_FULL);
        try (TestNode node = compactedTopic(full)) {
            String last = fill(node, 40);

            // The new segment cannot be created as long as the directory is not there.
            CountDownLatch disk = node.keepDiskBusy(); // or the flush after a roll could notice first
            try {
                cleanUntil(node, () -> Files.move(full.resolve("orders-0"), dir("aside")));
                Files.move(dir("aside"), full.resolve("orders-0"));
            } finally {
                disk.countDown();
            }
            node.freeRoom();

            assertThat(node.failed).isEmpty();
            assertThat(produce(node, "more").error()).isEqualTo(Errors.NONE);
            hosted(node).cleaning().clean(SETTINGS, CleaningPace.FREE);
            assertThat(values(node)).hasSizeLessThan(10).contains(last, "more");
        }
    }

    @ParameterizedTest(name = "cut: {0}")
    @ValueSource(booleans = {true, false})
    void damageAfterTheFirstCheckIsFoundAndFailsNothing(boolean isCut) throws Exception {
        try (TestNode node = compactedTopic(dir("a"))) {
            fill(node, 40);
            Path first = dir("a").resolve("orders-0/" + "0".repeat(20) + ".log");
            byte[] bytes = Files.readAllBytes(first);
            bytes[Long.BYTES - 1] ^= 2; // an offset, which no checksum covers

            cleanUntil(node, () -> Files.write(first, isCut ? new byte[0] : bytes));

            assertThat(hosted(node).log().damage().covers(0)).isTrue();
            assertThat(node.failed).isEmpty();
        }
    }

    @Test
    void aLogIsCompactedAsLongAsItsPolicySaysSo() throws Exception {
        try (TestNode node = compactedTopic(dir("a"))) {
            fill(node, 40);
            long clean =
                    hosted(node).cleaning().clean(SETTINGS, CleaningPace.FREE).endOffset();

            node.configure("orders", Map.of("cleanup.policy", "delete", "internal.segment.bytes", "4096"));
            assertThat(hosted(node).cleaning().dirtyRange()).isNull();
            String last = fill(node, 40);
            node.configure("orders", COMPACTED);

            assertThat(range(node).startOffset()).isEqualTo(clean);
            hosted(node).cleaning().clean(SETTINGS, CleaningPace.FREE);
            assertThat(values(node)).hasSizeLessThan(10).endsWith(last);
        }
    }

    /** The event happens after the check for damage, and ends the compaction. */
    private static void cleanUntil(TestNode node, Event event) {
        KnownDamage damage = hosted(node).log().damage();
        AtomicBoolean happened = new AtomicBoolean();
        assertThatThrownBy(() -> hosted(node).cleaning().clean(SETTINGS, bytes -> {
                    if (damage.gapsBelow() > 0 && happened.compareAndSet(false, true)) {
                        happen(event);
                    }
                }))
                .isInstanceOf(CleaningAbortedException.class);
    }

    private static void happen(Event event) {
        try {
            event.happen();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static TestNode compactedTopic(Path... directories) throws Exception {
        TestNode node = new TestNode(directories);
        node.configure("orders", COMPACTED);
        Uuid first = node.partitions.directories().get(0).id();
        node.create("orders", 1, first);
        return node;
    }

    /** Writes values of one key in several segments; returns the last. */
    private static String fill(TestNode node, int records) {
        String value = "";
        for (int i = 0; i < records; i++) {
            value = hosted(node).logEndOffset() + "-" + "x".repeat(500);
            assertThat(produce(node, value).error()).isEqualTo(Errors.NONE);
        }
        return value;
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
        for (long next = 0; next < partition.logEndOffset(); ) {
            MemoryRecords records = partition.reads().readToLoad(next, 1 << 20);
            for (RecordBatch batch : records.batches()) {
                batch.forEach(record -> values.add(Utils.utf8(record.value())));
                next = batch.nextOffset();
            }
        }
        return values;
    }

    private static DirtyRange range(TestNode node) {
        return Objects.requireNonNull(hosted(node).cleaning().dirtyRange());
    }

    private static void awaitIn(TestNode node, int directory) {
        await().until(() ->
                node.partitions.directories().get(directory).partitions().size() == 1 && node.isServing("orders", 0));
    }

    private static Partition hosted(TestNode node) {
        return Objects.requireNonNull(node.partitions.lookup("orders", 0).partition());
    }

    private Path dir(String name) {
        return base.resolve(name);
    }

    private static List<String> files(Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(path -> path.getFileName().toString()).toList();
        }
    }
}
