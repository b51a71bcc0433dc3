package io.highwater.broker.fuzz;

import static io.highwater.broker.fuzz.SampleBatches.TIME_MS;
import static io.highwater.broker.fuzz.SampleLog.END_OFFSET;
import static io.highwater.broker.fuzz.SampleLog.SECOND_SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.storage.damage.DamagedReadException;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.damage.StoppedLogCheck;
import io.highwater.storage.damage.StoredOffsets;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.OverflowedSegmentException;
import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * The files of a log, as {@code verify}, a start and readers use them. No content of a file may keep the log from
 * opening. Odd variants are a start after a crash.
 */
final class LogParsers {
    private static final String SNAPSHOT = ".snapshot";
    private static final int SNAPSHOT_CRC_AT = 2;
    private static final int MAX_READS = 16;
    private static final int OPENING_BYTES = 4 << 20;

    private LogParsers() {}

    /** The only segment of a log. */
    static Parser segment(SampleLog log) {
        return Parser.of("a segment", SampleBatches.segments(), input -> {
                    Path directory = log.clear();
                    Files.write(SegmentFiles.file(directory, 0, SegmentFiles.LOG), SampleBatches.mended(input));
                    boolean isClean = input.variant() % 2 == 0;
                    new StoppedLogCheck(directory, new StoredOffsets(0, 0, 0, false, isClean, false)).run(reader());
                    PartitionLog opened = log.open(0, isClean);
                    try {
                        return readsBatches(opened) && opened.logEndOffset() > 0;
                    } finally {
                        opened.abandon();
                    }
                })
                .declaring(OverflowedSegmentException.class) // a segment that needs a split, and is damaged too
                .allocating(OPENING_BYTES, 256)
                .slow();
    }

    static Parser indexes(SampleLog log) {
        List<String> names = List.of(
                SegmentFiles.name(0, SegmentFiles.OFFSET_INDEX),
                SegmentFiles.name(0, SegmentFiles.TIME_INDEX),
                SegmentFiles.name(0, SegmentFiles.TXN_INDEX),
                SegmentFiles.name(SECOND_SEGMENT, SegmentFiles.OFFSET_INDEX),
                SegmentFiles.name(SECOND_SEGMENT, SegmentFiles.TIME_INDEX));
        return oneOf("an index of a log", names, log);
    }

    static Parser checkpoints(SampleLog log) {
        List<String> names =
                List.of(LeaderEpochHistory.FILE_NAME, KnownDamage.FILE_NAME, SegmentFiles.name(END_OFFSET, SNAPSHOT));
        return oneOf("a checkpoint of a log", names, log);
    }

    /** Replaces one file beside good batches, all of which must stay. An odd number of names gives each both starts. */
    private static Parser oneOf(String name, List<String> files, SampleLog log) {
        List<Input> seeds = IntStream.range(0, 2 * files.size())
                .mapToObj(variant -> seed(variant, files.get(variant % files.size()), log))
                .toList();
        return Parser.of(name, seeds, input -> {
                    Path directory = log.restore();
                    String file = input.among(files);
                    Files.write(directory.resolve(file), file.endsWith(SNAPSHOT) ? mended(input) : input.bytes());
                    boolean isClean = input.variant() % 2 == 0;
                    long recoveryPoint = isClean ? END_OFFSET : SECOND_SEGMENT;
                    new StoppedLogCheck(directory, new StoredOffsets(0, recoveryPoint, 0, false, isClean, false))
                            .run(reader());
                    PartitionLog opened = log.open(recoveryPoint, isClean);
                    try {
                        assertThat(opened.logEndOffset()).isGreaterThanOrEqualTo(END_OFFSET);
                        return readsBatches(opened) && findsTimestamps(opened);
                    } finally {
                        opened.abandon();
                    }
                })
                .allocating(OPENING_BYTES, 256)
                .slow();
    }

    /** A crash leaves damage that is known, but which hinders no reader. */
    private static Input seed(int variant, String file, SampleLog log) {
        return file.equals(KnownDamage.FILE_NAME) && variant % 2 == 1
                ? new Input(variant, "0\n3\nfound RECORDS 0 9 9 bad bytes\ngaps-below 3\ntxnindex 0 5\n")
                : new Input(variant, log.file(file));
    }

    /** A read may be refused, but must not begin with a batch before its offset. */
    private static boolean readsBatches(PartitionLog log) throws IOException {
        boolean readsAll = true;
        for (int i = 0; i < MAX_READS && log.logStartOffset() + i < log.logEndOffset(); i++) {
            try {
                read(log, log.logStartOffset() + i);
            } catch (DamagedReadException refused) {
                readsAll = false;
            }
        }
        return readsAll;
    }

    private static void read(PartitionLog log, long offset) throws IOException {
        LogSlice slice = log.read(offset, 200, log.logEndOffset(), true);
        if (slice != null && !slice.isEmpty()) {
            try {
                assertThat(BatchHeader.lastOffset(slice.view(), 0)).isGreaterThanOrEqualTo(offset);
                log.inOneState(view -> view.abortedTransactions(slice));
            } finally {
                slice.release();
            }
        }
    }

    private static boolean findsTimestamps(PartitionLog log) throws IOException {
        try {
            boolean findsAll = log.inOneState(view -> view.offsetOfMaxTimestamp()) != null;
            for (long offset = 0; offset < END_OFFSET; offset += 2) {
                long timeMs = TIME_MS + offset;
                findsAll &= log.inOneState(view -> view.offsetForTimestamp(timeMs)) != null;
            }
            return findsAll;
        } catch (DamagedReadException refused) {
            return false;
        }
    }

    private static byte[] mended(Input snapshot) {
        byte[] bytes = snapshot.bytes();
        int checkedFrom = SNAPSHOT_CRC_AT + Integer.BYTES;
        if (bytes.length >= checkedFrom && snapshot.variant() < 128) {
            CRC32C checksum = new CRC32C();
            checksum.update(bytes, checkedFrom, bytes.length - checkedFrom);
            ByteBuffer.wrap(bytes).putInt(SNAPSHOT_CRC_AT, (int) checksum.getValue());
        }
        return bytes;
    }

    private static SegmentReader reader() {
        return SegmentReader.throughCache(SegmentReader.Pace.FREE);
    }
}
