package io.highwater.storage.damage;

import org.jspecify.annotations.Nullable;

/**
 * Offsets of a log that cannot be read.
 *
 * @param kind what is damaged
 * @param segmentBaseOffset the segment whose files are wrong
 * @param firstOffset inclusive; before the segment if its index lacks a transaction that began there
 * @param endOffset exclusive; equal to the first offset if a file has bad bytes but lacks no record
 * @param cause one line for an operator
 */
public record Damage(Kind kind, long segmentBaseOffset, long firstOffset, long endOffset, String cause) {
    /** How the cause of damage that {@link #isLeftByCrash} begins. */
    private static final String CRASH = "not flushed before a crash: ";

    /** What can be damaged. */
    public enum Kind {
        /** Batches are bad or missing. */
        RECORDS,
        /** The batches are good, but the offset, time or transaction index is wrong or missing. */
        INDEX
    }

    /** Whether the offset is one of the damaged ones. */
    public boolean contains(long offset) {
        return firstOffset <= offset && offset < endOffset;
    }

    /** Whether a crash explains it: the records may never have reached the disk of any replica. */
    public boolean isLeftByCrash() {
        return cause.startsWith(CRASH);
    }

    /** The same, as damage that {@link #isLeftByCrash}. */
    public Damage leftByCrash() {
        return isLeftByCrash() ? this : new Damage(kind, segmentBaseOffset, firstOffset, endOffset, CRASH + cause);
    }

    /** Whether no offset is damaged. */
    public boolean isEmpty() {
        return firstOffset == endOffset;
    }

    /** The part from {@code start} to {@code end} (exclusive); null if there is none. */
    public @Nullable Damage within(long start, long end) {
        long from = Math.max(firstOffset, start);
        long to = Math.min(endOffset, end);
        boolean remains = isEmpty() ? start < firstOffset && firstOffset <= end : from < to;
        return remains ? new Damage(kind, segmentBaseOffset, from, to, cause) : null;
    }

    @Override
    public String toString() {
        String offsets =
                isEmpty() ? "before offset " + endOffset : "at offsets " + firstOffset + " to " + (endOffset - 1);
        return (kind == Kind.INDEX ? "damaged index " : "damaged records ") + offsets + " (segment " + segmentBaseOffset
                + ": " + cause + ")";
    }
}
