package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;
import org.junit.jupiter.api.io.TempDir;

class SegmentTest {
    @TempDir
    Path directory;

    @Test
    void theZerosOfATruncationAreCutOffAfterTheLastReader() throws IOException {
        Segment segment =
                SegmentFactory.create(directory, 0, new SegmentConfig(1 << 20, 4096, 4096, 0, new OpenSegments(1)), 0);
        append(segment, 0);
        int sizeOfOne = segment.sizeBytes();
        append(segment, 1);
        SegmentLease first = Objects.requireNonNull(segment.lease());
        SegmentLease last = Objects.requireNonNull(segment.lease());
        segment.truncateAt(sizeOfOne, 1, 0, false, () -> {});

        first.close();
        long whileOneReads = Files.size(segment.path());
        last.close();

        assertThat(whileOneReads).isEqualTo(2L * sizeOfOne);
        assertThat(Files.size(segment.path())).isEqualTo(sizeOfOne);
        assertThat(segment.condition().hasZeros()).isFalse();
        segment.discard();
    }

    @Test
    void theMappingsOfASegmentShareOneArenaAlsoAfterTheFileHasGrown() throws IOException {
        Segment segment =
                SegmentFactory.create(directory, 0, new SegmentConfig(1 << 30, 4096, 4096, 0, new OpenSegments(1)), 0);
        append(segment, 0);
        MappedRegion first = segment.logFile().mapped(1);
        segment.logFile().mapAhead(first.sizeBytes());
        List<ByteBuffer> mappings = List.of(
                first.bytes(),
                segment.logFile().mapped(1).bytes(),
                segment.indexes().offsets().file().bytes(0, 0),
                segment.indexes().times().file().bytes(0, 0));
        MemorySegment.Scope scope = MemorySegment.ofBuffer(first.bytes()).scope();

        assertThat(mappings.get(1)).isNotSameAs(mappings.getFirst());
        assertThat(mappings.stream().map(each -> MemorySegment.ofBuffer(each).scope()))
                .containsOnly(scope);
        segment.discard();
        assertThat(scope.isAlive()).isFalse();
    }

    @Test
    @DisabledIf("mapsCopies")
    void aFileThatACopyHasReplacedIsUnmappedAfterItsLastReader() throws IOException {
        Segment segment =
                SegmentFactory.create(directory, 0, new SegmentConfig(1 << 20, 4096, 4096, 0, new OpenSegments(1)), 0);
        append(segment, 0);
        int sizeOfOne = segment.sizeBytes();
        append(segment, 1);
        Runnable unpin = segment.pin();
        MemorySegment old = MemorySegment.ofBuffer(segment.logFile().mapped(1).bytes());

        segment.truncateAt(sizeOfOne, 1, 0, true, () -> {});

        assertThat(old.scope().isAlive()).isTrue();
        unpin.run();
        assertThat(old.scope().isAlive()).isFalse();
        append(segment, 1);
        assertThat(segment.logFile().mapped(2 * sizeOfOne).bytes().getLong(sizeOfOne))
                .isEqualTo(1);
        segment.discard();
    }

    static boolean mapsCopies() {
        return MappedRegion.IS_COPY;
    }

    @Test
    void aLeaseWorksAfterTheFilesAreDeletedAndUntilItIsReturned() throws IOException {
        SegmentConfig shape = new SegmentConfig(1 << 20, 4096, 4096, 0, new OpenSegments(1));
        Segment written = SegmentFactory.create(directory, 0, shape, 0);
        append(written, 0);
        append(written, 1);
        written.finish(5_000);
        written.close();
        Segment segment = SegmentFactory.open(directory, 0, false, shape, 0);
        SegmentLease lease = Objects.requireNonNull(segment.lease());

        for (Path file : segment.renameToDeleted(false)) {
            Files.delete(file);
        }
        segment.close();

        assertThat(lease.modifiedMs()).isEqualTo(5_000);
        assertThat(lease.positionBefore(1)).isEqualTo(lease.sizeBytes() / 2);
        assertThat(directory).isEmptyDirectory();
        lease.close();
        assertThat(segment.lease()).isNull();
        assertThatThrownBy(() -> lease.positionBefore(1)).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void anAppendThatFailsAfterItsWriteLeavesNoBytesForTheRetryToRepeat() throws IOException {
        Segment segment =
                SegmentFactory.create(directory, 0, new SegmentConfig(1 << 20, 4096, 4096, 0, new OpenSegments(1)), 0);
        append(segment, 0);
        append(segment, 1);
        int sizeOfTwo = segment.sizeBytes();

        assertThatThrownBy(() -> append(segment, 0)).as("the index refuses it").isInstanceOf(RuntimeException.class);

        assertThat(segment.path()).hasSize(sizeOfTwo);
        append(segment, 2);
        assertThat(segment.path()).hasSize(sizeOfTwo / 2 * 3L).hasSize(segment.sizeBytes());
        segment.discard();
    }

    private static void append(Segment segment, long offset) throws IOException {
        segment.append(MemoryRecords.withRecords(
                        RecordBatch.CURRENT_MAGIC_VALUE,
                        offset,
                        Compression.NONE,
                        TimestampType.CREATE_TIME,
                        RecordBatch.NO_PRODUCER_ID,
                        RecordBatch.NO_PRODUCER_EPOCH,
                        RecordBatch.NO_SEQUENCE,
                        1,
                        false,
                        new SimpleRecord(0, new byte[10_000]))
                .buffer());
    }
}
