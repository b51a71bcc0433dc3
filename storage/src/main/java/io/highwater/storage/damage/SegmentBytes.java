package io.highwater.storage.damage;

import io.highwater.storage.codec.FirstOffset;
import io.highwater.storage.producer.TransactionMarker;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentRecovery;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Reads batches from bytes that may be anything, through one buffer. Never through a mapping: the checksum of a page
 * that has been cut off would end the process. For one thread.
 */
public final class SegmentBytes {
    /** Reads begin at multiples of this, as direct I/O demands. */
    static final int BLOCK_BYTES = 4096;

    /** The least that a device writes. */
    private static final int SECTOR_BYTES = 512;

    private static final int LEASE_BUFFER_BYTES = 64 << 10;
    private static final int LEGACY_MIN_BYTES = 26;
    private static final int LEGACY_CRC = 12;
    private static final int LEGACY_ATTRIBUTES = 17;
    private static final int CRC = 17;
    private static final int ATTRIBUTES = 21;
    private static final int PRODUCER_ID = 43;
    private static final int RECORD_COUNT = 57;
    private static final int COMPRESSION_MASK = 0x07;
    private static final int TRANSACTIONAL_FLAG = 0x10;
    private static final int CONTROL_FLAG = 0x20;

    private final Source source;
    private final int sizeBytes;
    private final ByteBuffer buffer;
    private final Checksum crc = new CRC32C();
    private final Checksum legacyCrc = new CRC32();

    // The part of the file that is in the buffer.
    private int start;
    private int end;

    /** A file. */
    interface Source {
        /** Fills the buffer from {@code position} on, as far as the file goes. */
        void readInto(ByteBuffer buffer, int position) throws IOException;
    }

    /**
     * @param sizeBytes what the file lacks of it reads as zeros
     * @param buffer two or more whole blocks
     */
    SegmentBytes(Source source, int sizeBytes, ByteBuffer buffer) {
        this.source = source;
        this.sizeBytes = sizeBytes;
        this.buffer = buffer;
    }

    /** The first {@code sizeBytes} of a segment of an open log. */
    public static SegmentBytes of(SegmentLease segment, int sizeBytes) {
        int bufferBytes = sizeBytes < 2 * BLOCK_BYTES ? 2 * BLOCK_BYTES : LEASE_BUFFER_BYTES;
        return new SegmentBytes(segment::readExisting, sizeBytes, ByteBuffer.allocate(bufferBytes));
    }

    /** The same through the caller's buffer of two or more whole blocks. */
    public static SegmentBytes of(SegmentLease segment, int sizeBytes, ByteBuffer buffer) {
        return new SegmentBytes(segment::readExisting, sizeBytes, buffer);
    }

    int sizeBytes() {
        return sizeBytes;
    }

    /** The offset in the header at a position; -1 if there is no room for a batch. */
    long offsetAt(int position) throws IOException {
        return sizeBytes - position < LEGACY_MIN_BYTES ? -1 : BatchHeader.baseOffset(buffer, load(position));
    }

    /** The size in the header at a position; -1 if no batch can have it. */
    int sizeAt(int position) throws IOException {
        int size = sizeBytes - position < LEGACY_MIN_BYTES ? -1 : BatchHeader.sizeInBytes(buffer, load(position));
        return size > sizeBytes - position ? -1 : size;
    }

    /** The magic in the header at a position. */
    byte magicAt(int position) throws IOException {
        return BatchHeader.magic(buffer, load(position));
    }

    /** The batch at a position; null if its length, magic, checksum or transaction marker is wrong. */
    @Nullable
    StoredBatch batchAt(int position) throws IOException {
        int size = sizeAt(position);
        byte magic = size < 0 ? -1 : magicAt(position);
        if (magic == RecordBatch.MAGIC_VALUE_V0 || magic == RecordBatch.MAGIC_VALUE_V1) {
            return legacyBatchAt(position, size);
        }
        if (magic != RecordBatch.MAGIC_VALUE_V2 || size < BatchHeader.SIZE) {
            return null;
        }
        int at = load(position);
        long first = BatchHeader.baseOffset(buffer, at);
        long last = BatchHeader.lastOffset(buffer, at);
        int epoch = BatchHeader.leaderEpoch(buffer, at);
        long timestampMs = BatchHeader.maxTimestamp(buffer, at);
        long producerId = buffer.getLong(at + PRODUCER_ID);
        int records = buffer.getInt(at + RECORD_COUNT);
        short attributes = buffer.getShort(at + ATTRIBUTES);
        if (!matches(crc, position + CRC, position + size)) {
            return null;
        }
        try {
            StoredBatch.Type type = type(attributes, position, size);
            return new StoredBatch(position, size, first, last + 1, epoch, timestampMs, producerId, records, type);
        } catch (InvalidRecordException e) {
            return null; // a checksum proves little behind damage, where the value of a record may look like a batch
        }
    }

    /** Whether a whole batch with a good checksum begins at a position. It may be of any size. */
    public boolean hasBatchAt(int position) throws IOException {
        return batchAt(position) != null;
    }

