package io.highwater.controlplane.quorum;

import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.KafkaRaftClient;
import org.jspecify.annotations.Nullable;

/** Reads the batches of a segment or snapshot of the metadata log, as long as their lengths and checksums are right. */
final class StoredBatches implements Closeable {
    private static final int BUFFER_BYTES = 64 << 10;

    private final DataInputStream in;
    private final long sizeBytes;
    private byte[] bytes = new byte[BUFFER_BYTES];
    private long position;
    private long nextPosition;

    StoredBatches(Path file) throws IOException {
        this.sizeBytes = Files.size(file);
        this.in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    }

    /** The next batch, valid until the next call; null at the end and at bad bytes. */
    @Nullable
    RecordBatch next() throws IOException {
        position = nextPosition;
        if (sizeBytes - position < DefaultRecordBatch.RECORD_BATCH_OVERHEAD) {
            return null;
        }
        in.readFully(bytes, 0, Records.LOG_OVERHEAD);
        long size = Records.LOG_OVERHEAD + (long) ByteBuffer.wrap(bytes).getInt(Records.SIZE_OFFSET);
        if (size < DefaultRecordBatch.RECORD_BATCH_OVERHEAD
                || size > Math.min(sizeBytes - position, KafkaRaftClient.MAX_BATCH_SIZE_BYTES)) {
            nextPosition = sizeBytes;
            return null;
        }
        if (size > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) size);
        }
        in.readFully(bytes, Records.LOG_OVERHEAD, (int) size - Records.LOG_OVERHEAD);
        nextPosition += size;
        if (bytes[Records.MAGIC_OFFSET] != RecordBatch.MAGIC_VALUE_V2) {
            return null;
        }
        RecordBatch batch = MemoryRecords.readableRecords(ByteBuffer.wrap(bytes, 0, (int) size))
                .firstBatch();
        return batch.isValid() ? batch : null;
    }

    /** Where the last result of {@link #next} begins. */
    long position() {
        return position;
    }

    /** Whether {@link #next} has returned null because the file ends. */
    boolean isAtEnd() {
        return position == sizeBytes;
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
