package io.highwater.storage.validation;

import java.io.DataOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a checked batch with another codec or with consecutive offsets. Records are copied through a small buffer,
 * never held whole in memory, and the output is one buffer that never grows.
 */
final class BatchRewriter {
    private static final int LENGTH_AT = 8;
    private static final int LENGTH_EXCLUDES = 12;
    private static final int ATTRIBUTES_AT = 21;
    private static final int MAX_TIMESTAMP_AT = 35;

    /** Transactional and control. Codec and timestamp type are set again; only the cleaner sets a delete horizon. */
    private static final int KEPT_ATTRIBUTES = 0x30;

    private static final int LOG_APPEND_TIME_BIT = 0x08;

    /** A new offset can make a record and its length longer by so much. */
    private static final int MAX_RECORD_GROWTH_BYTES = 5;

    /** Snappy adds at most a sixth to what it cannot compress, and the other codecs far less. */
    private static final int CODEC_GROWTH_PART = 5;

    private static final int CODEC_FRAME_BYTES = 1 << 10;

    private final ByteBuffer sourceBytes;
    private final MutableRecordBatch source;
    private final Compression target;
    private final int maxBytes;
    private final FixedOutput output;

    BatchRewriter(ByteBuffer sourceBytes, MutableRecordBatch source, Compression target, int maxBytes) {
        this.sourceBytes = sourceBytes;
        this.source = source;
        this.target = target;
        this.maxBytes = maxBytes;
        this.output = new FixedOutput(maxBytes);
    }

    /** The size of a buffer that holds the new batch, unless that is larger than {@code maxBytes}. */
    static int capacity(RecordChecks checked, MutableRecordBatch source, Compression target, long maxBytes) {
        long bytes = checked.inflatedBytes;
        if (!checked.inSequence) {
            bytes += (long) MAX_RECORD_GROWTH_BYTES * source.countOrNull();
        }
        if (target.type() != CompressionType.NONE) {
            bytes += bytes / CODEC_GROWTH_PART + CODEC_FRAME_BYTES;
        }
        return (int) Math.max(DefaultRecordBatch.RECORD_BATCH_OVERHEAD, Math.min(bytes, maxBytes));
    }

    /** Counts what does not fit, instead of growing. */
    private static final class FixedOutput extends ByteBufferOutputStream {
        long droppedBytes;

        FixedOutput(int capacity) {
            super(capacity);
        }

        @Override
        public void write(int value) {
            if (admit(1)) {
                super.write(value);
            }
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            if (admit(length)) {
                super.write(bytes, offset, length);
            }
        }

        private boolean admit(int length) {
            if (droppedBytes > 0 || length > remaining()) {
                droppedBytes += length;
            }
            return droppedBytes == 0;
        }
    }

    /** The whole new batch, or null if it would be larger than allowed. */
    @Nullable
    ByteBuffer from(RecordInput records, TimestampType timestampType, long maxTimestamp) throws IOException {
        int count = source.countOrNull();
        output.position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        try (DataOutputStream body = new DataOutputStream(target.wrapForOutput(output, RecordBatch.MAGIC_VALUE_V2))) {
            OutputStream limited = new FilterOutputStream(body) {
                @Override
                public void write(byte[] bytes, int offset, int length) throws IOException {
                    // One record can inflate to more than the heap.
                    if (sizeBytes() <= maxBytes) {
                        out.write(bytes, offset, length);
                    }
                }
            };
            RecordCursor cursor = new RecordCursor(records);
            for (int index = 0; index < count; index++) {
                cursor.begin(Integer.MAX_VALUE);
                int growth = ByteUtils.sizeOfVarint(index) - ByteUtils.sizeOfVarint(cursor.offsetDelta);
                ByteUtils.writeVarint(cursor.bodyBytes + growth, body);
                body.write(cursor.attributes);
                ByteUtils.writeVarlong(cursor.timestampDelta, body);
                ByteUtils.writeVarint(index, body);
                cursor.copyRest(limited);
                if (sizeBytes() > maxBytes) {
                    return null;
                }
            }
        }
        return sizeBytes() > maxBytes ? null : withHeader(count, timestampType, maxTimestamp);
    }

    /** Bytes written so far; a compressor may still hold more. */
    long sizeBytes() {
        return output.position() + output.droppedBytes;
    }

    /**
     * Adds the source's header with the fields that have changed. The producer's fields and the base timestamp stay.
     */
    private ByteBuffer withHeader(int count, TimestampType timestampType, long maxTimestamp) {
        ByteBuffer batch = output.buffer();
        batch.flip();
        batch.put(0, sourceBytes, 0, DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        int attributes = (sourceBytes.getShort(ATTRIBUTES_AT) & KEPT_ATTRIBUTES) | target.type().id;
        if (timestampType == TimestampType.LOG_APPEND_TIME) {
            attributes |= LOG_APPEND_TIME_BIT;
        }
        batch.putInt(LENGTH_AT, batch.limit() - LENGTH_EXCLUDES);
        batch.putShort(ATTRIBUTES_AT, (short) attributes);
        batch.putInt(DefaultRecordBatch.LAST_OFFSET_DELTA_OFFSET, count - 1);
        batch.putLong(MAX_TIMESTAMP_AT, maxTimestamp);
        batch.putInt(DefaultRecordBatch.CRC_OFFSET, (int)
                Crc32C.compute(batch, ATTRIBUTES_AT, batch.limit() - ATTRIBUTES_AT));
        return batch.slice();
    }
}
