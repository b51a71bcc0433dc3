package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.InMemory;
import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** One fault in each kind of file of a stopped log. A start loses no good batch, serves no bad one, and agrees with {@code verify}. */
@Tag("long")
@Tag("gate")
class DamageSweepTest {
    private static final long END = StoppedLog.END;

    /** The first, a middle and the last batch of each segment. */
    private static final List<Long> PLACES = List.of(0L, 10L, 16L, 20L, 24L, 38L, 40L, 50L, 58L, 60L, 70L, 76L, 78L);

    /** A byte of each field of a batch's header, two or three of those without a checksum, and one of a record. */
    private static final List<Integer> BYTES =
            List.of(0, 3, 5, 8, 10, 11, 12, 13, 16, 17, 22, 26, 34, 42, 50, 52, 56, 60, 90);

    /** Of so many faults, the default test tries one, and the long test the others. */
    private static final int SAMPLE = 5;

    @TempDir(factory = InMemory.class)
    Path temporary;

    private interface Fault {
        void applyTo(StoppedLog log) throws IOException;
    }

    private interface Faults {
        void addTo(Map<String, Fault> faults, StoppedLog log) throws IOException;
    }

    static Stream<Arguments> sweeps() {
        Map<String, Faults> kinds = new TreeMap<>(Map.of(
                "batches", DamageSweepTest::ofBatches,
                "segments", DamageSweepTest::ofSegments,
                "indexes and snapshots", DamageSweepTest::ofDerivedFiles,
                "epochs", DamageSweepTest::ofEpochs,
                "stored offsets", DamageSweepTest::ofStoredOffsets,
                "stored damage", DamageSweepTest::ofStoredDamage));
        return kinds.entrySet().stream()
                .flatMap(kind -> Stream.of(0, 1, 2, 3)
                        .map(bits -> Arguments.of(kind.getKey(), bits / 2 == 1, bits % 2 == 1, kind.getValue())));
    }

    @ParameterizedTest(name = "{0}, compacted: {1}, clean: {2}")
    @Tag("portable")
    @MethodSource("sweeps")
    void noGoodBatchIsLostOrSkipped(String kind, boolean compacted, boolean clean, Faults source) throws IOException {
        sweep(kind, compacted, clean, source, true);
    }

    @ParameterizedTest(name = "{0}, compacted: {1}, clean: {2}")
    @MethodSource("sweeps")
    void theSameWithAllOtherFaults(String kind, boolean compacted, boolean clean, Faults source) throws IOException {
        sweep(kind, compacted, clean, source, false);
    }

    private void sweep(String kind, boolean compacted, boolean clean, Faults source, boolean isSample)
            throws IOException {
        StoppedLog original = StoppedLog.write(temporary.resolve("original"), compacted, clean);
        assertThat(original.verify()).isEmpty();
        Map<String, Fault> faults = new LinkedHashMap<>();
        source.addTo(faults, original);
        List<String> failures = new ArrayList<>();
        List<Map.Entry<String, Fault>> all = List.copyOf(faults.entrySet());
        int sampled = (compacted ? 2 : 0) + (clean ? 1 : 0);
        for (int i = 0; i < all.size(); i++) {
            if ((i % SAMPLE == sampled) != isSample) {
                continue;
            }
            Map.Entry<String, Fault> fault = all.get(i);
            StoppedLog stopped = original.copyTo(temporary.resolve("copy"));
            fault.getValue().applyTo(stopped);
            try {
                check(stopped, fault.getKey().equals(clean ? flipOf(78, 13) : "no file at 0"));
            } catch (AssertionError | RuntimeException | IOException e) {
                failures.add(fault.getKey() + ": " + e.toString().replaceAll("\\s+", " "));
            }
            FileTree.delete(stopped.directory);
        }

        assertThat(failures).as("of %s faults of %s", faults.size(), kind).isEmpty();
    }

    /** @param needsMetadata whether only the partition's leader epoch or {@code file.delete.delay.ms} shows the fault; {@code verify} knows neither */
    private static void check(StoppedLog stopped, boolean needsMetadata) throws IOException {
        List<String> verified = records(stopped.verify());
        List<String> known;
        long end;
        try (PartitionLog log = stopped.open()) {
            DamagedLog.scrub(log);
            log.correctEpochs();
            known = records(log.damage().list());
            end = log.logEndOffset();
            assertThat(log.logStartOffset()).as("start").isZero();
            assertThat(log.endsEarly() || end >= stopped.fixture.highWatermark)
                    .as("an early end is noticed")
                    .isTrue();
            assertThat(stopped.clean && end < END)
                    .as("a closed log uses an offset twice")
                    .isFalse();
            for (long offset : stopped.batches(0, END)) {
                checkBatch(stopped, log, offset);
            }
        }
        if (!needsMetadata) {
            assertThat(verified).as("verify").isEqualTo(known);
        }
        try (PartitionLog again = stopped.fixture.open(0, end, false)) {
            DamagedLog.scrub(again);
            assertThat(records(again.damage().list())).as("after another crash").isEqualTo(known);
            assertThat(again.logEndOffset()).isEqualTo(end);
        }
    }

    private static void checkBatch(StoppedLog stopped, PartitionLog log, long offset) throws IOException {
        boolean isBad = stopped.touched.contains(offset);
        if (offset >= log.logEndOffset()) {
            assertThat(isBad || (offset >= 76 && stopped.aside.contains(offset)))
                    .as("%s may be cut", offset)
                    .isTrue();
            return;
        }
        assertThat(log.damage().covers(offset)).as("%s is damaged", offset).isEqualTo(isBad);
        if (!isBad && log.damage().list().stream().noneMatch(damage -> damage.contains(offset))) {
            LogSlice slice = Objects.requireNonNull(log.read(offset, 1, END, true));
            boolean isSame = slice.view().equals(StoppedLog.batch(offset).buffer());
            slice.release();
            assertThat(isSame).as("%s is served", offset).isTrue();
            assertThat(log.epochAt(offset)).as("epoch at %s", offset).isEqualTo(StoppedLog.epochAt(offset));
        }
    }

