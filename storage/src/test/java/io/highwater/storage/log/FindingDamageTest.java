package io.highwater.storage.log;

import static io.highwater.storage.log.DamagedLog.BATCH_BYTES;
import static io.highwater.storage.log.DamagedLog.END;
import static io.highwater.storage.log.LogFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.epoch.LeaderEpochHistory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks name exactly what is damaged, and nothing else. */
class FindingDamageTest {
    private final SegmentReader reader = SegmentReader.throughCache(SegmentReader.Pace.FREE);
    private DamagedLog damaged;

    @BeforeEach
    void fill(@TempDir Path directory) throws IOException {
        damaged = new DamagedLog(directory);
    }

    @AfterEach
    void close() {
        damaged.close();
    }

    @ParameterizedTest(name = "the batch at {0}")
    @ValueSource(ints = {20, 28, 38})
    void everyFlippedBitIsFoundInItsBatch(int offset) throws IOException {
        for (int at = 0; at < BATCH_BYTES; at++) {
            for (int bit = at < 17 ? 1 : 128; bit < 256; bit *= 2) { // the checksum covers the rest
                damaged.flip(offset, at, bit);
                boolean hasEpochOfNextBatch = offset == 28 && at == 15 && bit == 1;
                assertThat(damaged.verify(reader))
                        .as("byte %d, bit %d", at, bit)
                        .containsExactly(
                                hasEpochOfNextBatch ? "INDEX 28-40" : "RECORDS " + offset + "-" + (offset + 2));
                damaged.flip(offset, at, bit);
            }
        }
    }

    @Test
    void twoPlacesOfOneSegmentAreTwoRanges() throws IOException {
        damaged.flip(22, 9, 1);
        damaged.flip(26, 70, 1);

        assertThat(damaged.scrub()).containsExactly("RECORDS 22-24", "RECORDS 26-28");
    }

    @Test
    void batchesLargerThanTheBufferAreCheckedPastTheCache() throws IOException {
        damaged.fixture.with("internal.segment.bytes", 10_000_000);
        damaged.restart(() -> {});
        for (int batch = 0; batch < 4; batch++) {
            damaged.fixture.append(damaged.log, 4, "x".repeat(700_001));
        }
        DamagedLog.flip(damaged.file(60, ".log"), 1_200_000, 1);

        assertThat(damaged.verify(SegmentReader.pastCache(SegmentReader.Pace.FREE)))
                .containsExactly("RECORDS 81-82");
        assertThat(damaged.scrub()).containsExactly("RECORDS 81-82");
    }

    @ParameterizedTest(name = "byte {0}")
    @ValueSource(ints = {8, 30})
    void aBatchInsideAValueIsNotTakenForTheNextOne(int at) throws IOException {
        byte[] value = Utils.toArray(LogFixture.placed(81, 4, "inner").buffer());
        damaged.fixture.append(
                damaged.log,
                4,
                MemoryRecords.withRecords(
                        Compression.NONE, new SimpleRecord(NOW, value), new SimpleRecord(NOW, value)));
        damaged.fixture.append(damaged.log, 4, "next");
        damaged.flip(80, at, 1);

        assertThat(damaged.scrub()).containsExactly("RECORDS 80-82");
    }

