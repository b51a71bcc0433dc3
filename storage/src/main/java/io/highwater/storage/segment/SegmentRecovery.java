package io.highwater.storage.segment;

import io.highwater.storage.system.FileBytes;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Rebuilds the indexes of a segment from the batches that a check has found good, and cuts its file. Judges nothing
 * itself. Reads through the channel, not the mapping.
 */
public final class SegmentRecovery {
    private static final int CHUNK_BYTES = 1 << 20;

    private final Segment segment;
    private final FileChannel channel;
    private final int length;

    /** Bytes of the file from {@link #chunkStart} on. */
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    private int chunkStart;

    private SegmentRecovery(Segment segment, int length) throws IOException {
        this.segment = segment;
        this.channel = segment.logFile().channel();
        this.length = length;
    }

    /** Is called for every good batch, in order. */
    public interface BatchVisitor {
        /** A batch that stays in the log. */
        void onBatch(RecordBatch batch) throws IOException;
    }

    /**
     * Recovers a segment that was just opened and has no readers. Afterwards it is sealed, and its end is known. The offsets of its good batches must {@link Segment#fits fit}.
     *
     * @param sizeBytes the rest of the file is cut off
     * @param skipped the bad bytes before that: the end of each range, by its first position
     *
     * @throws IOException if the file cannot be read
     */
    public static void recover(Segment segment, int sizeBytes, Map<Integer, Integer> skipped, BatchVisitor visitor)
            throws IOException {
        segment.handles().run(() -> new SegmentRecovery(segment, sizeBytes).run(skipped, visitor));
    }

    /** Whether up to eight bytes are the beginning of what a truncation leaves while there are readers. */
    public static boolean isTruncationMark(ByteBuffer found) {
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(0, LogFile.TRUNCATION_MARK)
                .limit(found.remaining())
                .equals(found);
    }

    private void run(Map<Integer, Integer> skipped, BatchVisitor visitor) throws IOException {
        resetIndexes();
        int position = 0;
        while (position < length) {
            int behind = skipped.isEmpty() ? position : skipped.getOrDefault(position, position);
            if (behind > position) {
                position = behind;
                segment.positions().publish(segment.positions().tail().withEndPosition(position));
                continue;
            }
            ByteBuffer bytes = batchAt(position);
            RecordBatch batch =
                    MemoryRecords.readableRecords(bytes).batches().iterator().next();

            index(bytes);
            visitor.onBatch(batch);
            position += batch.sizeInBytes();
        }
        if (length < segment.logFile().end()) {
            segment.logFile().truncate(length, false);
        }
        segment.seal();
        segment.trimIndexes();
    }

    private ByteBuffer batchAt(int position) throws IOException {
        fill(position, BatchHeader.LEGACY_SIZE);
        int size = BatchScan.sizeAt(chunk, position - chunkStart, length - chunkStart);
        if (size < 0) {
            throw new IOException(segment.path() + " has changed at byte " + position + " while it was recovered");
        }
        fill(position, size);
        return chunk.slice(position - chunkStart, size);
    }

    private void resetIndexes() throws IOException {
        segment.space().createIndexes();
        segment.indexer().reset();
        segment.positions().publish(SegmentTail.empty(segment.baseOffset()));
    }

    private void index(ByteBuffer batch) throws IOException {
        segment.indexes().reserve(1);
        SegmentPositions positions = segment.positions();
        positions.publish(segment.indexer().add(batch, positions.tail()));
    }

    /** Makes sure that {@code needed} bytes from {@code position} on are in the chunk, as far as the file has them. */
    private void fill(int position, int needed) throws IOException {
        int available = chunkStart + chunk.limit() - position;
        if (available >= Math.min(needed, length - position)) {
            return;
        }
        // A new buffer, because visitors may still use batches that are views of the old one.
        chunk = ByteBuffer.allocate(Math.min(Math.max(CHUNK_BYTES, needed), length - position));
        chunkStart = position;
        readFully(chunk, position);
        chunk.flip();
    }

    private void readFully(ByteBuffer target, int position) throws IOException {
        int start = target.position();
        while (target.hasRemaining()) {
            if (FileBytes.read(channel, target, (long) position + target.position() - start) < 0) {
                throw new IOException(segment.path() + " became shorter while it was read");
            }
        }
    }
}
