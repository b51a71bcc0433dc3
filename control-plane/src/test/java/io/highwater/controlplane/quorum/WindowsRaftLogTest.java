package io.highwater.controlplane.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.MetadataLogConfig;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs on each system, so that a change of the library's private members is noticed. A segment has three records. */
class WindowsRaftLogTest {
    private final KafkaScheduler scheduler = new MetadataLogTasks(1);
    private Path directory;
    private RaftLog log;

    @BeforeEach
    void fill(@TempDir Path parent) throws IOException {
        directory = Files.createDirectory(parent.resolve("__cluster_metadata-0"));
        scheduler.startup();
        open();
        for (int i = 0; i < 12; i++) {
            append();
        }
        log.updateHighWatermark(new LogOffsetMetadata(7));
        snapshot(3);
        snapshot(6);
    }

    @AfterEach
    void close() throws InterruptedException {
        log.close();
        scheduler.shutdown();
    }

    @ParameterizedTest
    @CsvSource({"expiry,6,12", "deletion,6,12", "truncation,0,8", "snapshot,20,20", "snapshot and crash,20,20"})
    void theLogGoesOnAndOpensAgainAfter(String removal, long start, long end) throws Exception {
        switch (removal) {
            case "expiry" -> log.maybeClean();
            case "deletion" -> log.deleteBeforeSnapshot(new OffsetAndEpoch(6, 1));
            case "truncation" -> log.truncateTo(8);
            case "snapshot" -> {
                snapshot(20);
                log.truncateToLatestSnapshot();
            }
            default -> {
                snapshot(20);
                reopen();
            }
        }
        append();

        assertHas(start, end + 1);
        reopen();
        assertHas(start, end + 1);
        assertThat(directory).isDirectoryNotContaining("glob:**.deleted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.log", "0.index", "0.timeindex", "3-0000000001.checkpoint"})
    @EnabledOnOs(value = OS.WINDOWS, disabledReason = "only on Windows")
    void nothingExpiresWhileAnotherProgramReads(String name) throws IOException {
        Closeable reader =
                new FileInputStream(directory.resolve("0".repeat(19) + name).toFile());
        try (reader) {
            assertThat(log.maybeClean()).isFalse();
        }

        assertThat(log.maybeClean()).isTrue();
        assertHas(6, 12);
    }

    private void assertHas(long start, long end) {
        assertThat(log.startOffset()).isEqualTo(start);
        assertThat(log.endOffset().offset()).isEqualTo(end);
        for (long offset = start; offset < end; offset++) {
            assertThat(log.read(offset, Isolation.UNCOMMITTED, 1)
                            .records
                            .batches()
                            .iterator()
                            .next()
                            .baseOffset())
                    .isEqualTo(offset);
        }
    }

    private void reopen() throws Exception {
        close();
        scheduler.startup();
        open();
    }

    private void open() throws IOException {
        StaticConfig config = new StaticConfig(Map.of(
                MetadataLogConfig.INTERNAL_METADATA_LOG_SEGMENT_BYTES_CONFIG,
                "16000",
                "metadata.max.retention.bytes",
                "1"));
        log = WindowsRaftLog.open(directory, scheduler, new MetadataLogConfig(config.values()), 1);
    }

    private void append() {
        log.appendAsLeader(
                MemoryRecords.withRecords(
                        log.endOffset().offset(), Compression.NONE, 1, new SimpleRecord(1, new byte[5_000])),
                1);
    }

    private void snapshot(long offset) {
        try (RawSnapshotWriter writer =
                log.createNewSnapshotUnchecked(new OffsetAndEpoch(offset, 1)).orElseThrow()) {
            writer.freeze();
        }
    }
}
