package io.highwater.storage.damage;

/**
 * Where a segment's file has damaged records.
 *
 * @param damage the offsets
 * @param position of the first bad byte
 * @param endPosition of the next good batch, or the end of the file
 * @param isTorn whether a crash explains them. It cuts files and leaves sectors unwritten, but flips no bit
 * @param behind what follows in this segment
 */
public record BadBytes(Damage damage, int position, int endPosition, boolean isTorn, Behind behind) {
    /** What can follow bad bytes. */
    public enum Behind {
        /** No good batch. */
        NOTHING,
        /** Good batches. */
        BATCHES,
        /** Batches of an older epoch than those before: what a crash has left of a truncated part. */
        OLDER_BATCHES
    }
}