    private static List<String> records(List<Damage> all) {
        return DamagedLog.names(all.stream()
                .filter(damage -> damage.kind() == Damage.Kind.RECORDS)
                .toList());
    }

    private static String flipOf(long offset, int at) {
        return "byte " + at + " of batch " + offset;
    }

    private static void ofBatches(Map<String, Fault> faults, StoppedLog original) {
        for (long offset : PLACES) {
            BYTES.forEach(at -> faults.put(flipOf(offset, at), log -> log.flip(offset, at, at == 12 ? 0x80 : 1)));
            if (!original.compacted || offset >= 40) { // among gaps, a batch can move unnoticed
                faults.put(flipOf(offset, 7), log -> log.flip(offset, 7, 2));
                faults.put("last bit of the offset " + offset, log -> log.flip(offset, 7, 1));
            }
        }
    }

    private static void ofSegments(Map<String, Fault> faults, StoppedLog original) {
        for (long offset : PLACES) {
            faults.put("cut before " + offset, log -> log.cut(offset, 0));
            faults.put("cut in the header of " + offset, log -> log.cut(offset, 20));
            faults.put("cut in " + offset, log -> log.cut(offset, 100));
            faults.put("zeros in " + offset, log -> log.zeroSector(offset));
        }
        for (long base : List.of(0L, 20L, 40L, 60L)) {
            faults.put("no .log at " + base, log -> log.delete(base, base + 1, SegmentFiles.LOG));
            if (!original.compacted || base == 0 || base == 60) { // nothing tells that from a compaction
                faults.put("no file at " + base, log -> log.delete(base, base + 1, ""));
            }
            if (original.clean || base > 40) {
                faults.put("no file from " + base, log -> log.delete(base, Long.MAX_VALUE, ""));
            }
        }
    }

    private static void ofDerivedFiles(Map<String, Fault> faults, StoppedLog original) throws IOException {
        for (String name : LeftoverFiles.names(original.directory)) {
            if (SegmentFiles.baseOffset(name) >= 0 && !name.endsWith(SegmentFiles.LOG)) {
                ofFile(faults, name, List.of(0, 3, 7, 11));
            }
        }
    }

    private static void ofEpochs(Map<String, Fault> faults, StoppedLog original) throws IOException {
        String name = LeaderEpochHistory.FILE_NAME;
        ofFile(
                faults,
                name,
                IntStream.range(0, (int) Files.size(original.directory.resolve(name)))
                        .boxed()
                        .toList());
        for (String text : List.of(
                "0\n0\n",
                "0\n1\n2 0\n",
                "0\n2\n2 0\n4 30\n",
                "0\n1\n6 60\n",
                "0\n3\n2 0\n4 30\n6 90\n",
                "0\n3\n2 0\n4 30\n3 60\n")) {
            faults.put("the history " + text, log -> log.write(name, text));
        }
    }

    private static void ofStoredOffsets(Map<String, Fault> faults, StoppedLog original) {
        for (long offset : List.of(0L, 10L, 20L, 70L, 80L, 300L)) {
            faults.put("log start " + offset, log -> log.logStart = offset);
            faults.put("recovery point " + offset, log -> log.recoveryPoint = offset);
            faults.put("high watermark " + offset, log -> log.fixture.highWatermark = offset);
            faults.put("cleaner offset " + offset, log -> log.fixture.firstDirtyOffset = offset);
        }
        faults.put("the other mark of a shutdown", log -> log.clean = !original.clean);
    }

    private static void ofStoredDamage(Map<String, Fault> faults, StoppedLog original) {
        for (String range :
                List.of("20 24 26", "21 24 26", "90 24 26", "20 24 96", "20 94 26", "40 40 60", "60 78 80", "0 0 0")) {
            String text = "0\n2\nfound RECORDS " + range + " wrong\ngaps-below " + (original.compacted ? 40 : 0) + "\n";
            faults.put("found " + range, log -> log.write(KnownDamage.FILE_NAME, text));
            faults.put("found " + range + " beside real damage", log -> {
                log.write(KnownDamage.FILE_NAME, text);
                log.flip(36, 90, 1);
            });
        }
        if (original.compacted) {
            ofFile(faults, KnownDamage.FILE_NAME, List.of(0, 2, 4, 15, 16));
        }
    }

    private static void ofFile(Map<String, Fault> faults, String name, List<Integer> positions) {
        for (int at : positions) {
            for (int bit : List.of(1, 4)) {
                faults.put(
                        "bit " + bit + " of byte " + at + " of " + name,
                        log -> StoppedLog.change(log.directory.resolve(name), bytes -> {
                            bytes[at % bytes.length] ^= (byte) bit;
                            return bytes;
                        }));
            }
        }
        faults.put(
                name + " cut",
                log -> StoppedLog.change(log.directory.resolve(name), bytes -> Arrays.copyOf(bytes, bytes.length / 2)));
        faults.put(name + " empty", log -> log.write(name, ""));
        faults.put(
                name + " zeroed",
                log -> StoppedLog.change(log.directory.resolve(name), bytes -> new byte[bytes.length]));
        faults.put(name + " missing", log -> Files.delete(log.directory.resolve(name)));
    }
}
