package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.StoppedLogCheck;
import io.highwater.storage.damage.StoredOffsets;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.Rolls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Random logs, cleaned again and again by Kafka's cleaner and by ours: the files are the same to the byte. {@code
 * -Dseed=N} replays one.
 */
class CleanerAgainstKafkaTest {
    private static final int ROUNDS = 12;
    private static final int KEYS = 40;
    private static final List<Compression> CODECS = List.of(
            Compression.NONE,
            Compression.NONE,
            Compression.lz4().build(),
            Compression.zstd().build());

    @TempDir(factory = InMemory.class)
    Path temporary;

    private Random random = new Random(0);
    private boolean transactions;
    private long nowMs = TestLog.NOW;

    /** Sequence of the next record, by producer. */
    private final Map<Long, Integer> sequences = new HashMap<>();

    /** Epoch of each producer whose transactions have raised it. */
    private final Map<Long, Short> epochs = new HashMap<>();

    /** Producers with an open transaction. */
    private final List<Long> open = new ArrayList<>();

    static LongStream seeds() {
        Long only = Long.getLong("seed");
        return only != null ? LongStream.of(only) : LongStream.range(1, 3);
    }

    static LongStream moreSeeds() {
        return Long.getLong("seed") != null ? LongStream.empty() : LongStream.range(3, 41);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's cleaner fails there")
    void bothLeaveTheSameFiles(long seed) throws Exception {
        random = new Random(seed);
        Path ours = temporary.resolve("ours");
        TestLog log = new TestLog(ours, settings());
        // When a pass begins within a segment, Kafka takes transactions for aborted that begin after an aborted one of
        // the same producer. Their keys are missing in its map, and deleted ones may come back.
        transactions = random.nextBoolean();
        CleanerSettings settings = new CleanerSettings(transactions ? 1 << 16 : 24 * 30, 0.9, 1 << 14, Long.MAX_VALUE);
        long cleanBelow = 0;

        try (KafkaCleaner kafka = new KafkaCleaner(temporary.resolve("kafka"))) {
            for (int round = 0; round < ROUNDS; round++) {
                write(log);
                log.close();
                KafkaCleaner.Pass expected = kafka.clean(ours, log.config, settings, nowMs);
                log.reopen();
                DirtyRange range = log.range(cleanBelow, nowMs);

                assertThat(range.isDue(log.settings().compaction()))
                        .as("%s is due at %s", range, nowMs)
                        .isEqualTo(expected != null);
                if (expected != null) {
                    assertThat(range.startOffset()).isEqualTo(expected.toClean().firstDirtyOffset());
                    assertThat(range.endOffset()).isEqualTo(expected.toClean().firstUncleanableOffset());
                    assertThat(range.dirtyRatio()).isEqualTo(expected.toClean().cleanableRatio());
                    cleanBelow =
                            log.clean(settings, range, CleaningPace.FREE, nowMs).endOffset();
                    assertThat(cleanBelow).as("%s", range).isEqualTo(expected.endOffset());
                }
                log.close();
                compare(files(ours), files(kafka.directory()));
                assertThat(new StoppedLogCheck(kafka.directory(), new StoredOffsets(0, 0, 0, true, true, false))
                                .run(SegmentReader.throughCache(SegmentReader.Pace.FREE)))
                        .as("damage")
                        .isEmpty();
                log.reopen();
                nowMs += TimeUnit.HOURS.toMillis(random.nextInt(30));
            }
        }
        log.close();
    }

    @Tag("long")
    @ParameterizedTest(name = "seed {0}", allowZeroInvocations = true)
    @MethodSource("moreSeeds")
    void theSameWithMoreSeeds(long seed) throws Exception {
        bothLeaveTheSameFiles(seed);
    }

    private static void compare(Map<String, String> ours, Map<String, String> kafkas) {
        assertThat(ours.keySet()).isEqualTo(kafkas.keySet());
        for (String kind : List.of("log", "txnindex", "timeindex", "index", "snapshot")) {
            ours.forEach((name, content) -> {
                if (name.endsWith("." + kind)) {
                    assertThat(content).as(name).isEqualTo(kafkas.get(name));
                }
            });
        }
    }

    private String[] settings() {
        return new String[] {
            "internal.segment.bytes", Integer.toString(1_000 + random.nextInt(8_000)),
            "segment.index.bytes", Integer.toString(random.nextBoolean() ? 4096 : 240),
            "index.interval.bytes", Integer.toString(random.nextInt(600)),
            "min.cleanable.dirty.ratio", List.of("0", "0.3", "0.5").get(random.nextInt(3)),
            "min.compaction.lag.ms", random.nextInt(3) == 0 ? "3600000" : "0",
            "max.compaction.lag.ms", random.nextInt(3) == 0 ? "7200000" : Long.toString(Long.MAX_VALUE),
            "delete.retention.ms", random.nextBoolean() ? "86400000" : "0"
        };
    }

    private void write(TestLog log) throws IOException {
        int batches = random.nextInt(60);
        for (int i = 0; i < batches; i++) {
            nowMs += random.nextInt(60_000);
            int dice = random.nextInt(10);
            if (dice < 5) {
                log.append(MemoryRecords.withRecords(codec(), records(1 + random.nextInt(6))), TestLog.CLIENT, nowMs);
            } else if (dice < 6) {
                idempotent(log, random.nextInt(3));
            } else if (transactions && dice < 9) {
                transactional(log, 10 + random.nextInt(4));
            } else if (!open.isEmpty()) {
                end(log, open.get(random.nextInt(open.size())));
            } else {
                Rolls.roll(log.log(), nowMs);
            }
        }
        if (random.nextInt(3) > 0) {
            List.copyOf(open).forEach(producer -> end(log, producer));
        }
    }

    private void idempotent(TestLog log, long producer) {
        SimpleRecord[] records = records(1 + random.nextInt(4));
        log.append(
                MemoryRecords.withIdempotentRecords(codec(), producer, (short) 0, next(producer, records), records),
                TestLog.CLIENT,
                nowMs);
    }

    private void transactional(TestLog log, long producer) {
        SimpleRecord[] records = records(1 + random.nextInt(4));
        log.append(
                MemoryRecords.withTransactionalRecords(
                        codec(), producer, epoch(producer), next(producer, records), records),
                TestLog.CLIENT,
                nowMs);
        if (!open.contains(producer)) {
            open.add(producer);
        }
    }

    private int next(long producer, SimpleRecord[] records) {
        int sequence = sequences.getOrDefault(producer, 0);
        sequences.put(producer, sequence + records.length);
        return sequence;
    }

    /** The markers of some producers begin a new epoch, as those of new clients do. */
    private void end(TestLog log, Long producer) {
        if (producer % 2 == 0) {
            epochs.put(producer, (short) (epoch(producer) + 1));
            sequences.remove(producer);
        }
        log.append(
                TestLog.marker(
                        nowMs,
                        producer,
                        epoch(producer),
                        random.nextBoolean() ? ControlRecordType.ABORT : ControlRecordType.COMMIT),
                AppendOrigin.COORDINATOR,
                nowMs);
        open.remove(producer);
    }

    private short epoch(long producer) {
        return epochs.getOrDefault(producer, (short) 0);
    }

    private Compression codec() {
        return CODECS.get(random.nextInt(CODECS.size()));
    }

    private SimpleRecord[] records(int count) {
        SimpleRecord[] records = new SimpleRecord[count];
        for (int i = 0; i < count; i++) {
            byte[] key = ("key-" + random.nextInt(KEYS)).getBytes(StandardCharsets.UTF_8);
            byte @Nullable [] value = random.nextInt(5) == 0 ? null : new byte[random.nextInt(60)];
            records[i] = new SimpleRecord(nowMs - random.nextInt(1_000), key, value);
        }
        return records;
    }

    /**
     * Names of all files; the content of those that the cleaner writes, without zeros behind it, which Kafka does not
     * always cut off.
     */
    private static Map<String, String> files(Path directory) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.list(directory)) {
            all.filter(file -> file.getFileName().toString().matches("\\d+\\.(log|.*index|snapshot)"))
                    .forEach(file -> files.put(file.getFileName().toString(), content(file)));
        }
        return files;
    }

    private static String content(Path file) {
        try {
            byte[] bytes = file.toString().endsWith(".snapshot") ? new byte[0] : Files.readAllBytes(file);
            int end = bytes.length;
            while (end > 0 && bytes[end - 1] == 0) {
                end--;
            }
            return HexFormat.of().formatHex(bytes, 0, end);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
