package io.highwater.storage.compaction;

import static io.highwater.storage.compaction.TestLog.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.segment.AbortedTxn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The producer has compressed better than the cleaner does, so a compacted copy is larger than its source. */
@Tag("long")
class GrowingCopyTest {
    private static final int SEGMENT_BYTES = 100_000;
    private static final int BATCHES = 12;

    @TempDir
    private Path root;

    private Path directory;
    private TestLog log;
    private List<String> expected;

    @BeforeEach
    void fill() throws IOException {
        directory = Files.createDirectory(root.resolve("log"));
        log = new TestLog(directory, "internal.segment.bytes", "" + SEGMENT_BYTES);
        for (int batch = 0; batch < BATCHES; batch++) {
            // The default level stores this text in about twice the space.
            log.append(
                    MemoryRecords.withRecords(
                            Compression.zstd().level(16).build(),
                            TestLog.records(NOW, "same", "old", "key" + batch, text(batch))),
                    TestLog.CLIENT,
                    NOW);
            log.putInTransaction(batch, 0, "aborted", "value");
            log.end(batch, ControlRecordType.ABORT);
        }
        log.put("same", "new");
        log.roll();
        expected = log.contents().stream()
                .filter(record -> !record.endsWith("same=old") && !record.endsWith("aborted=value"))
                .toList();
    }

    @Test
    void itIsSplitIntoSegmentsOfTheTopicsSize() throws Exception {
        List<Long> before = sizes();
        List<AbortedTxn> aborted = aborted();

        log.clean(0, NOW);

        assertThat(sizes()).hasSizeGreaterThan(before.size()).allMatch(size -> size <= SEGMENT_BYTES);
        assertThat(aborted()).hasSize(BATCHES).isEqualTo(aborted);
        assertThat(log.contents()).isEqualTo(expected);
        assertIsSound(log);
        log.reopenAfterCrash();
        assertThat(log.contents()).isEqualTo(expected);
        assertIsSound(log);
        log.close();
    }

    @Test
    void kafkaGoesOnWithTheSplitSegments() throws Exception {
        log.clean(0, NOW);
        log.close();

        try (KafkaCleaner kafka = new KafkaCleaner(root.resolve("kafka"))) {
            Map<String, String> config = new HashMap<>(log.config);
            config.put("min.cleanable.dirty.ratio", "0");
            assertThat(kafka.clean(directory, config, TestLog.PLENTY, NOW)).isNotNull();

            TestLog afterKafka = new TestLog(kafka.directory());
            assertThat(afterKafka.contents()).isEqualTo(expected);
            afterKafka.close();
        }
    }

    /** The files are renamed in the order of {@code SegmentsToDelete}. */
    @Test
    void aCrashAtAnyStepOfTheSwapLeavesTheOldSegmentOrAllNewOnes() throws Exception {
        List<String> old = log.contents();
        log.close();
        Path before = copy(directory, "before");
        log.reopen();
        log.clean(0, NOW);
        log.close();
        List<Path> parts = logFiles(directory).subList(0, sizes().size() - 1);
        List<String[]> renames = new ArrayList<>();
        for (Path part : parts) {
            String name = part.getFileName().toString();
            Files.copy(part, before.resolve(name + ".cleaned"));
            renames.add(0, new String[] {name + ".cleaned", name + ".swap"});
        }
        String first = parts.get(0).getFileName().toString();
        renames.add(new String[] {first, first + ".deleted"});
        parts.forEach(part -> renames.add(new String[] {part.getFileName() + ".swap", "" + part.getFileName()}));
        assertThat(parts).hasSizeGreaterThan(1);

        for (int step = 0; step < renames.size(); step++) {
            Files.move(before.resolve(renames.get(step)[0]), before.resolve(renames.get(step)[1]));
            TestLog crashed = new TestLog(copy(before, "step-" + step));
            crashed.reopenAfterCrash();

            assertThat(crashed.contents()).as("step " + step).isEqualTo(step < parts.size() - 1 ? old : expected);
            assertIsSound(crashed);
            crashed.close();
        }
    }

    @Test
    void theDiskIsAskedAgainOnceTheCopyIsLargerThanExpected() throws Exception {
        MemoryRecords first = MemoryRecords.withRecords(0, Compression.NONE, TestLog.records(NOW, "a", "1"));
        MemoryRecords second = MemoryRecords.withRecords(1, Compression.NONE, TestLog.records(NOW, "b", "2"));
        Iterator<Boolean> hasRoom = List.of(true, false).iterator();
        try (LogCompaction compaction = log.log().compaction()) {
            CompactedCopy copy = new CompactedCopy(compaction, bytes -> hasRoom.next(), SEGMENT_BYTES, NOW);
            copy.begin(0, first.sizeInBytes());
            copy.append(first.buffer());

            assertThatThrownBy(() -> copy.append(second.buffer()))
                    .isInstanceOf(CleaningAbortedException.class)
                    .hasMessageContaining("no room");
            copy.discard();
        }
        assertThat(directory).isDirectoryNotContaining("glob:**.cleaned");
        log.close();
    }

    private static void assertIsSound(TestLog log) throws Exception {
        try (LogCompaction all = log.log().compaction()) {
            log.check(all.segments());
        }
    }

    /** Repeats pieces of its own, which only a thorough search finds. */
    private static String text(int seed) {
        Random random = new Random(seed);
        StringBuilder text = new StringBuilder();
        random.ints(4_000, 'a', 'c').forEach(text::appendCodePoint);
        while (text.length() < 200_000) {
            int from = random.nextInt(3_800);
            text.append(text.substring(from, from + 200));
        }
        return text.toString();
    }

    private List<AbortedTxn> aborted() throws IOException {
        return log.log().inOneState(view -> view.abortedTransactions(0, Long.MAX_VALUE));
    }

    private List<Long> sizes() throws IOException {
        return logFiles(directory).stream().map(file -> file.toFile().length()).toList();
    }

    private static List<Path> logFiles(Path folder) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(".log"))
                    .sorted()
                    .toList();
        }
    }

    private Path copy(Path folder, String name) throws IOException {
        Path copy = Files.createDirectory(root.resolve(name));
        try (Stream<Path> files = Files.list(folder)) {
            for (Path file : files.toList()) {
                Files.copy(file, copy.resolve(file.getFileName()));
            }
        }
        return copy;
    }
}
