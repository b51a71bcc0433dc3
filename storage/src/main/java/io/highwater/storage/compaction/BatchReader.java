package io.highwater.storage.compaction;

import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/** Reads segments from front to back, as many whole batches at a time as fit into one buffer. For one thread. */
final class BatchReader {
    private final int usualBytes;
    private ByteBuffer buffer;

    BatchReader(int usualBytes) {
        this.usualBytes = Math.max(usualBytes, BatchHeader.SIZE);
        this.buffer = ByteBuffer.allocate(this.usualBytes);
    }

    /**
     * The batches from a position on, valid until the next call.
     *
     * @param position where a batch begins
     * @return at least one batch; null at the end of the segment
     */
    @Nullable
    MemoryRecords read(SegmentLease segment, int position) throws IOException {
        int left = segment.sizeBytes() - position;
        if (left <= 0) {
            return null;
        }
        read(segment, position, usualBytes);
        int first = buffer.limit() < BatchHeader.SIZE ? left : BatchHeader.sizeInBytes(buffer, 0);
        if (first < 0 || first > left) {
            throw new CorruptRecordException("no batch begins at byte " + position + " of " + segment);
        }
        if (first > buffer.limit()) {
            read(segment, position, first);
        }
        return MemoryRecords.readableRecords(buffer);
    }

    private void read(SegmentLease segment, int position, int sizeBytes) throws IOException {
        if (buffer.capacity() != sizeBytes) {
            buffer = ByteBuffer.allocate(sizeBytes);
        }
        segment.readInto(buffer.clear(), position);
        buffer.flip();
    }
}
