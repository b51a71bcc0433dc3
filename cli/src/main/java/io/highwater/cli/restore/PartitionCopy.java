package io.highwater.cli.restore;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** Packs the records of one partition into new batches, and writes those that it lacks. For one thread. */
final class PartitionCopy {
    private final TargetPartition target;
    private final long producerId;
    private final long presentCount;
    private final ByteBuffer buffer;
    private @Nullable MemoryRecordsBuilder batch;
    private long nextOffset;

    PartitionCopy(TargetPartition target, long producerId, int batchBytes) throws IOException, InterruptedException {
        this.target = target;
        this.producerId = producerId;
        this.presentCount = target.restoredCount(id -> id == producerId);
        this.buffer = ByteBuffer.allocate(batchBytes);
    }

    /** The offset that the next record has in the restored partition. */
    long nextOffset() {
        return nextOffset;
    }

    /** A batch has the codec of its first record. No compressed record joins a batch without compression. */
    void add(Record record, CompressionType codec) throws IOException, InterruptedException {
        if (nextOffset >= presentCount) {
            if (batch != null
                    && (!batch.hasRoomFor(record.timestamp(), record.key(), record.value(), record.headers())
                            || (batch.compression().type() == CompressionType.NONE && codec != CompressionType.NONE))) {
                flush();
            }
            if (batch == null) {
                batch = MemoryRecords.builder(
                        buffer.clear(),
                        Compression.of(codec).build(),
                        0,
                        producerId,
                        (short) 0,
                        RestoreProducer.sequenceOf(nextOffset),
                        false);
            }
            batch.append(
                    Math.max(RecordBatch.NO_TIMESTAMP, record.timestamp()),
                    record.key(),
                    record.value(),
                    record.headers());
        }
        nextOffset++;
    }

    void flush() throws IOException, InterruptedException {
        if (batch != null) {
            target.write(batch.build(), nextOffset - batch.numRecords());
            batch = null;
        }
    }
}
