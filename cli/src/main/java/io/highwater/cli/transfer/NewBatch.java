package io.highwater.cli.transfer;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * A batch that lacks only its header.
 *
 * @param bytes room for the header, and then the encoded records
 * @param span how many sequence numbers it takes. In a placed lane, that may be more than it has records
 * @param sourceEnd the offset behind its last record in its source
 */
public record NewBatch(
        ByteBuffer bytes,
        CompressionType codec,
        TimestampType timestampType,
        long baseTimestamp,
        long maxTimestamp,
        int count,
        long sequence,
        int span,
        long sourceEnd) {
    /** One without records, as compaction leaves them. All clients skip it. */
    static NewBatch empty(long offset, int span) {
        return new NewBatch(
                ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD),
                CompressionType.NONE,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                RecordBatch.NO_TIMESTAMP,
                0,
                offset,
                span,
                offset + span);
    }

    public long nextSequence() {
        return sequence + span;
    }

    /** The same records, and no others up to that offset. */
    NewBatch reaching(long offset) {
        return new NewBatch(
                bytes,
                codec,
                timestampType,
                baseTimestamp,
                maxTimestamp,
                count,
                sequence,
                (int) (offset - sequence),
                offset);
    }

    /** Writes the header, with nothing of the source's producer, transaction or leader. */
    ByteBuffer signedBy(Lane lane) {
        DefaultRecordBatch.writeHeader(
                bytes.duplicate(),
                lane.kind == Lane.Kind.PLACED ? sequence : 0,
                span - 1,
                bytes.limit(),
                RecordBatch.MAGIC_VALUE_V2,
                codec,
                timestampType,
                baseTimestamp,
                maxTimestamp,
                lane.producerId,
                (short) 0,
                Lane.wrapped(sequence),
                false,
                false,
                false,
                RecordBatch.NO_PARTITION_LEADER_EPOCH,
                count);
        return bytes.duplicate();
    }
}
