package io.highwater.storage.segment;

import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Reads the header of the batch at a position of a buffer. Hot: no object per batch. Of magic 0 and 1, which only old
 * data directories have, it reads only what is needed to get to the next batch.
 */
public final class BatchHeader {
    /** Bytes before the part that the length field counts. */
    public static final int LENGTH_OVERHEAD = 12;

    /** Bytes of a magic 2 header. */
    public static final int SIZE = 61;

    private static final int LENGTH = 8;
    private static final int LEADER_EPOCH = 12;
    private static final int MAGIC = 16;
    private static final int LEGACY_ATTRIBUTES = 17;
    private static final int LEGACY_TIMESTAMP = 18;
    private static final int ATTRIBUTES = 21;
    private static final int LAST_OFFSET_DELTA = 23;
    private static final int BASE_TIMESTAMP = 27;
    private static final int MAX_TIMESTAMP = 35;

    private static final int COMPRESSION_MASK = 0x07;
    private static final int LOG_APPEND_TIME_FLAG = 0x08;
    private static final int DELETE_HORIZON_FLAG = 0x40;

    /** Smallest length field of any magic: CRC, magic and attributes, two lengths. */
    private static final int LEGACY_MIN_LENGTH = 14;

    /** Bytes of the smallest batch of any magic. */
    static final int LEGACY_SIZE = LENGTH_OVERHEAD + LEGACY_MIN_LENGTH;

    private BatchHeader() {}

    /**
     * Size of the whole batch, or -1 if the length field is invalid, as in zeros or other bytes that are not a batch.
     */
    public static int sizeInBytes(ByteBuffer buffer, int position) {
        int length = buffer.getInt(position + LENGTH);
        return length < LEGACY_MIN_LENGTH || length > Integer.MAX_VALUE - LENGTH_OVERHEAD
                ? -1
                : length + LENGTH_OVERHEAD;
    }

    /** First offset; for a compressed batch of magic 0 or 1, the last one. */
    public static long baseOffset(ByteBuffer buffer, int position) {
        return buffer.getLong(position);
    }

    /** Last offset (inclusive). */
    public static long lastOffset(ByteBuffer buffer, int position) {
        long offset = buffer.getLong(position);
        return magic(buffer, position) < RecordBatch.MAGIC_VALUE_V2
                ? offset
                : offset + buffer.getInt(position + LAST_OFFSET_DELTA);
    }

    /** Epoch of the leader that wrote the batch, or -1. */
    public static int leaderEpoch(ByteBuffer buffer, int position) {
        return magic(buffer, position) < RecordBatch.MAGIC_VALUE_V2
                ? RecordBatch.NO_PARTITION_LEADER_EPOCH
                : buffer.getInt(position + LEADER_EPOCH);
    }

    /** Largest timestamp of the records, in ms, or -1. */
    public static long maxTimestamp(ByteBuffer buffer, int position) {
        byte magic = magic(buffer, position);
        if (magic >= RecordBatch.MAGIC_VALUE_V2) {
            return buffer.getLong(position + MAX_TIMESTAMP);
        }
        return magic == RecordBatch.MAGIC_VALUE_V1
                ? buffer.getLong(position + LEGACY_TIMESTAMP)
                : RecordBatch.NO_TIMESTAMP;
    }

    /**
     * Timestamp of the first record in ms, or -1. The largest one where the header has something else in its place: the
     * producer's time although the broker's counts, or the delete horizon of a compaction.
     */
    public static long firstTimestamp(ByteBuffer buffer, int position) {
        boolean hasFirst = magic(buffer, position) >= RecordBatch.MAGIC_VALUE_V2
                && (buffer.getShort(position + ATTRIBUTES) & (LOG_APPEND_TIME_FLAG | DELETE_HORIZON_FLAG)) == 0;
        return hasFirst ? buffer.getLong(position + BASE_TIMESTAMP) : maxTimestamp(buffer, position);
    }

    /** What the timestamps of the records of a batch of format 2 are relative to. */
    public static long baseTimestamp(ByteBuffer buffer, int position) {
        return buffer.getLong(position + BASE_TIMESTAMP);
    }

    /** Format version of the batch. */
    public static byte magic(ByteBuffer buffer, int position) {
        return buffer.get(position + MAGIC);
    }

    /** Whether the bytes at a position look like the header of a batch with this offset. */
    static boolean mayContain(ByteBuffer buffer, int position, long offset) {
        byte magic = magic(buffer, position);
        long first = baseOffset(buffer, position);
        if (magic == RecordBatch.MAGIC_VALUE_V2) {
            return first <= offset && offset <= lastOffset(buffer, position);
        }
        // An old header has only the last offset of its compressed records.
        boolean isCompressed = (buffer.get(position + LEGACY_ATTRIBUTES) & COMPRESSION_MASK) != 0;
        return (magic == RecordBatch.MAGIC_VALUE_V0 || magic == RecordBatch.MAGIC_VALUE_V1)
                && (first == offset || (isCompressed && first > offset && first - offset <= Integer.MAX_VALUE));
    }
}
