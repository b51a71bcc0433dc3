package io.highwater.itests.kafka;

import static io.highwater.itests.kafka.KafkaHistory.FORMER_TABLE;
import static io.highwater.itests.kafka.KafkaHistory.NODES;
import static io.highwater.itests.kafka.KafkaHistory.ORDERS;
import static io.highwater.itests.kafka.KafkaHistory.STATE_TOPICS;
import static io.highwater.itests.kafka.KafkaHistory.TABLE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.verify.DirectoryVerifier;
import io.highwater.cli.verify.VerifyProgress;
import io.highwater.itests.rig.KafkaReference;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.DamageWatcher;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.dir.LogDirectory;
import io.highwater.storage.dir.PartitionDirectory;
import io.highwater.storage.dir.StoppedDirectory;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.log.LogOpenOptions;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SegmentExport;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing that Kafka writes as leader, follower or cleaner counts as damage. */
class KafkaDirectoriesIT {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void ofTheReference() throws Exception {
        check(KafkaReference.classPath(), "internal.segment.bytes");
    }

    @ParameterizedTest(name = "Kafka {0}")
    @Tag("older-kafka")
    @CsvSource({"3.8,segment.bytes", "3.9,segment.bytes", "4.1,internal.segment.bytes"})
    void ofOlderReleases(String version, String segmentBytes) throws Exception {
        check(KafkaReference.classPath(version), segmentBytes);
    }

    private void check(String classPath, String segmentBytes) throws Exception {
        try (KafkaHistory kafka = new KafkaHistory(directory, classPath, segmentBytes)) {
            kafka.begin();
            kafka.write();
            kafka.awaitCompaction(0, FORMER_TABLE);
            kafka.awaitCompaction(1, FORMER_TABLE);
            kafka.stopCompacting(FORMER_TABLE);
            kafka.lead(1);
            kafka.write();
            kafka.node(1).kill();
            assertGood(copy(kafka.data(1)));
            kafka.writeInTurns();
            kafka.node(1).start();
            kafka.write();
            kafka.deleteRecords(ORDERS, 150);
            kafka.lead(2);
            kafka.write();
            for (int id : NODES) {
                kafka.awaitCompaction(id, TABLE);
                STATE_TOPICS.forEach(topic -> kafka.awaitCompaction(id, topic));
            }
            List.of(2, 1, 0).forEach(id -> kafka.node(id).stop());

            assertThat(lastStableOffsetsBehindMarkers())
                    .as("a follower has caught up with several batches at once")
                    .isPositive();
            for (int id : NODES) {
                assertThat(StoppedDirectory.read(kafka.data(id)).cleanShutdown())
                        .isTrue();
                assertGood(kafka.data(id));
            }
        }
    }

    private static void assertGood(Path data) throws Exception {
        VerifyProgress progress = new VerifyProgress(new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
        assertThat(new DirectoryVerifier(data, progress).run()).isEmpty();

        StoppedDirectory stopped = StoppedDirectory.read(data);
        List<PartitionDirectory> logs = LogDirectory.partitionDirectories(data);
        assertThat(logs).hasSize(5);
        for (PartitionDirectory each : logs) {
            Map<Path, String> indexes = indexes(each.path());
            LeaderEpochHistory epochs = LeaderEpochHistory.open(each.path());
            try (PartitionLog log = open(stopped, each)) {
                assertThat(log.segmentCount()).isGreaterThan(1);
                assertThat(findings(log)).as("of %s", each.path()).isEmpty();
                if (stopped.cleanShutdown()) { // a recovery writes indexes and epochs anew
                    assertThat(indexes(each.path())).isEqualTo(indexes);
                    assertThat(LongStream.range(log.logStartOffset(), log.logEndOffset())
                                    .filter(offset -> log.epochAt(offset) != epochs.epochAt(offset)))
                            .as("offsets of %s with another epoch", each.path())
                            .isEmpty();
                }
            }
        }
    }

    /** Of the start, a scrub, the confirmation of timestamps, and a read at each offset. */
    private static List<String> findings(PartitionLog log) throws IOException {
        List<String> found = new ArrayList<>();
        log.checks().watch(new DamageWatcher() {
            @Override
            public void onFound(Damage damage) {
                found.add(damage.toString());
            }

            @Override
            public void onReadFailed(long offset, String cause) {
                found.add("at offset " + offset + ": " + cause);
            }

            @Override
            public void onWrongEpochs() {
                found.add("wrong epochs");
            }
        });
        for (long offset = 0; offset < Long.MAX_VALUE; ) {
            try (SegmentExport export = log.tiering().export(offset)) {
                assertThat(export == null || export.maxTimestampMs() > 0).isTrue();
            }
            offset = log.checks().check(offset, SegmentReader.throughCache(SegmentReader.Pace.FREE));
        }
        for (long offset = log.logStartOffset(); found.isEmpty() && offset < log.logEndOffset(); offset++) {
            LogSlice slice = Objects.requireNonNull(log.read(offset, 1, log.logEndOffset(), true));
            log.inOneState(view -> view.abortedTransactions(slice));
            slice.release();
        }
        return found;
    }

    private static PartitionLog open(StoppedDirectory stopped, PartitionDirectory log) throws IOException {
        TopicPartition name = log.partition();
        String policy = List.of(ORDERS, FORMER_TABLE).contains(name.topic()) ? "delete" : "compact";
        LogOpenOptions options = new LogOpenOptions(
                log.path(),
                name,
                LogSettings.of(LogConfig.configDefCopy(), Map.of("cleanup.policy", policy)),
                stopped.logStartOffsets().getOrDefault(name, 0L),
                stopped.recoveryPoints().getOrDefault(name, 0L),
                stopped.cleanerOffsets().getOrDefault(name, 0L),
                stopped.highWatermarks().getOrDefault(name, 0L),
                Integer.MAX_VALUE,
                stopped.cleanShutdown(),
                Long.MAX_VALUE,
                new OpenSegments(100),
                LogOpenOptions.RecoveryProgress.NONE,
                LogOpenOptions.Aside.NONE);
        return PartitionLog.open(options, new NoTasks(), System.currentTimeMillis());
    }

    /** With their times, because a rebuilt index may have the same bytes. */
    private static Map<Path, String> indexes(Path log) throws IOException {
        Map<Path, String> all = new TreeMap<>();
        for (Path file : files(log, "index")) {
            all.put(file, Files.getLastModifiedTime(file) + " " + Arrays.hashCode(Files.readAllBytes(file)));
        }
        return all;
    }

    private long lastStableOffsetsBehindMarkers() throws IOException {
        long count = 0;
        for (Path file : files(directory, ".txnindex")) {
            ByteBuffer entries = ByteBuffer.wrap(Files.readAllBytes(file));
            for (int at = 0; at < entries.limit(); at += 34) {
                count += entries.getLong(at + 26) > entries.getLong(at + 18) + 1 ? 1 : 0;
            }
        }
        return count;
    }

    private Path copy(Path data) throws IOException {
        Path copy = directory.resolve("killed");
        for (Path file : files(data, "")) {
            Files.copy(file, copy.resolve(data.relativize(file)));
        }
        return copy;
    }

    private static List<Path> files(Path root, String suffix) throws IOException {
        try (Stream<Path> all = Files.walk(root)) {
            return all.filter(file -> file.toString().endsWith(suffix)).toList();
        }
    }

    private static final class NoTasks implements BackgroundTasks {
        @Override
        public void soon(String what, Task task) {}

        @Override
        public void later(String what, long delayMs, Task task) {}

        @Override
        public void checkpointShorterLog() {}

        @Override
        public void checkpointLogStart() {}
    }
}
