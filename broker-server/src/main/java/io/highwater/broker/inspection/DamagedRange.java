package io.highwater.broker.inspection;

/**
 * Offsets that a replica refuses until it is repaired.
 *
 * @param firstOffset inclusive
 * @param endOffset exclusive
 */
public record DamagedRange(long firstOffset, long endOffset) {
    /** Of one replica, only so many are shown. */
    public static final int MAX_SHOWN = 20;
}
