package io.highwater.tiering.read;

import io.highwater.storage.codec.FirstOffset;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.BatchIterator;
import io.highwater.tiering.access.RemoteStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * Whole batches of a remote segment, with good checksums.
 *
 * @param position of the first in the segment
 * @param startOffset no record is below it
 * @param endOffset exclusive
 * @param buffers where the memory goes back to
 */
record Range(int position, ByteBuffer batches, long startOffset, long endOffset, RangeBuffers buffers)
        implements RemoteCache.Value {
    /** Reads the batches that end within {@code sizeBytes}, and at least one. The caller must {@link #free} the result. */
    static Range read(
            RemoteStore store, RangeBuffers buffers, RemoteLogSegmentMetadata segment, int position, int sizeBytes)
            throws IOException {
        int left = segment.segmentSizeInBytes() - position;
        // With the offset of the next batch.
        ByteBuffer bytes = buffers.take((int) Math.min(left, (long) sizeBytes + Long.BYTES));
        Range range = null;
        try {
            store.read(segment, position, bytes);
            long firstBytes =
                    Math.min(sizeBytes, left) < BatchHeader.LENGTH_OVERHEAD ? 0 : BatchHeader.sizeInBytes(bytes, 0);
            if (firstBytes > sizeBytes && firstBytes <= Math.min(buffers.maxBatchBytes(), left)) {
                return read(store, buffers, segment, position, (int) firstBytes);
            }
            range = checked(segment, position, bytes, buffers);
            return range;
        } catch (KafkaException e) {
            throw new RemoteDamageException(
                    RemoteStore.nameOf(segment) + " is damaged behind byte " + position + ": " + e.getMessage(), e);
        } finally {
            if (range == null) {
                buffers.giveBack(bytes);
            }
        }
    }

    /**
     * The checksum does not cover the offsets, and a compaction may have left gaps. So a batch is damaged if it overlaps
     * the one before it, or the next one behind a gap. The batches before the damage can still be read.
     */
    private static Range checked(
            RemoteLogSegmentMetadata segment, int position, ByteBuffer bytes, RangeBuffers buffers) {
        long start = -1;
        long end = segment.startOffset();
        int sizeBytes = 0;
        try {
            for (RecordBatch batch : BatchIterator.over(MemoryRecords.readableRecords(bytes))) {
                batch.ensureValid();
                long first = FirstOffset.of(batch);
                int next = sizeBytes + batch.sizeInBytes();
                boolean overlapsNext = next + Long.BYTES <= bytes.limit() && bytes.getLong(next) < batch.nextOffset();
                if (first < end || batch.lastOffset() > segment.endOffset() || (first > end && overlapsNext)) {
                    throw new CorruptRecordException("a batch begins at offset " + first);
                }
                start = start < 0 ? first : start;
                end = batch.nextOffset();
                sizeBytes = next;
            }
        } catch (KafkaException e) {
            if (sizeBytes == 0) {
                throw e;
            }
        }
        if (sizeBytes == 0) {
            throw new CorruptRecordException("no whole batch begins there");
        }
        return new Range(position, bytes.limit(sizeBytes), start, end, buffers);
    }

    int endPosition() {
        return position + batches.limit();
    }

    /**
     * The batches from the one with {@code offset} on that end at or below {@code upperBound}.
     * The first may exceed {@code maxBytes}.
     */
    ByteBuffer slice(long offset, long upperBound, int maxBytes) {
        int from = 0;
        while (from < batches.limit() && BatchHeader.lastOffset(batches, from) < offset) {
            from += BatchHeader.sizeInBytes(batches, from);
        }
        int to = from;
        while (to < batches.limit() && BatchHeader.lastOffset(batches, to) < upperBound) {
            int next = to + BatchHeader.sizeInBytes(batches, to);
            if (next - from > maxBytes && to > from) {
                break;
            }
            to = next;
        }
        return batches.slice(from, to - from);
    }

    @Override
    public long sizeBytes() {
        return batches.capacity();
    }

    @Override
    public void free() {
        buffers.giveBack(batches);
    }
}
