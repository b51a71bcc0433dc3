package io.highwater.storage.segment;

import java.io.IOException;
import java.nio.ByteBuffer;

/** Finds batches in a mapped file by going from header to header. Hot. */
final class BatchScan {
    /** There is no such batch. */
    static final int NONE = -1;

    /**
     * There is no valid batch at a position. This also happens during a concurrent truncation, so callers check for
     * that first.
     */
    static final int DAMAGED = -2;

    private BatchScan() {}

    /** Position of the first batch at or behind {@code from} whose last offset is at least {@code offset}. */
    static int firstEndingFrom(MappedBatches batches, int from, long offset) throws IOException {
        int position = from;
        while (position < batches.end()) {
            int size = sizeAt(batches, position, batches.end());
            if (size < 0) {
                return DAMAGED;
            }
            if (BatchHeader.lastOffset(batches.header(position), position) >= offset) {
                return position;
            }
            position += size;
        }
        return NONE;
    }

    /** Position of the last batch; {@code from} must be the start of a batch. */
    static int last(MappedBatches batches, int from) throws IOException {
        int last = NONE;
        for (int position = from; position < batches.end(); ) {
            int size = sizeAt(batches, position, batches.end());
            if (size < 0) {
                return DAMAGED;
            }
            last = position;
            position += size;
        }
        return last;
    }

    /**
     * Position of the first batch at or behind {@code from} with the largest timestamp; NONE if no batch has a
     * timestamp.
     */
    static int withLargestTimestamp(MappedBatches batches, int from) throws IOException {
        int found = NONE;
        long largest = -1;
        for (int position = from; position < batches.end(); ) {
            int size = sizeAt(batches, position, batches.end());
            if (size < 0) {
                return DAMAGED;
            }
            long timestamp = BatchHeader.maxTimestamp(batches.header(position), position);
            if (timestamp > largest) {
                largest = timestamp;
                found = position;
            }
            position += size;
        }
        return found;
    }

    /** Size of the batch at a position, or {@link #DAMAGED} if there is none that ends by {@code end}. */
    static int sizeAt(MappedBatches batches, int position, int end) throws IOException {
        return hasRoom(position, end) ? sizeAt(batches.header(position), position, end) : DAMAGED;
    }

    /** A damaged index can contain any position, even a negative one. */
    private static boolean hasRoom(int position, int end) {
        return position >= 0 && end - position >= BatchHeader.LEGACY_SIZE;
    }

    /** The same for bytes that were copied. */
    static int sizeAt(ByteBuffer bytes, int position, int end) {
        if (!hasRoom(position, end)) {
            return DAMAGED;
        }
        int size = BatchHeader.sizeInBytes(bytes, position);
        return size < 0 || size > end - position ? DAMAGED : size;
    }
}
