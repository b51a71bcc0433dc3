package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.InMemory;
import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Transaction indexes, snapshots and the producers' state follow the batches, whatever was damaged. */
class DerivedTransactionsTest {
    /** Transactions end in the same segment, the next one, a later one, and behind the script. */
    private static final String SCRIPT = "a b a+ c d b- | a e a- b f f+ | c- a b+ g d | b a- e+ h";

    private static final int LAST_BASE = 17;

    /** Each producer goes on. Those whose markers were damaged still count as open. */
    private static final List<String> LATER = List.of("a", "b-", "f", "d- |", "g- f-", "c a-", "c+ h+", "e e-");

    @TempDir(factory = InMemory.class)
    Path directory;

    private int logs;

    /** How the log has come by its state after batches were damaged. */
    enum History {
        RUNNING,
        STOPPED_WITHOUT_SNAPSHOTS,
        KILLED_WITHOUT_SNAPSHOTS,
        /** Then the start writes the later transaction indexes without the damaged batch. */
        STOPPED_WITHOUT_SNAPSHOTS_AND_LATER_INDEXES
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void aRepairOfAnyBatchCorrectsAllThatWasDerivedWhileWritesGoOn(History history) throws IOException {
        for (int offset = 0; offset < LAST_BASE; offset++) {
            for (int before : List.of(0, 4)) {
                try (TransactionalLog log = damaged(history, offset)) {
                    Deque<String> later = new ArrayDeque<>(LATER);
                    write(log, later, before);
                    log.beforeOwner = () -> write(log, later, 1);

                    log.repairAll();

                    assertHealed(log, later);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"RUNNING", "KILLED_WITHOUT_SNAPSHOTS"})
    @Tag("long")
    void twoSegmentsAreRepairedInEitherOrder(History history) throws IOException {
        for (int first = 0; first < 6; first++) {
            for (int second = 6 + first % 2; second < LAST_BASE; second += 2) {
                try (TransactionalLog log = damaged(history, first, second)) {
                    Deque<String> later = new ArrayDeque<>(LATER);
                    write(log, later, 5);
                    log.beforeOwner = log::assertMisleadsNobody;

                    log.repair(log.log.segmentBaseOffset(second % 4 < 2 ? first : second));
                    log.assertMisleadsNobody();
                    log.repairAll();

                    assertHealed(log, later);
                }
            }
        }
    }

    @ParameterizedTest(name = "before step {0}")
    @ValueSource(ints = {2, 3, 5})
    @Tag("long")
    @Tag("portable")
    void aRepairGoesOnAfterACrash(int step) throws IOException {
        for (int offset = 0; offset < LAST_BASE; offset++) {
            try (TransactionalLog log = damaged(History.KILLED_WITHOUT_SNAPSHOTS, offset)) {
                Deque<String> later = new ArrayDeque<>(LATER);
                write(log, later, 5);
                AtomicInteger steps = new AtomicInteger();
                log.beforeOwner = () -> {
                    if (steps.incrementAndGet() == step) {
                        throw new IOException("killed");
                    }
                };
                try {
                    log.repairAll();
                } catch (UncheckedIOException killed) {
                    assertThat(killed).hasMessageContaining("killed");
                }
                log.beforeOwner = log::assertMisleadsNobody;

                log.crash(log.log.segmentBaseOffset(Long.MAX_VALUE), () -> {});
                log.assertMisleadsNobody();
                log.repairAll();

                assertHealed(log, later);
            }
        }
    }

    @Test
    void withoutSnapshotsAStartReadsTheProducersFromTheBatches() throws IOException {
        try (TransactionalLog log = create()) {
            log.restart(log::deleteSnapshots);

            log.assertWhole();
            assertHealed(log, new ArrayDeque<>(LATER));
        }
    }

    @Test
    void emptySnapshotsCondemnNoIndexAndWhatWasWrittenWithThemIsRepaired() throws IOException {
        try (TransactionalLog log = create()) {
            log.restart(() -> emptySnapshots(log));
            assertThat(DamagedLog.scrub(log.log)).isEmpty();

            log.write("b-");
            assertThat(DamagedLog.scrub(log.log)).containsExactly("INDEX 4-22");
            log.repairAll();

            assertThat(log.log.lastStableOffset(22)).isEqualTo(4);
            log.write("d- g+ h+");
            log.assertMisleadsNobody();
            assertThat(DamagedLog.scrub(log.log)).isEmpty();
        }
    }

    /** Also with snapshots that would make the rebuilt index wrong. */
    @ParameterizedTest(name = "{0}, empty snapshots: {1}")
    @CsvSource({"running,false", "stopped,false", "killed,false", "stopped,true"})
    void aChangedTransactionIndexMisleadsNoReaderBeforeAScrub(String state, boolean emptiesSnapshots)
            throws IOException {
        for (int change = 0; change < 14; change++) {
            try (TransactionalLog log =
                    new TransactionalLog(directory.resolve("log-" + change), "a b c c+ c | a- c- a a+ b+ | d d+")) {
                Path file = log.file(5, SegmentFiles.TXN_INDEX);
                byte[] changed = change(Files.readAllBytes(file), change);
                BackgroundTasks.Task damage = () -> {
                    Files.write(file, changed);
                    if (emptiesSnapshots) {
                        emptySnapshots(log);
                    }
                };

                switch (state) {
                    case "running" -> damage.run();
                    case "stopped" -> log.restart(damage);
                    default -> log.crash(10, damage);
                }

                log.assertMisleadsNobody();
                DamagedLog.scrub(log.log);
                log.repairAll();
                log.assertMisleadsNobody();
                assertThat(DamagedLog.scrub(log.log)).isEmpty();
            }
        }
    }

    @Test
    void aSegmentThatIsLostWithItsIndexShowsNoAbortedRecords() throws IOException {
        try (TransactionalLog log = create()) {
            List<Path> files = Stream.of(".log", ".index", ".timeindex", ".txnindex")
                    .map(kind -> log.file(12, kind))
                    .toList();
            log.restart(() ->
                    files.forEach(file -> assertThat(file.toFile().delete()).isTrue()));

            log.assertMisleadsNobody();
            log.repairAll();

            assertHealed(log, new ArrayDeque<>(LATER));
        }
    }

    /** Kafka as a follower gets "a- a b" in one fetch, and stores the first offset of b with the first abort. */
    @Test
    void aLastStableOffsetBehindItsMarkerIsNoDamageAndHidesNoLaterEntry() throws IOException {
        try (TransactionalLog log = new TransactionalLog(directory, "a a- a a a a b a- b+ | c c+")) {
            Path file = log.file(0, SegmentFiles.TXN_INDEX);
            byte[] ofKafka =
                    ByteBuffer.wrap(Files.readAllBytes(file)).putLong(26, 6).array();

            log.restart(() -> Files.write(file, ofKafka));

            log.assertWhole();
            assertThat(LogFixture.abortedTransactions(log.log, 0, 5))
                    .extracting(AbortedTxn::firstOffset)
                    .containsExactly(0L, 2L);
            assertThat(file).hasBinaryContent(ofKafka);
        }
    }

    @Test
    void aWrongIndexRefusesOnlyTheAbortedTransactionsOfItsRangeAndSearchesByTime() throws IOException {
        try (TransactionalLog log = new TransactionalLog(directory, "a a+ b | b- c c+ | d d-")) {
            Files.write(log.file(3, SegmentFiles.TXN_INDEX), new byte[0]);
            assertThat(DamagedLog.scrub(log.log)).containsExactly("INDEX 2-6");

            assertThat(LogFixture.readAll(log.log, 0)).hasSize(8);
            assertThat(log.log.firstRefusedOffset(0, false)).isEqualTo(Long.MAX_VALUE);
            assertThat(log.log.firstRefusedOffset(0, true)).isEqualTo(2);
            assertThat(log.log.firstRefusedOffset(6, true)).isEqualTo(Long.MAX_VALUE);
            log.assertMisleadsNobody();
            assertThat(LogFixture.offsetForTimestamp(log.log, LogFixture.NOW + 1))
                    .extracting(TimestampedOffset::offset)
                    .isEqualTo(1L);
            assertThatThrownBy(() -> LogFixture.offsetForTimestamp(log.log, LogFixture.NOW + 4))
                    .isInstanceOf(DamagedReadException.class);
        }
    }

    /** Of an index with two entries: a bit in each field, a cut, an older version, zeros, nothing. */
    private static byte[] change(byte[] index, int which) {
        int[] fields = {1, 9, 17, 25, 33, 35, 43, 51, 59, 67};
        if (which < fields.length) {
            index[fields[which]] ^= 4;
            return index;
        }
        return List.of(Arrays.copyOf(index, 50), Arrays.copyOf(index, 34), new byte[68], new byte[0])
                .get(which - fields.length);
    }

    private static void emptySnapshots(TransactionalLog log) throws IOException {
        for (Path snapshot : log.snapshots()) {
            Files.write(
                    snapshot,
                    ByteBuffer.allocate(10)
                            .putShort((short) 1)
                            .putInt((int) Crc32C.compute(new byte[4], 0, 4))
                            .array());
        }
    }

    private TransactionalLog create() throws IOException {
        return new TransactionalLog(directory.resolve("log-" + logs++), SCRIPT);
    }

    private TransactionalLog damaged(History history, int... offsets) throws IOException {
        TransactionalLog log = create();
        for (int offset : offsets) {
            log.flip(offset);
        }
        List<Path> laterIndexes = IntStream.of(6, 12, LAST_BASE)
                .filter(base -> base > offsets[offsets.length - 1])
                .mapToObj(base -> log.file(base, SegmentFiles.OFFSET_INDEX))
                .toList();
        switch (history) {
            case RUNNING -> {}
            case STOPPED_WITHOUT_SNAPSHOTS -> log.restart(log::deleteSnapshots);
            case KILLED_WITHOUT_SNAPSHOTS -> log.crash(LAST_BASE, log::deleteSnapshots);
            case STOPPED_WITHOUT_SNAPSHOTS_AND_LATER_INDEXES ->
                log.restart(() -> {
                    log.deleteSnapshots();
                    laterIndexes.forEach(
                            file -> assertThat(file.toFile().delete()).isTrue());
                });
        }
        assertThat(DamagedLog.scrub(log.log)).contains("RECORDS " + offsets[0] + "-" + (offsets[0] + 1));
        log.assertMisleadsNobody();
        return log;
    }

    private static void write(TransactionalLog log, Deque<String> later, int steps) throws IOException {
        for (int i = 0; i < steps && !later.isEmpty(); i++) {
            log.write(later.remove());
        }
        log.assertMisleadsNobody();
    }

    /** Now, after more writes, and from each snapshot that is left. */
    private static void assertHealed(TransactionalLog log, Deque<String> later) throws IOException {
        log.assertWhole();
        write(log, later, later.size());
        log.assertWhole();
        for (long recoveryPoint : List.of(LAST_BASE, 6)) {
            log.crash(recoveryPoint, () -> {});
            log.assertWhole();
        }
    }
}
