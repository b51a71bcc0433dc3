package io.highwater.storage.repair;

/**
 * Offsets that a segment lacks.
 *
 * @param endOffset exclusive
 * @param sizeBytes what the damaged batches took in the file; {@link #UNKNOWN_SIZE} if that was cut or is missing
 */
public record Hole(long firstOffset, long endOffset, int sizeBytes) {
    /** The size of batches that have left no trace. */
    public static final int UNKNOWN_SIZE = -1;

    /** A hole of unknown size. */
    public Hole(long firstOffset, long endOffset) {
        this(firstOffset, endOffset, UNKNOWN_SIZE);
    }

    @Override
    public String toString() {
        return firstOffset + "-" + (endOffset - 1);
    }
}
