package io.highwater.storage.damage;

/**
 * A batch with a valid checksum, and where it is.
 *
 * @param position of its first byte in the segment's file
 * @param sizeBytes with the header
 * @param firstOffset inclusive
 * @param endOffset exclusive
 * @param leaderEpoch -1 if it has none
 * @param maxTimestampMs -1 if it has none
 * @param producerId -1 if it has none
 * @param recordCount less than its offsets after a compaction
 * @param type what it holds
 */
public record StoredBatch(
        int position,
        int sizeBytes,
        long firstOffset,
        long endOffset,
        int leaderEpoch,
        long maxTimestampMs,
        long producerId,
        int recordCount,
        Type type) {
    /** What a batch can hold. */
    public enum Type {
        /** Records of magic 0 or 1. */
        LEGACY,
        /** Records outside of a transaction. */
        PLAIN,
        /** Records of a transaction. */
        TRANSACTIONAL,
        /** The marker of an aborted transaction. */
        ABORT,
        /** Another control batch, or one that compaction has emptied. */
        CONTROL
    }

    /** Where the next batch begins. */
    public int endPosition() {
        return position + sizeBytes;
    }

    /** How many offsets it spans. */
    public long offsetCount() {
        return endOffset - firstOffset;
    }

    /** Whether a repair has put it in the place of lost records. */
    public boolean standsForLoss() {
        return recordCount == 0 && producerId == -1 && maxTimestampMs == -1;
    }

    /** Whether a compaction has removed some of its records. The checksum vouches for that. */
    public boolean isThinned() {
        return recordCount < offsetCount() && !standsForLoss();
    }
}
