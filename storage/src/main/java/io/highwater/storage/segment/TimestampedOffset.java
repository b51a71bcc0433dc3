package io.highwater.storage.segment;

import io.highwater.storage.codec.Codecs;
import io.highwater.storage.codec.SpareBuffers;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * An offset with the timestamp of its record.
 *
 * @param timestampMs of the record, or -1 if the offset was not looked up by timestamp
 * @param offset of the record
 * @param leaderEpoch leader epoch of the record, or -1 if unknown
 */
public record TimestampedOffset(long timestampMs, long offset, int leaderEpoch) {
    /** A batch whose first timestamp is closer to its largest is not decoded for the age of one record. */
    private static final long SAME_AGE_MS = 1_000;

    /**
     * The timestamp of the first record from this offset on, in the batch at the buffer's start. It is right to the second
     * if the timestamps ascend.
     */
    public static long timestampAt(ByteBuffer batches, long offset) {
        long firstMs = BatchHeader.firstTimestamp(batches, 0);
        long largestMs = BatchHeader.maxTimestamp(batches, 0);
        if (offset <= BatchHeader.baseOffset(batches, 0) || largestMs - firstMs < SAME_AGE_MS) {
            return firstMs;
        }
        TimestampedOffset found = firstIn(MemoryRecords.readableRecords(batches).firstBatch(), Long.MIN_VALUE, offset);
        return found == null ? largestMs : found.timestampMs;
    }

    /** The first record of a batch from {@code startOffset} on with this timestamp or a later one, or null. */
    public static @Nullable TimestampedOffset firstIn(RecordBatch batch, long timestampMs, long startOffset) {
        if (batch.maxTimestamp() < timestampMs || batch.lastOffset() < startOffset) {
            return null;
        }
        Codecs.requireForRecords(batch);
        try (CloseableIterator<Record> records = batch instanceof MutableRecordBatch inMemory
                ? inMemory.skipKeyValueIterator(SpareBuffers.SHARED)
                : batch.streamingIterator(SpareBuffers.SHARED)) {
            while (records.hasNext()) {
                Record record = records.next();
                if (record.timestamp() >= timestampMs && record.offset() >= startOffset) {
                    return new TimestampedOffset(record.timestamp(), record.offset(), batch.partitionLeaderEpoch());
                }
            }
        }
        return null;
    }
}
