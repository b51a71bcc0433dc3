package io.highwater.storage.validation;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * About how much heap the records of a batch become in Kafka's classes. A small batch can inflate to hundreds of megabytes, or
 * have millions of headers. So who needs whole records asks here first, which needs no memory for them.
 *
 * @param mostHeaderBytes what the headers of one record add at most
 */
public record RecordWeights(long totalBytes, long mostHeaderBytes) {
    /** For a record or a header, besides its bytes. */
    private static final int OBJECT_BYTES = 160;

    private static final RecordDecompressor DECOMPRESSOR = new RecordDecompressor();

    /** A limit of {@link #totalBytes} that needs only the batch's header. A record or a header has two bytes or more. */
    public static long atMost(RecordBatch batch) {
        return batch.isCompressed() ? Long.MAX_VALUE : batch.sizeInBytes() * (1L + OBJECT_BYTES / 2);
    }

    /** Of a damaged batch, up to the damage, which its reader finds. A batch in an old format counts only its size. */
    public static RecordWeights of(RecordBatch batch) {
        Integer count = batch.countOrNull();
        if (count == null || batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            return new RecordWeights(batch.sizeInBytes(), 0);
        }
        ByteBuffer bytes = ByteBuffer.allocate(batch.sizeInBytes());
        batch.writeTo(bytes);
        long total = 0;
        long ofHeaders = 0;
        try (RecordInput records = DECOMPRESSOR.open(bytes.flip(), batch.compressionType())) {
            RecordCursor cursor = new RecordCursor(records);
            for (int i = 0; i < count; i++) {
                cursor.begin(Integer.MAX_VALUE);
                total += (long) cursor.bodyBytes + OBJECT_BYTES;
                cursor.finish();
                total += (long) cursor.headers * OBJECT_BYTES;
                ofHeaders = Math.max(ofHeaders, (long) cursor.headers * OBJECT_BYTES);
            }
        } catch (IOException | KafkaException | IllegalArgumentException damaged) {
            return new RecordWeights(total, ofHeaders);
        }
        return new RecordWeights(total, ofHeaders);
    }
}
