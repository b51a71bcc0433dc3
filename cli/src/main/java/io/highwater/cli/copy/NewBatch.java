package io.highwater.cli.copy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** @param bytes room for the header, and then the encoded records */
record NewBatch(ByteBuffer bytes, CompressionType codec, int count, long baseTimestamp, long maxTimestamp) {
    /** Writes the header. */
    MemoryRecords from(long producerId, int sequence) {
        DefaultRecordBatch.writeHeader(
                bytes.duplicate(),
                0,
                count - 1,
                bytes.limit(),
                RecordBatch.MAGIC_VALUE_V2,
                codec,
                TimestampType.CREATE_TIME,
                baseTimestamp,
                maxTimestamp,
                producerId,
                (short) 0,
                sequence,
                false,
                false,
                false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                count);
        return MemoryRecords.readableRecords(bytes.duplicate());
    }
}
