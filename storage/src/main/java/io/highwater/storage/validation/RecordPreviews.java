package io.highwater.storage.validation;

import io.highwater.storage.segment.BatchHeader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Reads the beginnings of records, in bounded memory and time whatever a batch inflates to. One instance serves one
 * question, on one thread at a time.
 */
public final class RecordPreviews {
    /** Of a key or a value. */
    public static final int MAX_PART_BYTES = 1_024;

    /** Of all batches together, after decompression. */
    public static final int MAX_READ_BYTES = 32 << 20;

    static final int MAX_HEADERS = 16;
    static final int MAX_HEADER_BYTES = 256;

    private static final RecordDecompressor DECOMPRESSOR = new RecordDecompressor();

    private final long fromOffset;
    private final long endOffset;
    private final List<RecordPreview> found = new ArrayList<>();
    private long leftBytes = MAX_READ_BYTES;

    /** Keeps the records from {@code fromOffset} to {@code endOffset} (exclusive). */
    public RecordPreviews(long fromOffset, long endOffset) {
        this.fromOffset = fromOffset;
        this.endOffset = endOffset;
    }

    /** The oldest first. */
    public List<RecordPreview> found() {
        return found;
    }

    /**
     * Reads a batch of format 2. The markers of transactions are left out.
     *
     * @return false if {@link #MAX_READ_BYTES} were reached
     * @throws IOException or {@link org.apache.kafka.common.KafkaException} if the batch is malformed
     */
    public boolean read(MutableRecordBatch batch) throws IOException {
        if (batch.isControlBatch()) {
            return true;
        }
        ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(bytes);
        bytes.flip();
        long firstTimestamp = BatchHeader.baseTimestamp(bytes, 0);
        try (RecordInput input = DECOMPRESSOR.open(bytes, batch.compressionType())) {
            for (int left = Objects.requireNonNullElse(batch.countOrNull(), 0); left > 0; left--) {
                int bodyBytes = input.varint();
                leftBytes -= Math.max(1, bodyBytes);
                if (leftBytes < 0) {
                    return false;
                }
                readRecord(batch, firstTimestamp, input, input.consumed() + bodyBytes);
            }
        }
        return true;
    }

    private void readRecord(RecordBatch batch, long firstTimestamp, RecordInput input, long end) throws IOException {
        int unusedAttributes = input.next();
        long timestampMs = firstTimestamp + input.varlong();
        long offset = batch.baseOffset() + input.varint();
        if (offset >= fromOffset && offset < endOffset && found.size() < endOffset - fromOffset) {
            RecordPreview.Part key = part(input, end, MAX_PART_BYTES);
            RecordPreview.Part value = part(input, end, MAX_PART_BYTES);
            int headerCount = input.varint();
            List<RecordPreview.Header> headers = new ArrayList<>();
            while (headers.size() < Math.min(headerCount, MAX_HEADERS)) {
                headers.add(new RecordPreview.Header(
                        part(input, end, MAX_HEADER_BYTES), part(input, end, MAX_HEADER_BYTES)));
            }
            found.add(new RecordPreview(
                    offset,
                    batch.timestampType() == TimestampType.LOG_APPEND_TIME ? batch.maxTimestamp() : timestampMs,
                    batch.isTransactional(),
                    key,
                    value,
                    headers,
                    headerCount));
        }
        requireWithin(input, 0, end);
        input.skip((int) (end - input.consumed()));
    }

    private static RecordPreview.@Nullable Part part(RecordInput input, long end, int maxBytes) throws IOException {
        int sizeBytes = input.varint();
        if (sizeBytes < 0) {
            return null;
        }
        requireWithin(input, sizeBytes, end);
        ByteArrayOutputStream start = new ByteArrayOutputStream();
        input.copyTo(start, Math.min(sizeBytes, maxBytes));
        input.skip(sizeBytes - start.size());
        return new RecordPreview.Part(ByteBuffer.wrap(start.toByteArray()), sizeBytes);
    }

    private static void requireWithin(RecordInput input, int sizeBytes, long end) {
        if (sizeBytes > end - input.consumed()) {
            throw new InvalidRecordException("a part of a record is longer than the record");
        }
    }
}
