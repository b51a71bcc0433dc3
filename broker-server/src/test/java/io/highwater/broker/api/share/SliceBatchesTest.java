package io.highwater.broker.api.share;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class SliceBatchesTest {
    private static final int RECORD_BYTES = 100_000;

    @Test
    void itEndsBeforeABatchWithAWrongChecksum() {
        ByteBuffer slice = batches(3);
        assertThat(offsets(slice)).containsExactly(0L, 1L, 2L);

        slice.put(RECORD_BYTES * 3 / 2, (byte) 1);

        assertThat(offsets(slice)).containsExactly(0L);
    }

    @Test
    void itEndsBeforeALengthThatOverflows() {
        assertThat(offsets(batches(1).putInt(8, Integer.MAX_VALUE))).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cuts no mapped file")
    void aFileThatIsCutWithinABatchDoesNotKillTheProcess(@TempDir Path directory) throws IOException {
        try (FileChannel file = FileChannel.open(directory.resolve("segment"), CREATE, READ, WRITE)) {
            int sizeBytes = file.write(batches(2));
            ByteBuffer mapped = file.map(FileChannel.MapMode.READ_ONLY, 0, sizeBytes);
            file.truncate(RECORD_BYTES * 3 / 2);
            SliceBatches batches = new SliceBatches(mapped, 2, null);
            assertThat(batches.next()).isTrue();

            assertThat(hasNext(batches)).isFalse();
        }
    }

    /** The JVM throws the error at the next call into the JVM, which an array of arrays of unknown length needs. */
    private static boolean hasNext(SliceBatches batches) {
        try {
            return new byte[batches.next() ? 1 : 0][0].length == 1;
        } catch (InternalError late) {
            return false;
        }
    }

    private static List<Long> offsets(ByteBuffer slice) {
        SliceBatches batches = new SliceBatches(slice, 3, null);
        List<Long> offsets = new ArrayList<>();
        while (batches.next()) {
            offsets.add(batches.firstOffset());
        }
        return offsets;
    }

    private static ByteBuffer batches(int count) {
        ByteBuffer all = ByteBuffer.allocate((count + 1) * RECORD_BYTES);
        for (long offset = 0; offset < count; offset++) {
            all.put(MemoryRecords.withRecords(offset, Compression.NONE, new SimpleRecord(new byte[RECORD_BYTES]))
                    .buffer());
        }
        return all.flip();
    }
}
