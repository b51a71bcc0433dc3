package io.highwater.storage.log;

import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentLease;
import java.io.File;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Open files and mappings follow the use of a log, not its size. */
class OpenSegmentsTest {
    private static final int SEGMENTS = 30;

    @TempDir
    Path directory;

    private LogFixture fixture;
    private PartitionLog log;

    @BeforeEach
    void manySegments() throws IOException {
        fixture = new LogFixture(directory).with("internal.segment.bytes", 100);
        log = fixture.openClean();
        for (int i = 0; i < SEGMENTS; i++) {
            fixture.append(log, 0, "v" + i);
        }
    }

    @AfterEach
    void close() {
        log.abandon();
        assertThat(fixture.openSegments.count()).isZero();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void fewAreOpenAndOfAnIdleLogNone() throws IOException {
        log.close();
        log = fixture.openClean();
        assertThat(LogFixture.readAll(log, 0)).hasSize(SEGMENTS);
        assertThat(filesAndMappings()).isBetween(1L, 8L);
        log.prepareRetention(NOW);

        becomeIdle();
        log.retain(NOW, SEGMENTS);

        assertThat(filesAndMappings()).isZero();
        assertThat(fixture.append(log, 0, "more").firstOffset()).isEqualTo(SEGMENTS);
    }

    @Test
    void aCleanStartOpensNoClosedSegmentAndLeavesNothingOpen() throws IOException {
        for (int sequence = 0; sequence < 5; sequence++) {
            appendIdempotent(sequence);
        }
        log.close();
        long evictions = fixture.openSegments.evictions();

        log = fixture.openClean();
        log.prepareRetention(NOW);

        assertThat(fixture.openSegments.evictions()).isEqualTo(evictions);
        assertThat(fixture.openSegments.count()).isZero();
        assertThat(appendIdempotent(0).duplicate()).isTrue();
    }

    @Test
    void aLogThatIsElectedButNotWrittenChangesNoFile() throws IOException {
        log.close();
        File[] files = Objects.requireNonNull(directory.toFile().listFiles());
        assertThat(files).allMatch(file -> file.setLastModified(NOW));
        fixture.soon.clear();

        log = fixture.openClean();
        log.startEpoch(1);
        fixture.runTasks();
        log.close();

        assertThat(directory.toFile().listFiles()).allMatch(file -> file.lastModified() == NOW);
    }

    @Test
    void retentionKeepsFewSegmentsOpenForACompaction() throws IOException {
        fixture.runTasks();
        try (LogCompaction compaction = Objects.requireNonNull(log.compaction())) {
            log.raiseLogStartOffset(SEGMENTS - 1);
            log.retain(NOW, SEGMENTS);
            fixture.runTasks();
            becomeIdle();
            assertThat(fixture.openSegments.count()).isEqualTo(16);
            assertThat(log.firstSegmentBaseOffset())
                    .as("so that the log start is stored")
                    .isEqualTo(16);

            compaction.deleteReplaced();

            assertThat(fixture.openSegments.count()).isZero();
            assertThat(directory.toFile().list((parent, name) -> name.endsWith(".log")))
                    .hasSize(1);
        }
    }

    @Test
    void retentionBySizeFindsItsTimestampsReadBeforeTheLock() throws IOException {
        log.close();
        log = fixture.with("retention.bytes", 500).openClean();
        log.prepareRetention(NOW);
        File[] indexes =
                Objects.requireNonNull(directory.toFile().listFiles((parent, name) -> name.endsWith(".timeindex")));
        assertThat(indexes).allMatch(File::delete);

        assertThat(log.retain(NOW, SEGMENTS)).isPositive();

        assertThat(indexes).as("opening one would create it").noneMatch(File::exists);
    }

    @Test
    void aClosedSegmentIsNotForAnEventLoop() {
        assertThat(log.isHot(SEGMENTS - 1)).isTrue();
        becomeIdle();
        assertThat(log.isHot(SEGMENTS - 1)).isFalse();
    }

    @Test
    void aFetchGetsNoMoreSegmentsThanMayBeOpenButAlwaysOne() throws IOException {
        List<LogSlice> slices = List.of(read(0, false), read(1, false), read(2, false), read(3, true));
        becomeIdle();

        assertThat(slices).extracting(LogSlice::isEmpty).containsExactly(false, false, true, false);
        assertThat(slices.get(1).view().getLong(0)).isOne();
        slices.forEach(LogSlice::release);
    }

    @ParameterizedTest
    @CsvSource({"0, true", "3600000, false", "9223372036854775807, false"})
    void aSliceOfADeletedSegmentOrClosedLogIsOverdueAfterTheDelay(long delayMs, boolean isOverdue) throws IOException {
        log.close();
        log = fixture.with("file.delete.delay.ms", delayMs).openClean();
        LogSlice deleted = read(0, true);
        LogSlice kept = read(SEGMENTS - 1, true);

        log.raiseLogStartOffset(1);
        log.retain(NOW, SEGMENTS);
        fixture.runTasks();

        assertThat(deleted.isOverdue()).isEqualTo(isOverdue);
        assertThat(kept.isOverdue()).isFalse();
        log.abandon();
        assertThat(kept.isOverdue()).isEqualTo(isOverdue);
        deleted.release();
        kept.release();
    }

    @Test
    void aLeaseOnAClosedSegmentOutlivesItsFiles() throws IOException {
        try (SegmentLease lease = Objects.requireNonNull(log.leaseAbove(4))) {
            log.truncateFullyAndStartAt(5, NOW);
            fixture.runTasks();
            becomeIdle();
            ByteBuffer batch = ByteBuffer.allocate(100);

            lease.readInto(batch, 0);

            assertThat(LogFixture.text(batch.flip())).contains("v5");
        }
    }

    @Test
    void aFileThatWasCutWhileItWasClosedIsRefused() throws IOException {
        Files.write(directory.resolve("00000000000000000003.log"), new byte[1]);

        assertThatThrownBy(() -> read(3, true))
                .isInstanceOf(DamagedReadException.class)
                .hasMessageContaining("3.log");
    }

    @Test
    void readersAndAWriterCloseEachOthersFiles() {
        Executor ownThread = task -> new Thread(task).start();
        List<CompletableFuture<Void>> readers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            readers.add(CompletableFuture.runAsync(
                    () -> {
                        for (int round = 0; round < 20; round++) {
                            assertThat(LogFixture.readAll(log, 0))
                                    .startsWith("0=v0")
                                    .contains("29=v29");
                            becomeIdle();
                        }
                    },
                    ownThread));
        }
        for (int i = 0; i < SEGMENTS; i++) {
            fixture.append(log, 0, "more");
        }

        readers.forEach(CompletableFuture::join);
        assertThat(LogFixture.readAll(log, 0)).hasSize(2 * SEGMENTS);
    }

    private AppendResult appendIdempotent(int sequence) {
        return fixture.append(
                log,
                0,
                MemoryRecords.withIdempotentRecords(
                        Compression.NONE, 7, (short) 0, sequence, LogFixture.simple(NOW, "v")));
    }

    private LogSlice read(long offset, boolean minOneBatch) throws IOException {
        return Objects.requireNonNull(log.read(offset, 1_000, SEGMENTS, minOneBatch));
    }

    private void becomeIdle() {
        fixture.openSegments.closeIdle();
        fixture.openSegments.closeIdle();
    }

    private long filesAndMappings() throws IOException {
        List<String> names = new ArrayList<>(Files.readAllLines(Path.of("/proc/self/maps")));
        for (File descriptor : Objects.requireNonNull(new File("/proc/self/fd").listFiles())) {
            names.add(descriptor.getCanonicalPath());
        }
        return names.stream()
                .filter(name -> name.contains(directory.toString()))
                .count();
    }
}
