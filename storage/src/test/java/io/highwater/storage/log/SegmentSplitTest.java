package io.highwater.storage.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Very old releases of Kafka could write segments whose offsets are too far from their base offset. */
class SegmentSplitTest {
    private static final long FAR = 3_000_000_000L;
    private static final long FARTHER = 6_000_000_000L;
    private static final String LOG = "00000000000000000000.log";

    @TempDir
    Path directory;

    private LogFixture fixture = new LogFixture(Path.of("unset"));

    @BeforeEach
    void writeSegmentWithOffsetsTooFarApart() throws IOException {
        fixture = new LogFixture(directory);
        write(
                LogFixture.placed(0, 1, "a", "b"),
                LogFixture.placed(2, 1, "c"),
                LogFixture.placed(FAR, 2, "d"),
                LogFixture.placed(FAR + 1, 2, "e"),
                LogFixture.placed(FARTHER, 2, "f"));
    }

    @Test
    void theSegmentIsSplitByARecovery() throws IOException {
        PartitionLog log = fixture.openAfterCrash(0);

        assertAllRecordsAreThere(log);
        assertThat(directory.resolve("00000000003000000000.log")).exists();
        log.close();
        PartitionLog reopened = fixture.openClean();
        assertAllRecordsAreThere(reopened);
        reopened.close();
    }

    @Test
    void theSegmentIsSplitAfterACleanShutdownIfItsIndexIsMissing() throws IOException {
        PartitionLog log = fixture.openClean();

        assertAllRecordsAreThere(log);
        log.close();
    }

    @Test
    void anInterruptedSplitIsRepeatedOrCompleted() throws IOException {
        Path whole = directory.resolve("whole");
        Files.copy(directory.resolve(LOG), whole);
        fixture.openAfterCrash(0).close();
        Path[] parts = {
            directory.resolve(LOG),
            directory.resolve("00000000003000000000.log"),
            directory.resolve("00000000006000000000.log")
        };
        for (int swapped = 0; swapped <= parts.length; swapped++) {
            for (int i = 0; i < parts.length; i++) {
                String suffix = parts.length - i <= swapped ? ".swap" : ".cleaned";
                Files.move(parts[i], parts[i].resolveSibling(parts[i].getFileName() + suffix));
            }
            Files.copy(whole, directory.resolve(LOG), StandardCopyOption.REPLACE_EXISTING);

            PartitionLog log = fixture.openAfterCrash(0);

            assertAllRecordsAreThere(log);
            log.close();
        }
    }

    @Test
    void aSingleBatchWithAFarOffsetIsDamage() throws IOException {
        write(LogFixture.placed(0, 1, "a"), LogFixture.placed(FAR, 1, "b"), LogFixture.placed(2, 1, "c"));
        long size = Files.size(directory.resolve(LOG));

        try (PartitionLog log = fixture.openAfterCrash(0)) {
            assertThat(DamagedLog.names(log.damage().list())).containsExactly("RECORDS 1-2");
            assertThat(log.logEndOffset()).isEqualTo(3);
        }

        assertThat(Files.size(directory.resolve(LOG))).isEqualTo(size);
    }

    @Test
    void aFarOffsetThatNoLaterBatchConfirmsIsDamageAlsoBehindOtherDamage() throws IOException {
        long[][] wrongOffsets = {{FAR, Long.MIN_VALUE + 2}, {0, FAR}, {FAR, -1}};
        for (long[] offsets : wrongOffsets) {
            write(LogFixture.placed(0, 1, "a"), LogFixture.placed(1, 1, "b"), LogFixture.placed(2, 1, "c"));
            ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(directory.resolve(LOG)));
            int batchBytes = bytes.limit() / 3;
            bytes.putLong(batchBytes, offsets[0]).putLong(2 * batchBytes, offsets[1]);
            Files.write(directory.resolve(LOG), bytes.array());

            PartitionLog log = fixture.openAfterCrash(0);
            log.abandon();

            assertThat(log.logEndOffset()).as(Arrays.toString(offsets)).isOne();
        }
    }

    private void assertAllRecordsAreThere(PartitionLog log) {
        assertThat(LogFixture.readAll(log, 0))
                .containsExactly("0=a", "1=b", "2=c", FAR + "=d", FAR + 1 + "=e", FARTHER + "=f");
        assertThat(log.segmentCount()).isEqualTo(3);
        assertThat(log.endOffsetForEpoch(1).endOffset()).isEqualTo(FAR);
        assertThat(log.logEndOffset()).isEqualTo(FARTHER + 1);
    }

    private void write(MemoryRecords... batches) throws IOException {
        try (FileChannel channel = FileChannel.open(
                directory.resolve(LOG),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                StandardOpenOption.TRUNCATE_EXISTING)) {
            for (MemoryRecords batch : batches) {
                channel.write(batch.buffer().duplicate());
            }
        }
    }
}
