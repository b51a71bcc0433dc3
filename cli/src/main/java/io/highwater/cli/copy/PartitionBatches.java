package io.highwater.cli.copy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * The batches of one step for one partition. A request can have only one batch for a partition, so small ones are
 * joined. On the hot path.
 */
final class PartitionBatches {
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    /** From these sizes on, a request of its own costs less than joining a batch with others. */
    private static final int LARGE_PLAIN_BYTES = 512 << 10;

    private static final int LARGE_COMPRESSED_BYTES = 64 << 10;

    private final TargetRules rules;
    private final int fullBytes;
    private final List<NewBatch> batches = new ArrayList<>();

    private ByteBuffer open = ByteBuffer.allocate(0);
    private CompressionType codec = CompressionType.NONE;
    private int count;
    private long baseTimestamp;
    private long maxTimestamp;

    /** @param maxOpenBytes bounds the memory for records that are not compressed yet */
    PartitionBatches(TargetRules rules, int maxOpenBytes) {
        this.rules = rules;
        this.fullBytes = Math.min(maxOpenBytes, rules.fittingBytes());
    }

    /** Returns false if its records must be added one by one. */
    boolean addUnchanged(SourceBatch source) throws IOException {
        int size = source.bytes().limit();
        boolean isLarge = size >= (source.header().isCompressed() ? LARGE_COMPRESSED_BYTES : LARGE_PLAIN_BYTES);
        NewBatch batch = isLarge ? source.unchanged() : null;
        if (batch == null || size > rules.maxBatchBytes() || rules.recompresses(batch.codec())) {
            return false;
        }
        closeBatch();
        batches.add(batch);
        return true;
    }

    /** A batch gets the codec of its first compressed record. */
    void add(RawRecord record) throws IOException {
        int maxBytes = record.sizeBytes() + DefaultRecord.MAX_RECORD_OVERHEAD;
        if (open.position() + maxBytes > fullBytes) {
            closeBatch();
        }
        if (count == 0) {
            // After a full batch, more are likely to fill up.
            open = ByteBuffer.allocate(HEADER_BYTES + Math.max(maxBytes, Math.min(fullBytes, open.position())));
            open.position(HEADER_BYTES);
            codec = CompressionType.NONE;
            baseTimestamp = Math.max(RecordBatch.NO_TIMESTAMP, record.timestamp());
            maxTimestamp = baseTimestamp;
        } else if (open.remaining() < maxBytes) {
            open = ByteBuffer.allocate(Math.min(fullBytes, 2 * (open.position() + maxBytes)))
                    .put(open.flip());
        }
        long deltaMs = record.timestamp() - baseTimestamp;
        ByteUtils.writeVarint(
                1 + ByteUtils.sizeOfVarlong(deltaMs) + ByteUtils.sizeOfVarint(count) + record.sizeBytes(), open);
        open.put((byte) 0);
        ByteUtils.writeVarlong(deltaMs, open);
        ByteUtils.writeVarint(count++, open);
        open.put(record.bytes(), record.from(), record.sizeBytes());
        maxTimestamp = Math.max(maxTimestamp, record.timestamp());
        codec = codec == CompressionType.NONE ? record.codec() : codec;
    }

    List<NewBatch> finish() throws IOException {
        closeBatch();
        return batches;
    }

    private void closeBatch() throws IOException {
        if (count > 0) {
            ByteBuffer bytes = codec == CompressionType.NONE ? open : compressed();
            batches.add(new NewBatch(bytes.slice(0, bytes.position()), codec, count, baseTimestamp, maxTimestamp));
            count = 0;
        }
    }

    private ByteBuffer compressed() throws IOException {
        // At its default level, gzip would take longer than all else together. A single record must fit as it did.
        Compression compression = codec == CompressionType.GZIP && count > 1
                ? Compression.gzip().level(1).build()
                : Compression.of(codec).build();
        ByteBufferOutputStream bytes = new ByteBufferOutputStream(HEADER_BYTES + open.position() / 4);
        bytes.position(HEADER_BYTES);
        try (OutputStream out = compression.wrapForOutput(bytes, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(open.array(), HEADER_BYTES, open.position() - HEADER_BYTES);
        }
        // A step keeps its batches, and similar records can shrink to a thousandth.
        ByteBuffer filled = bytes.buffer();
        return filled.position() > filled.capacity() / 2
                ? filled
                : ByteBuffer.allocate(filled.position()).put(filled.flip());
    }
}
