package io.highwater.storage.segment;

/**
 * An aborted transaction: readers with {@code read_committed} skip its records.
 *
 * @param producerId of its producer
 * @param firstOffset of its first record in this partition
 * @param lastOffset of its abort marker
 * @param lastStableOffset the last stable offset when its marker was written (exclusive)
 */
public record AbortedTxn(long producerId, long firstOffset, long lastOffset, long lastStableOffset) {
    /**
     * Every transaction that began below this offset had ended with the marker. Kafka as a follower may store a last
     * stable offset behind the marker, which then ignores the producer's own next transaction.
     */
    public long allEndedBelow() {
        return Math.min(lastStableOffset, lastOffset + 1);
    }
}
