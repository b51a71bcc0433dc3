package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Map;
import java.util.zip.CRC32C;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a segment after a crash: reads all batches up to the first damaged one, truncates the file there, and
 * rebuilds the indexes. Reads through the channel, not the mapping.
 */
public final class SegmentRecovery {
    private static final Logger log = LoggerFactory.getLogger(SegmentRecovery.class);
    private static final int CHUNK_BYTES = 1 << 20;
    private static final int CRC_AT = 17;
    private static final int CRC_COVERS_FROM = 21;

    private final Segment segment;
    private final FileChannel channel;
    private final int length;

    /** Bytes of the file from {@link #chunkStart} on. */
    private ByteBuffer chunk = ByteBuffer.allocate(0);

    private int chunkStart;

    /** The last offset of the next batch must not be below this. */
    private long nextOffset;

    private SegmentRecovery(Segment segment) throws IOException {
        this.segment = segment;
        this.channel = segment.logFile().channel();
        this.length = segment.logFile().end();
        this.nextOffset = segment.baseOffset();
    }

    /**
     * What was cut off behind the last valid batch.
     *
     * @param cutBytes number of bytes
     * @param truncatedBefore whether the bytes were left by a truncation while there were readers, so that no records
     *     were lost
     */
    public record Cut(int cutBytes, boolean truncatedBefore) {}

    /** Is called for every valid batch, in order. */
    public interface BatchVisitor {
        /** A batch that stays in the log. */
        void onBatch(RecordBatch batch) throws IOException;
    }

    /**
     * Recovers a segment that was just opened and has no readers. Afterwards it is sealed, and its end is known.
     *
     * @throws OverflowedSegmentException if it contains offsets too far from its base offset for an index
     * @throws IOException if the file cannot be read
     */
    public static Cut recover(Segment segment, BatchVisitor visitor) throws IOException {
        return recover(segment, Map.of(), visitor);
    }

    /** The same, but goes on behind some bad bytes: {@code kept} has the end of each range, by its first position. */
    public static Cut recover(Segment segment, Map<Integer, Integer> kept, BatchVisitor visitor) throws IOException {
        return segment.handles().get(() -> new SegmentRecovery(segment).run(kept, visitor));
    }

    /** Whether up to eight bytes are the beginning of what a truncation leaves while there are readers. */
    public static boolean isTruncationMark(ByteBuffer found) {
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(0, LogFile.TRUNCATION_MARK)
                .limit(found.remaining())
                .equals(found);
    }

    /**
     * Whether every byte of a segment belongs to a valid batch, so that {@link #recover} would cut nothing. Changes
     * nothing.
     */
    public static boolean isWhole(Segment segment) throws IOException {
        return segment.handles().get(() -> {
            SegmentRecovery reading = new SegmentRecovery(segment);
            int position = 0;
            while (position < reading.length) {
                RecordBatch batch = reading.batchAt(position);
                if (batch == null) {
                    return false;
                }
                position += batch.sizeInBytes();
            }
            return true;
        });
    }

    /** Whether offsets are missing before or inside the valid batches of a segment. Changes nothing. */
    static boolean lacksOffsets(Segment segment) throws IOException {
        return segment.handles().get(() -> {
            SegmentRecovery reading = new SegmentRecovery(segment);
            for (int position = 0; position < reading.length; ) {
                long expected = reading.nextOffset;
                RecordBatch batch = reading.batchAt(position);
                if (batch == null) {
                    return false;
                }
                Integer records = batch.countOrNull();
                if (records != null && expected + records < batch.nextOffset()) {
                    return true;
                }
                position += batch.sizeInBytes();
            }
            return false;
        });
    }

    private Cut run(Map<Integer, Integer> kept, BatchVisitor visitor) throws IOException {
        resetIndexes();
        int position = 0;
        while (position < length) {
            if (!kept.isEmpty() && kept.containsKey(position)) {
                position = kept.get(position);
                segment.positions().publish(segment.positions().tail().withEndPosition(position));
                continue;
            }
            RecordBatch batch = batchAt(position);
            if (batch == null) {
                break;
            }
            if (!segment.fits(batch.lastOffset())) {
                throw new OverflowedSegmentException(segment, batch.lastOffset());
            }
            index(bytesOf(batch, position));
            visitor.onBatch(batch);
            position += batch.sizeInBytes();
        }
        Cut cut = new Cut(length - position, isMarked(position));
        if (position < length) {
            segment.logFile().truncate(position, false);
        }
        segment.seal();
        segment.trimIndexes();
        return cut;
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

    private @Nullable RecordBatch batchAt(int position) throws IOException {
        fill(position, BatchHeader.LEGACY_SIZE);
        int size = BatchScan.sizeAt(chunk, position - chunkStart, length - chunkStart);
        if (size < 0 || !magicFits(position, size)) {
            return refuse(position, "no batch starts here");
        }
        if (size > CHUNK_BYTES && !checksumFits(position, size)) {
            return refuse(position, "the checksum of a large batch is wrong"); // checked before memory is allocated
        }
        fill(position, size);
        RecordBatch batch = MemoryRecords.readableRecords(chunk.slice(position - chunkStart, size))
                .batches()
                .iterator()
                .next();
        try {
            batch.ensureValid();
        } catch (CorruptRecordException | InvalidRecordException e) {
            return refuse(position, e.getMessage());
        }
        if (batch.lastOffset() < nextOffset) {
            return refuse(position, "offset " + batch.lastOffset() + " is not behind " + nextOffset);
        }
        nextOffset = batch.lastOffset() + 1;
        return batch;
    }

    private @Nullable RecordBatch refuse(int position, @Nullable String reason) {
        log.warn("{}: no valid batch at byte {} of {}: {}", segment.path(), position, length, reason);
        return null;
    }

    private boolean magicFits(int position, int size) {
        byte magic = BatchHeader.magic(chunk, position - chunkStart);
        return magic >= RecordBatch.MAGIC_VALUE_V0
                && magic <= RecordBatch.CURRENT_MAGIC_VALUE
                && (magic < RecordBatch.MAGIC_VALUE_V2 || size >= BatchHeader.SIZE);
    }

    private boolean checksumFits(int position, int size) throws IOException {
        if (BatchHeader.magic(chunk, position - chunkStart) < RecordBatch.MAGIC_VALUE_V2) {
            return true; // old and rare; checked after it was read
        }
        int expected = chunk.getInt(position - chunkStart + CRC_AT);
        CRC32C crc = new CRC32C();
        ByteBuffer piece = ByteBuffer.allocate(CHUNK_BYTES);
        for (int at = position + CRC_COVERS_FROM; at < position + size; ) {
            piece.clear().limit(Math.min(CHUNK_BYTES, position + size - at));
            readFully(piece, at);
            at += piece.position();
            crc.update(piece.flip());
        }
        return (int) crc.getValue() == expected;
    }

    private boolean isMarked(int position) throws IOException {
        ByteBuffer found = ByteBuffer.allocate(Math.min(Long.BYTES, length - position));
        readFully(found, position);
        return isTruncationMark(found.flip());
    }

    private ByteBuffer bytesOf(RecordBatch batch, int position) {
        return chunk.slice(position - chunkStart, batch.sizeInBytes());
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
            if (channel.read(target, (long) position + target.position() - start) < 0) {
                throw new IOException(segment.path() + " became shorter while it was read");
            }
        }
    }
}
