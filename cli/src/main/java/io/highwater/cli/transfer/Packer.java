package io.highwater.cli.transfer;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * Makes and numbers the batches of one lane, and leaves out the records that its log has already. A placed lane gets its
 * source's batches as they are, and each gap becomes part of a batch. For any other lane, a request can have only one batch
 * for a partition, so small ones are joined. On the hot path. For one thread at a time.
 */
public final class Packer {
    private static final int HEADER_BYTES = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;

    /** From these sizes on, a request of its own costs less than joining a batch with others. */
    private static final int LARGE_PLAIN_BYTES = 512 << 10;

    private static final int LARGE_COMPRESSED_BYTES = 64 << 10;

    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private final TargetRules rules;
    private final int fullBytes;
    private final boolean isPlaced;

    /** The log has the sequence numbers below this one. */
    private final long present;

    private final List<NewBatch> batches = new ArrayList<>();
    private long closedBytes;

    /** Of the next record. */
    private long sequence;

    private ByteBuffer open = NOTHING;
    private CompressionType codec = CompressionType.NONE;
    private int count;
    private long baseSequence;
    private long baseTimestamp;
    private long maxTimestamp;
    private long sourceEnd;

    /**
     * @param lane an open one
     * @param sequence of the first record that it will get; a placed lane goes on at its log end
     * @param maxOpenBytes bounds the memory for records that are not compressed yet
     */
    public Packer(Lane lane, long sequence, TargetRules rules, int maxOpenBytes) {
        this.rules = rules;
        this.fullBytes = Math.min(maxOpenBytes, rules.fittingBytes());
        this.isPlaced = lane.kind == Lane.Kind.PLACED;
        this.present = lane.stored;
        this.sequence = isPlaced ? present : sequence;
    }

    /** Of the next record, or in a placed lane the lowest that it can have. */
    public long sequence() {
        return sequence;
    }

    /** Whether the next record is left out, because the log has as many as it was given, and more. */
    public boolean isCounting() {
        return sequence < present;
    }

    /** Of the batches that are full. */
    public long closedBytes() {
        return closedBytes;
    }

    /** Returns false if its records must be added one by one. It changes the header of a batch that it takes. */
    public boolean addWhole(SourceBatch source) throws IOException {
        int size = source.bytes().limit();
        if (!(source.header() instanceof DefaultRecordBatch batch)
                || size > rules.maxBatchBytes()
                || batch.baseTimestamp() < RecordBatch.NO_TIMESTAMP) {
            return false;
        }
        int records = source.count();
        int span = (int) (batch.nextOffset() - batch.baseOffset());
        if (isPlaced
                ? batch.baseOffset() < sequence
                : (isCounting() || records < span || !isWorthARequest(batch, size))) {
            return false;
        }
        if (records > 0) {
            skipTo(batch.baseOffset());
            closeBatch();
            close(new NewBatch(
                    source.bytes(),
                    batch.compressionType(),
                    batch.timestampType(),
                    batch.baseTimestamp(),
                    batch.maxTimestamp(),
                    records,
                    sequence,
                    span,
                    batch.nextOffset()));
        }
        return true;
    }

    private boolean isWorthARequest(DefaultRecordBatch batch, int size) {
        return size >= (batch.isCompressed() ? LARGE_COMPRESSED_BYTES : LARGE_PLAIN_BYTES)
                && batch.timestampType() == TimestampType.CREATE_TIME
                && batch.deleteHorizonMs().isEmpty()
                && !rules.recompresses(batch.compressionType());
    }

    /** A batch gets the codec of its first compressed record. */
    public void add(RawRecord record) throws IOException {
        if (isPlaced ? record.offset() < sequence : isCounting()) {
            sequence += isPlaced ? 0 : 1;
            return;
        }
        int maxBytes = record.sizeBytes() + DefaultRecord.MAX_RECORD_OVERHEAD;
        if (open.position() + maxBytes > fullBytes
                || (isPlaced && record.offset() - baseSequence >= Integer.MAX_VALUE)) {
            closeBatch();
        }
        if (count == 0) {
            skipTo(record.offset());
            // After a full batch, more are likely to fill up.
            open = ByteBuffer.allocate(HEADER_BYTES + Math.max(maxBytes, Math.min(fullBytes, open.position())));
            open.position(HEADER_BYTES);
            codec = CompressionType.NONE;
            baseSequence = sequence;
            baseTimestamp = Math.max(RecordBatch.NO_TIMESTAMP, record.timestamp());
            maxTimestamp = baseTimestamp;
        } else if (open.remaining() < maxBytes) {
            open = ByteBuffer.allocate(Math.min(fullBytes, 2 * (open.position() + maxBytes)))
                    .put(open.flip());
        }
        sequence = (isPlaced ? record.offset() : sequence) + 1;
        int offsetDelta = (int) (sequence - 1 - baseSequence);
        long deltaMs = record.timestamp() - baseTimestamp;
        ByteUtils.writeVarint(
                1 + ByteUtils.sizeOfVarlong(deltaMs) + ByteUtils.sizeOfVarint(offsetDelta) + record.sizeBytes(), open);
        open.put((byte) 0);
        ByteUtils.writeVarlong(deltaMs, open);
        ByteUtils.writeVarint(offsetDelta, open);
        open.put(record.bytes(), record.from(), record.sizeBytes());
        count++;
        sourceEnd = record.offset() + 1;
        maxTimestamp = Math.max(maxTimestamp, record.timestamp());
        codec = codec == CompressionType.NONE ? record.codec() : codec;
    }

    /** The source has no more records below this offset. A placed lane then reaches it, so that its log has no hole. */
    public void skipTo(long offset) throws IOException {
        if (!isPlaced || offset <= sequence) {
            return;
        }
        closeBatch();
        if (!batches.isEmpty() && offset - batches.getLast().sequence() <= Integer.MAX_VALUE) {
            batches.add(batches.removeLast().reaching(offset));
            sequence = offset;
        }
        while (sequence < offset) {
            close(NewBatch.empty(sequence, (int) Math.min(Integer.MAX_VALUE, offset - sequence)));
        }
    }

    /** The batches since the last call. */
    public List<NewBatch> take() throws IOException {
        closeBatch();
        open = NOTHING;
        return takeClosed();
    }

    /** The same without the batch that is being filled. */
    public List<NewBatch> takeClosed() {
        List<NewBatch> taken = List.copyOf(batches);
        batches.clear();
        closedBytes = 0;
        return taken;
    }

    private void closeBatch() throws IOException {
        if (count > 0) {
            ByteBuffer bytes = codec == CompressionType.NONE ? open : compressed();
            close(new NewBatch(
                    bytes.slice(0, bytes.position()),
                    codec,
                    TimestampType.CREATE_TIME,
                    baseTimestamp,
                    maxTimestamp,
                    count,
                    baseSequence,
                    (int) (sequence - baseSequence),
                    sourceEnd));
            count = 0;
        }
    }

    private void close(NewBatch batch) {
        batches.add(batch);
        closedBytes += batch.bytes().limit();
        sequence = batch.nextSequence();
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
