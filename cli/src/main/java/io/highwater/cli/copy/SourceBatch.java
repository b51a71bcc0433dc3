package io.highwater.cli.copy;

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
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/** A fetched batch with a correct checksum. On the hot path: it decodes no more of a record than its place and time. */
record SourceBatch(RecordBatch header, ByteBuffer bytes) {
    /** With the timestamps that a consumer sees. */
    List<RawRecord> records(BufferSupplier buffers) throws IOException {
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

    /** The same records under another header. Null if a leader would refuse them, or give them other timestamps. */
    @Nullable
    NewBatch unchanged() {
        return header instanceof DefaultRecordBatch batch
                        && batch.timestampType() == TimestampType.CREATE_TIME
                        && batch.deleteHorizonMs().isEmpty()
                        && batch.baseTimestamp() >= RecordBatch.NO_TIMESTAMP
                        && count() == batch.nextOffset() - batch.baseOffset()
                ? new NewBatch(bytes, batch.compressionType(), count(), batch.baseTimestamp(), batch.maxTimestamp())
                : null;
    }

    /** With bytes of its own. */
    SourceBatch detached() {
        ByteBuffer own = ByteBuffer.wrap(Utils.toArray(bytes));
        return new SourceBatch(
                MemoryRecords.readableRecords(own).batches().iterator().next(), own);
    }

    private int count() {
        return Objects.requireNonNull(header.countOrNull());
    }
}
