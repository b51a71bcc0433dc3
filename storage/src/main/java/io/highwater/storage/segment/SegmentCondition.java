package io.highwater.storage.segment;

import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What checks for damage need of a segment, and what they leave there. Opens no file. Any thread. */
public final class SegmentCondition {
    private final Segment segment;

    SegmentCondition(Segment segment) {
        this.segment = segment;
    }

    /** Whether it has bad bytes, so that every read has to check its batches. */
    public boolean isDamaged() {
        return segment.logFile().isDamaged();
    }

    /** From now on it {@link #isDamaged}, until it is replaced. */
    public void markDamaged() {
        segment.logFile().markDamaged();
    }

    /** Whether none of its files is about to be renamed. A swap renames the transaction index last. */
    public boolean hasFinalNames() {
        return segment.indexes().txns().path().toString().endsWith(SegmentFiles.TXN_INDEX);
    }

    /** Whether its transaction index has entries. */
    public boolean hasAborted() {
        return segment.indexes().txns().entries() > 0;
    }

    /**
     * The name of an index that is shorter than this process knows it; null if none is. What is left may be valid, but a
     * reader would go beyond it.
     */
    public @Nullable Path shortenedIndex() {
        SegmentIndexes indexes = segment.indexes();
        for (IndexFile index : List.of(indexes.offsets().file(), indexes.times().file())) {
            if (index.hasLostEntries()) {
                return index.path().getFileName();
            }
        }
        AbortedTxnIndex txns = indexes.txns();
        return (long) txns.entries() * AbortedTxnIndex.ENTRY_SIZE
                        > txns.path().toFile().length()
                ? txns.path().getFileName()
                : null;
    }
}