    @ParameterizedTest(name = "byte {0}")
    @ValueSource(ints = {22, 57, 61, 69})
    void aBadMarkerInsideATornValueDoesNotStopTheRecovery(int at) throws IOException {
        ByteBuffer marker = MemoryRecords.withEndTransactionMarker(
                        81, NOW, 4, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0))
                .buffer()
                .put(at, (byte) 0xff);
        marker.putInt(17, (int) Crc32C.compute(marker, 21, marker.limit() - 21));
        damaged.fixture.append(
                damaged.log,
                4,
                MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(NOW, null, marker, new Header[0])));

        damaged.crash(END, () -> damaged.cut(END, (int) Files.size(damaged.file(END, ".log")) - 1));

        assertThat(damaged.log.logEndOffset()).isEqualTo(END);
    }

    @Test
    void aLengthThatOverflowsIsCorruptForAProducer() {
        MemoryRecords records = LogFixture.records(NOW, "value");
        records.buffer().putInt(8, Integer.MAX_VALUE);

        assertThat(damaged.fixture.append(damaged.log, 4, records).error()).isEqualTo(Errors.CORRUPT_MESSAGE);
    }

    @Test
    void bytesBehindTheLastBatchAreDamageWithoutOffsets() throws IOException {
        Files.writeString(damaged.file(20, ".log"), "not a batch", StandardOpenOption.APPEND);
        Files.write(damaged.file(40, ".log"), new byte[100], StandardOpenOption.APPEND);

        assertThat(damaged.scrub()).containsExactly("RECORDS 40-40");
        damaged.assertRefusesOnly(0, 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {".index", ".timeindex"})
    void aWrongOrMissingIndexIsFound(String kind) throws IOException {
        Path file = damaged.file(20, kind);
        for (int at = 0; at < Files.size(file); at++) {
            DamagedLog.flip(file, at, 0x10);
            assertThat(damaged.verify(reader)).as("byte %d", at).containsExactly("INDEX 20-40");
            DamagedLog.flip(file, at, 0x10);
        }
        Files.delete(file);

        assertThat(damaged.scrub()).containsExactly("INDEX 20-40");
    }

    @Test
    void aMissingTransactionIndexCoversRecordsOfEarlierSegments() throws IOException {
        abortAcrossSegments();
        assertThat(damaged.scrub()).isEmpty();

        damaged.delete(81, ".txnindex");

        assertThat(damaged.scrub()).containsExactly("INDEX 80-82");
    }

    @ParameterizedTest(name = "byte {0}")
    @ValueSource(ints = {1, 9, 17, 25})
    void eachFieldOfATransactionIndexIsChecked(int at) throws IOException {
        abortAcrossSegments();

        DamagedLog.flip(damaged.file(81, ".txnindex"), at, 0x20);

        assertThat(damaged.scrub()).containsExactly("INDEX 80-82");
    }

    /** The entry begins too early, or its last stable offset lies behind the marker. No reader would be misled. */
    @ParameterizedTest(name = "byte {0}")
    @ValueSource(ints = {17, 33})
    void aHarmlessChangeOfATransactionIndexIsFoundOnlyInAnOpenLog(int at) throws IOException {
        abortAcrossSegments();

        DamagedLog.flip(damaged.file(81, ".txnindex"), at, at == 17 ? 0x10 : 0x20);

        assertThat(damaged.scrub()).containsExactly("INDEX 81-82");
        assertThat(damaged.verify(SegmentReader.throughCache(SegmentReader.Pace.FREE)))
                .isEmpty();
    }

    @Test
    void anIndexThatIsCutBetweenEntriesIsFound() throws IOException {
        assertThat(damaged.read(30)).startsWith(30L);
        Files.write(damaged.file(20, ".index"), new byte[0]);

        assertThat(damaged.scrub()).containsExactly("INDEX 20-40");
    }

    @Test
    void aMissingIndexIsFoundAlthoughAReaderCameFirst() throws IOException {
        damaged.delete(20, ".index");
        assertThat(damaged.read(30)).startsWith(30L);

        assertThat(damaged.scrub()).containsExactly("INDEX 20-40");
    }

    @Test
    void aZeroedTimeIndexOfASmallSegmentIsFound() throws IOException {
        abortAcrossSegments();

        Files.write(damaged.file(81, ".timeindex"), new byte[12]);

        assertThat(damaged.scrub()).containsExactly("INDEX 81-82");
    }

    @Test
    void aStartBuildsALostTransactionIndexAgain() throws IOException {
        abortAcrossSegments();
        byte[] before = Files.readAllBytes(damaged.file(81, ".txnindex"));

        damaged.restart(() -> damaged.delete(81, ".txnindex"));

        assertThat(damaged.file(81, ".txnindex")).hasBinaryContent(before);
    }

    @Test
    void aWrongHistoryOfEpochsCondemnsNoRecords() throws IOException {
        Files.writeString(damaged.fixture.directory.resolve(LeaderEpochHistory.FILE_NAME), "0\n2\n1 0\n4 60\n");

        assertThat(damaged.verify(reader)).containsExactly("INDEX 0-20");
    }

    @Test
    void theGapsOfAFormerCompactionAreNoDamage() throws IOException {
        damaged.restart(() -> {
            byte[] all = Files.readAllBytes(damaged.file(20, ".log"));
            damaged.delete(20, ".index .timeindex");
            Files.write(damaged.file(20, ".log"), Arrays.copyOfRange(all, 2 * BATCH_BYTES, 5 * BATCH_BYTES));
        });

        assertThat(damaged.verify(reader)).isEmpty();
        assertThat(damaged.scrub()).isEmpty();
        assertThat(damaged.read(30)).startsWith(40L);
    }

    @ParameterizedTest(name = "magic {0}")
    @ValueSource(bytes = {0, 1})
    void oldFormatsAreCheckedToo(byte magic) throws IOException {
        for (long offset = END; offset < END + 8; offset += 2) {
            Compression compression = offset % 4 == 0 ? Compression.gzip().build() : Compression.NONE;
            copy(MemoryRecords.withRecords(
                    magic, offset, compression, TimestampType.CREATE_TIME, LogFixture.simple(NOW, "a", "b")));
        }
        assertThat(damaged.scrub()).isEmpty();

        damaged.flip(80, 9, 1);

        assertThat(damaged.scrub()).containsExactly("RECORDS 80-82");
    }

    @ParameterizedTest(name = "truncation: {0}")
    @ValueSource(booleans = {true, false})
    void whatHappensDuringACheckIsNoFinding(boolean truncates) throws IOException {
        damaged.log.checks().check(20, SegmentReader.throughCache(bytes -> {
            if (truncates) {
                damaged.log.truncateTo(24, NOW);
                damaged.fixture.append(damaged.log, 5, "other");
            } else {
                damaged.cut(20, 0);
                damaged.log.raiseLogStartOffset(50);
                damaged.log.retain(NOW, END);
            }
        }));

        assertThat(damaged.scrub()).isEmpty();
    }

    @Test
    void aFollowerCopiesAGapOnlyIfTheLeaderInsists() {
        FetchedRecords withGap = FetchedRecords.of(LogFixture.placed(90, 4, "a"), 4);

        assertThat(damaged.log.checkOffsetGaps(FetchedRecords.of(LogFixture.placed(END, 4, "a"), 4), 200, 0))
                .isNull();
        assertThat(damaged.log.checkOffsetGaps(withGap, 200, 0)).isNotNull();
        assertThat(damaged.log.checkOffsetGaps(withGap, 200, FetchedGaps.DOUBT_MS - 1))
                .isNotNull();
        assertThat(damaged.log.checkOffsetGaps(withGap, 200, FetchedGaps.DOUBT_MS))
                .isNull();
        assertThat(damaged.log.damage().gapsBelow()).isEqualTo(200);
    }

    private void abortAcrossSegments() throws IOException {
        copy(MemoryRecords.withTransactionalRecords(
                END, Compression.NONE, 7, (short) 0, 0, 4, LogFixture.simple(NOW, "a")));
        Rolls.roll(damaged.log, NOW);
        copy(MemoryRecords.withEndTransactionMarker(
                81, NOW, 4, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0)));
        Rolls.roll(damaged.log, NOW);
        damaged.fixture.runTasks();
    }

    private void copy(MemoryRecords records) {
        assertThat(damaged.log
                        .appendAsFollower(FetchedRecords.of(records, 4), NOW)
                        .isRefused())
                .isFalse();
    }

    @Test
    void aReadDoesNotTouchTheMappingOfAFileThatWasCut() throws IOException {
        assertThat(damaged.read(20)).hasSize(20);
        damaged.cut(20, 2 * DamagedLog.BATCH_BYTES);

        assertThat(damaged.read(20)).containsExactly(20L, 21L, 22L, 23L);
        assertThat(damaged.failedReads).containsExactly(20L);
    }
}