    /** Whether the file ends inside one of the batches from this position on, as far as their lengths show that. */
    public boolean isCutBehind(int firstPosition) throws IOException {
        int position = firstPosition;
        while (sizeAt(position) > 0) {
            position += sizeAt(position);
        }
        boolean looksCut = sizeBytes - position < LEGACY_MIN_BYTES
                ? position < sizeBytes
                : BatchHeader.sizeInBytes(buffer, load(position)) > sizeBytes - position;
        return looksCut && !hasOnlyAWrongLength(firstPosition) && !hasOnlyAWrongLength(position);
    }

    /** Whether the checksum of the batch at a position fits the rest of the file. */
    private boolean hasOnlyAWrongLength(int position) throws IOException {
        return sizeBytes - position >= BatchHeader.SIZE && matches(crc, position + CRC, sizeBytes);
    }

    /** Whether only zeros follow, as preallocation leaves them. */
    boolean isZeroFrom(int position) throws IOException {
        return isZero(position, sizeBytes);
    }

    private boolean isZero(int from, int to) throws IOException {
        for (int next = from; next < to; next++) {
            if (buffer.get(load(next)) != 0) {
                return false;
            }
        }
        return true;
    }

    /**
     * Whether a crash explains bad bytes: the file ends inside their batch, or they have zeros up to the end of a sector.
     *
     * @param offset at which the bytes should begin; its own leading zeros prove nothing
     */
    boolean isTorn(int from, int to, long offset) throws IOException {
        if (to == sizeBytes
                && (to - from < BatchHeader.SIZE || BatchHeader.sizeInBytes(buffer, load(from)) > to - from)) {
            return true;
        }
        int ownZeros = Long.numberOfLeadingZeros(offset) / Byte.SIZE;
        for (long sector = (long) from - from % SECTOR_BYTES; sector < to; sector += SECTOR_BYTES) {
            int first = (int) Math.max(from, sector);
            int last = (int) Math.min(sizeBytes, sector + SECTOR_BYTES);
            if (last - first > ownZeros && isZero(first, last)) {
                return true;
            }
        }
        return false;
    }

    /** Whether a truncation has ended the segment here while it had readers. */
    boolean isTruncatedAt(int position) throws IOException {
        int length = Math.min(Long.BYTES, sizeBytes - position);
        return SegmentRecovery.isTruncationMark(copy(position, length));
    }

    private @Nullable StoredBatch legacyBatchAt(int position, int size) throws IOException {
        int at = load(position);
        long last = BatchHeader.lastOffset(buffer, at);
        long timestampMs = BatchHeader.maxTimestamp(buffer, at);
        boolean compressed = (buffer.get(at + LEGACY_ATTRIBUTES) & COMPRESSION_MASK) != 0;
        if (!matches(legacyCrc, position + LEGACY_CRC, position + size)) {
            return null;
        }
        try {
            long first = compressed ? FirstOffset.of(decode(position, size)) : last;
            return new StoredBatch(
                    position,
                    size,
                    first,
                    last + 1,
                    -1,
                    timestampMs,
                    -1,
                    (int) (last + 1 - first),
                    StoredBatch.Type.LEGACY);
        } catch (KafkaException e) {
            return null; // its records cannot be read, or the offset in its header contradicts theirs
        }
    }

    private StoredBatch.Type type(short attributes, int position, int size) throws IOException {
        if ((attributes & CONTROL_FLAG) != 0) {
            return TransactionMarker.isAbort(decode(position, size))
                    ? StoredBatch.Type.ABORT
                    : StoredBatch.Type.CONTROL;
        }
        return (attributes & TRANSACTIONAL_FLAG) != 0 ? StoredBatch.Type.TRANSACTIONAL : StoredBatch.Type.PLAIN;
    }

    RecordBatch decode(int position, int size) throws IOException {
        return MemoryRecords.readableRecords(copy(position, size))
                .batches()
                .iterator()
                .next();
    }

    /** Whether the checksum at a position is that of the bytes behind it. */
    private boolean matches(Checksum checksum, int position, int endPosition) throws IOException {
        int expected = buffer.getInt(load(position));
        checksum.reset();
        forEachPiece(position + Integer.BYTES, endPosition, checksum::update);
        return (int) checksum.getValue() == expected;
    }

    private void forEachPiece(int from, int to, Consumer<ByteBuffer> action) throws IOException {
        for (int position = from; position < to; position = end) {
            int at = load(position);
            action.accept(buffer.limit(Math.min(to, end) - start).position(at));
            buffer.clear();
        }
    }

    /** Brings a position into the buffer, with enough bytes for a header; returns where it is there. */
    private int load(int position) throws IOException {
        if (position < start || (end - position < BatchHeader.SIZE && end < sizeBytes)) {
            start = position - position % BLOCK_BYTES;
            int length = Math.min(buffer.capacity(), sizeBytes - start);
            end = start + length;
            source.readInto(buffer.clear().limit((length + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES), start);
            for (int at = buffer.position(); at < length; at++) {
                buffer.clear().put(at, (byte) 0);
            }
            buffer.clear();
        }
        return position - start;
    }

    /** A copy of some bytes, for example of a batch. */
    public ByteBuffer copy(int position, int length) throws IOException {
        ByteBuffer copy = ByteBuffer.allocate(length);
        forEachPiece(position, position + length, copy::put);
        return copy.flip();
    }
}
