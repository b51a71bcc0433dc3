package io.highwater.cli.transfer;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** A fetched batch with a correct checksum. On the hot path: it decodes no more of a record than its place and time. */
public record SourceBatch(RecordBatch header, ByteBuffer bytes) {
    /** With the timestamps that a consumer sees. */
    public List<RawRecord> records(BufferSupplier buffers) throws IOException {
        CompressionType codec = header.compressionType();
        List<RawRecord> records = new ArrayList<>();
        if (!(header instanceof DefaultRecordBatch batch)) { // written before Kafka 0.11
            header.forEach(
                    old -> records.add(RawRecord.of(old.offset(), old.timestamp(), codec, old.key(), old.value())));
            return records;
        }
        ByteBuffer in = bytes.duplicate().position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        if (batch.isCompressed()) {
            try (InputStream plain = batch.recordInputStream(buffers)) {
                in = ByteBuffer.wrap(plain.readAllBytes());
            }
        }
        boolean hasAppendTime = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
        long baseTimestamp = hasAppendTime ? batch.maxTimestamp() : batch.baseTimestamp();
        long baseOffset = batch.baseOffset();
        for (int left = count(); left > 0; left--) {
            int size = ByteUtils.readVarint(in);
            int end = in.position() + size;
            in.get(); // attributes, which no version uses
            long deltaMs = ByteUtils.readVarlong(in);
            long offset = baseOffset + ByteUtils.readVarint(in);
            records.add(new RawRecord(
                    offset,
                    hasAppendTime ? baseTimestamp : baseTimestamp + deltaMs,
                    codec,
                    in.array(),
                    in.arrayOffset() + in.position(),
                    in.arrayOffset() + end));
            in.position(end);
        }
        return records;
    }

    /** A copy on the heap. */
    public static SourceBatch copyOf(RecordBatch batch) {
        ByteBuffer own = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(own);
        return new SourceBatch(
                MemoryRecords.readableRecords(own.flip()).batchIterator().next(), own);
    }

    /** Its offsets and its producer, without the memory of its response. */
    RecordBatch onlyHeader() {
        ByteBuffer own = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        DefaultRecordBatch.writeEmptyHeader(
                own,
                RecordBatch.MAGIC_VALUE_V2,
                header.producerId(),
                header.producerEpoch(),
                header.baseSequence(),
                header.baseOffset(),
                header.lastOffset(),
                header.partitionLeaderEpoch(),
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return MemoryRecords.readableRecords(own.flip()).batchIterator().next();
    }

    int count() {
        return Objects.requireNonNull(header.countOrNull());
    }
}
