package io.highwater.storage.repair;

/**
 * Offsets that a segment lacks.
 *
 * @param endOffset exclusive
 */
public record Hole(long firstOffset, long endOffset) {
    @Override
    public String toString() {
        return firstOffset + "-" + (endOffset - 1);
    }
}
