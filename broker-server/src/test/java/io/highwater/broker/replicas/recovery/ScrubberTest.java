package io.highwater.broker.replicas.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.ScrubMetrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.partition.Batches;
import io.highwater.broker.partition.FetchOutcome;
import io.highwater.broker.partition.FetchSpec;
import io.highwater.broker.partition.Isolation;
import io.highwater.broker.partition.Partition;
import io.highwater.broker.replicas.TestNode;
import io.highwater.scheduling.Clock;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.dir.CheckpointFormat;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.producer.VerificationGuards;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.validation.ValidationBudget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubberTest {
    private static final long HOUR_MS = 3_600_000;
    private static final long DAY_MS = 86_400_000;
    private static final int OFFSET_BYTE = 7;
    private static final int VALUE_BYTE = 69;

    @TempDir
    Path directory;

    private final List<String> found = new CopyOnWriteArrayList<>();
    private final AtomicLong intervalMs = new AtomicLong(-1);
    private TestNode node;
    private Scrubber scrubber;

    @BeforeEach
    void twoLogsOfThreeSegments() throws Exception {
        node = new TestNode(directory);
        scrubber = new Scrubber(intervalMs::get, () -> Long.MAX_VALUE, Clock.SYSTEM);
        scrubber.addListener((partition, damage) -> found.add(partition.topicPartition() + "@" + damage.firstOffset()));
        node.listener = scrubber;
        for (String topic : List.of("a", "b")) {
            node.configure(topic, Map.of("internal.segment.bytes", "100", "cleanup.policy", "compact"));
            node.create(topic, 1);
            for (int i = 0; i < 3; i++) {
                replica(topic)
                        .leaderSide()
                        .produce(
                                Batches.of(node.clock.wallMs(), "value"),
                                VerificationGuards.NONE,
                                (short) 1,
                                0,
                                ValidationBudget.unbounded())
                        .await();
            }
        }
    }

    @AfterEach
    void close() throws IOException {
        scrubber.close();
        node.close();
    }

    @Test
    void aRoundFindsWhatNobodyReads() throws IOException {
        damage(1, VALUE_BYTE);
        intervalMs.set(10);

        scrubber.start(node.partitions::byDirectory);

        await().until(() -> found.equals(List.of("b-0@1")));
        Metrics metrics = new Metrics(TestNode.ID, TestMetrics.USUAL);
        metrics.add(new ScrubMetrics(() -> scrubber.sample(node.partitions.hosted())));
        assertThat(TestMetrics.scrape(metrics))
                .contains(
                        "highwater_damage_found_total 1",
                        "highwater_damaged_replicas 1",
                        "highwater_log_damaged_offsets{topic=\"b\",partition=\"0\"} 1");
    }

    @Test
    void aFetchDoesNotServeAWrongOffset() throws IOException {
        damage(1, OFFSET_BYTE);
        intervalMs.set(DAY_MS);

        assertThat(fetch(1)).isEqualTo(Errors.KAFKA_STORAGE_ERROR);

        await().until(() -> found.equals(List.of("b-0@1")));
        assertThat(fetch(2)).isEqualTo(Errors.NONE);
    }

    @Test
    void aStuckReaderHasTheActiveSegmentChecked() throws IOException {
        damage(2, VALUE_BYTE);

        await().until(() -> fetch(2) == Errors.KAFKA_STORAGE_ERROR && found.equals(List.of("b-0@2")));
    }

    @Test
    void aCoordinatorLoadsNoDamagedRecord() throws IOException {
        damage(2, VALUE_BYTE);

        assertThatThrownBy(() -> replica("b").reads().readToLoad(2, 1_000)).isInstanceOf(KafkaStorageException.class);

        await().until(() -> found.equals(List.of("b-0@2")));
    }

    @Test
    void theCleanerReportsDamageAndLeavesItAlone() throws IOException {
        damage(0, 13); // the leader epoch, which no checksum covers

        assertThatThrownBy(() -> replica("b")
                        .cleaning()
                        .clean(new CleanerSettings(100_000, 0.9, 4_096, Long.MAX_VALUE), CleaningPace.FREE))
                .isInstanceOf(CleaningAbortedException.class);

        assertThat(found).containsExactly("b-0@0");
        assertThat(replica("b").log().firstDirtyOffset()).isZero();
    }

    @Test
    void aRoundGoesOnAfterARestartAndTheNextWaitsForTheInterval() throws IOException {
        assertThat(stepsAfterRestart(4)).containsExactly("a-0@0", "a-0@1", "a-0@2", "b-0@0");
        assertThat(stepsAfterRestart(9)).containsExactly("b-0@1", "b-0@2");
        assertThat(stepsAfterRestart(9)).isEmpty();

        node.clock.advance(DAY_MS);

        assertThat(stepsAfterRestart(9)).hasSize(6);
    }

    @Test
    void aRoundIsOverdueByTheTimeThatItHasRunBeyondTheInterval() throws IOException {
        DirectoryScrub.Checker takesTenHours = (partition, offset) -> {
            node.clock.advance(10 * HOUR_MS);
            return partition.log().checks().segmentBehind(offset);
        };
        DirectoryScrub scrub = newScrub();
        node.clock.advance(30 * DAY_MS);
        assertThat(scrub.sample(DAY_MS).overdueMs()).as("new").isZero();
        scrub.step(DAY_MS, takesTenHours);
        scrub.store();

        node.clock.advance(30 * DAY_MS);
        scrub = newScrub();
        scrub.step(DAY_MS, takesTenHours);
        assertThat(scrub.sample(DAY_MS).overdueMs()).as("stopped for a month").isZero();

        scrub.suspend();
        node.clock.advance(30 * DAY_MS);
        scrub.step(DAY_MS, takesTenHours);
        assertThat(scrub.sample(DAY_MS).overdueMs())
                .as("switched off for a month")
                .isEqualTo(6 * HOUR_MS);
        assertThat(scrub.sample(-1).overdueMs()).isZero();

        node.clock.advance(HOUR_MS);
        assertThat(scrub.sample(DAY_MS).overdueMs()).as("no step ends").isEqualTo(7 * HOUR_MS);

        for (int left = 3; left > 0; left--) {
            scrub.step(DAY_MS, takesTenHours);
        }
        assertThat(scrub.sample(DAY_MS).overdueMs()).as("finished").isZero();
        scrub.step(DAY_MS, takesTenHours);
        assertThat(scrub.sample(DAY_MS).overdueMs()).as("in the next round").isZero();
    }

    @Test
    void aRoundThatRelease08BeganGoesOn() throws IOException {
        DurableFiles.replace(
                directory.resolve(ScrubPosition.FILE_NAME),
                CheckpointFormat.format(List.<Object>of(1, 0, "b-0", 2), StringBuilder::append));

        assertThat(stepsAfterRestart(1)).containsExactly("b-0@2");
    }

    @Test
    void aSuspicionIsCheckedAgainOnlyAfterAPause() {
        SuspicionFilter filter = new SuspicionFilter(node.clock);
        var suspicion = new SuspicionFilter.Suspicion(new TopicPartition("a", 0), 0, true);
        assertThat(filter.admit(suspicion)).isTrue();
        assertThat(filter.admit(suspicion)).isFalse();

        filter.onChecked(suspicion, 0);

        assertThat(filter.admit(suspicion)).isFalse();
        node.clock.advance(SuspicionFilter.MIN_PAUSE_MS);
        assertThat(filter.admit(suspicion)).isTrue();
    }

    private List<String> stepsAfterRestart(int steps) throws IOException {
        List<String> checked = new ArrayList<>();
        DirectoryScrub scrub = newScrub();
        for (int i = 0; i < steps; i++) {
            scrub.step(DAY_MS, (partition, offset) -> {
                checked.add(partition.topicPartition() + "@" + offset);
                return partition.log().checks().segmentBehind(offset);
            });
        }
        scrub.store();
        return checked;
    }

    private DirectoryScrub newScrub() {
        return new DirectoryScrub(directory, () -> List.copyOf(node.partitions.hosted()), node.clock);
    }

    private Errors fetch(long offset) {
        FetchOutcome outcome =
                replica("b").fetch(new FetchSpec(offset, 1_000, true, -1, -1, Isolation.HIGH_WATERMARK, true, null));
        outcome.slice().release();
        return outcome.error();
    }

    private void damage(long baseOffset, int position) throws IOException {
        try (FileChannel file = FileChannel.open(
                SegmentFiles.file(directory.resolve("b-0"), baseOffset, SegmentFiles.LOG), StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(new byte[] {0x30}), position);
        }
    }

    private Partition replica(String topic) {
        return Objects.requireNonNull(node.partitions.lookup(topic, 0).partition());
    }
}
