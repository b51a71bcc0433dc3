package io.highwater.storage.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.StoppedLogCheck;
import io.highwater.storage.damage.StoredOffsets;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A compacted log of three closed segments with four offsets each, which loses batches without a trace in its indexes. */
class LostSegmentTest {
    private static final String SIZES = ".highwater-segments.deleted";
    private static final String DAMAGE = ".highwater-damage";
    private static final long END = 13;

    @TempDir(factory = InMemory.class)
    Path root;

    private enum Harm {
        EMPTIED,
        CUT_BETWEEN_BATCHES,
        GONE
    }

    @ParameterizedTest
    @EnumSource
    void aStartAndVerifyFindTheLoss(Harm harm) throws Exception {
        for (long base : List.of(0L, 4L, 8L)) {
            for (boolean isCompacted : List.of(false, true)) {
                for (boolean isKilled : List.of(false, true)) {
                    String name = base + "-" + isCompacted + "-" + isKilled;
                    Path directory = root.resolve(name);
                    TestLog log = write(directory);
                    if (isCompacted) {
                        compact(log);
                    }
                    stop(log, isKilled);
                    apply(harm, directory, base);

                    for (int start = 0; start < 2; start++) {
                        assertThat(verify(directory)).as(name).anyMatch(damage -> isLossOf(damage, base + 3));
                        log.reopenAfterCrash();
                        assertThat(log.log().logStartOffset()).as(name).isZero();
                        assertThat(log.log().damage().list())
                                .as(name)
                                .singleElement()
                                .matches(damage -> isLossOf(damage, base + 3) && damage.endOffset() == base + 4);
                        log.close();
                    }
                }
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {SIZES, DAMAGE})
    void anOlderOrWrongFileCondemnsNothing(String name) throws Exception {
        Path directory = root.resolve("log");
        TestLog log = write(directory);
        byte[] older = Files.readAllBytes(directory.resolve(name));
        compact(log);
        log.close();
        List<byte[]> wrong = new ArrayList<>(List.of(older, new byte[0]));
        byte[] good = Files.readAllBytes(directory.resolve(name));
        for (int at = 0; at < good.length; at++) {
            byte[] flipped = good.clone();
            flipped[at] ^= 1;
            wrong.add(flipped);
        }

        for (byte[] bytes : wrong) {
            Files.write(directory.resolve(name), bytes);
            assertWhole(log, directory);
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Kafka's cleaner fails there")
    void aCompactionByKafkaIsNoLoss() throws Exception {
        Path directory = root.resolve("log");
        TestLog log = write(directory);
        log.close();
        long sizeBefore = Files.size(SegmentFiles.file(directory, 0, SegmentFiles.LOG));

        assertThat(directory.resolve(SIZES)).exists();
        Path cleaned;
        try (KafkaCleaner kafka = new KafkaCleaner(root.resolve("kafka"))) {
            assertThat(kafka.clean(directory, log.config, TestLog.PLENTY, TestLog.NOW))
                    .isNotNull();
            cleaned = kafka.directory();
        }

        assertThat(cleaned.resolve(SIZES)).doesNotExist();
        assertThat(Files.size(SegmentFiles.file(cleaned, 0, SegmentFiles.LOG))).isLessThan(sizeBefore);
        assertThat(verify(cleaned)).isEmpty();
        TestLog back = new TestLog(cleaned);
        assertThat(back.log().damage().list()).isEmpty();
        assertThat(cleaned.resolve(SIZES)).exists();
        back.close();
    }

    @Test
    void aKillRightAfterASwapIsNoLoss() throws Exception {
        Path directory = root.resolve("log");
        TestLog log = write(directory);
        List<Path> crashes = new ArrayList<>();
        log.onDeletion = () -> crashes.add(copy(directory, root.resolve("crash-" + crashes.size())));

        compact(log);
        log.log().truncateTo(6, TestLog.NOW);
        log.log().truncateFullyAndStartAt(2, TestLog.NOW);
        log.close();

        assertThat(crashes).hasSizeGreaterThan(4);
        for (Path crashed : crashes) {
            TestLog reopened = new TestLog(crashed);
            assertThat(reopened.log().damage().list()).as("%s", crashed).isEmpty();
            reopened.close();
        }
    }

    @Test
    void aSegmentThatWasTruncatedAndClosedAgainIsNoLoss() throws Exception {
        Path directory = root.resolve("log");
        TestLog log = write(directory);
        log.log().truncateTo(5, TestLog.NOW);
        log.roll();
        log.put("last", "1");
        log.recoveryPoint = 5;

        log.reopenAfterCrash();

        assertThat(log.log().damage().list()).isEmpty();
        assertThat(log.log().logEndOffset()).isEqualTo(6);
        log.close();
    }

    /** The second record of each segment replaces its first. */
    private static TestLog write(Path directory) throws IOException {
        TestLog log = new TestLog(directory, "internal.segment.bytes", "350");
        for (int offset = 0; offset < END; offset++) {
            log.put("key-" + (offset % 4 == 1 ? offset - 1 : offset), "v");
            if (offset % 4 == 3) {
                log.roll();
            }
        }
        log.log().flush();
        log.recoveryPoint = END;
        return log;
    }

    private static void compact(TestLog log) throws Exception {
        log.log().damage().allowGapsBelow(END - 1);
        log.firstDirtyOffset = log.clean(0, TestLog.NOW).endOffset();
        assertThat(log.log().segmentCount()).isEqualTo(4);
    }

    private static void stop(TestLog log, boolean isKilled) throws IOException {
        if (isKilled) {
            log.log().abandon();
        } else {
            log.close();
        }
    }

    private static void apply(Harm harm, Path directory, long base) throws IOException {
        for (String kind : List.of(SegmentFiles.LOG, SegmentFiles.OFFSET_INDEX, SegmentFiles.TIME_INDEX)) {
            Path file = SegmentFiles.file(directory, base, kind);
            if (harm == Harm.EMPTIED) {
                Files.write(file, new byte[0]);
            } else if (harm == Harm.CUT_BETWEEN_BATCHES && kind.equals(SegmentFiles.LOG)) {
                byte[] bytes = Files.readAllBytes(file);
                Files.write(
                        file, Arrays.copyOf(bytes, 12 + ByteBuffer.wrap(bytes).getInt(8)));
            } else {
                Files.delete(file);
            }
        }
    }

    private static boolean isLossOf(Damage damage, long offset) {
        return damage.kind() == Damage.Kind.RECORDS && damage.contains(offset);
    }

    private static void assertWhole(TestLog log, Path directory) throws IOException {
        assertThat(verify(directory)).isEmpty();
        log.reopen();
        assertThat(log.log().damage().list()).isEmpty();
        assertThat(log.values()).hasSize(10);
        log.close();
    }

    private static List<Damage> verify(Path directory) throws IOException {
        return new StoppedLogCheck(directory, new StoredOffsets(0, END, END, true, false, false))
                .run(SegmentReader.throughCache(SegmentReader.Pace.FREE));
    }

    private static Path copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        for (String name : Objects.requireNonNull(from.toFile().list())) {
            Files.copy(from.resolve(name), to.resolve(name), StandardCopyOption.COPY_ATTRIBUTES);
        }
        return to;
    }
}
