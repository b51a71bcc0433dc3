package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;

/**
 * Each entry must name the first batch with its timestamp, and no batch before has a larger one. The largest timestamp of
 * a closed segment is in the last entry.
 */
final class TimeIndexComparison extends IndexComparison {
    private static final int ENTRY_BYTES = 12;

    private final boolean mayBeEmpty;
    private long largestMs = -1;
    private long indexedMs = -1;

    /** The Kafkas that wrote such batches had other rules, or no time index. */
    private boolean hasLegacyBatches;

    /** @param mayBeEmpty whether {@code segment.index.bytes} may have left no room for an entry */
    TimeIndexComparison(SegmentFacts segment, boolean mayBeEmpty) throws IOException {
        super(segment, SegmentFiles.TIME_INDEX, ENTRY_BYTES);
        this.mayBeEmpty = mayBeEmpty;
    }

    @Override
    long offsetAt(int position) {
        return segment.baseOffset() + entries.getInt(position + Long.BYTES);
    }

    @Override
    boolean isBehindBatches(int entry, int endPosition) {
        return entries.getLong(entry) > largestMs;
    }

    @Override
    void compare(StoredBatch batch) {
        hasLegacyBatches |= batch.type() == StoredBatch.Type.LEGACY;
        boolean isFirst = batch.maxTimestampMs() > largestMs;
        largestMs = Math.max(largestMs, batch.maxTimestampMs());
        while (hasEntry() && entryOffset() < batch.endOffset()) {
            indexedMs = entries.getLong(entries.position());
            if (!hasLegacyBatches && (!isFirst || indexedMs != largestMs || entryOffset() < batch.firstOffset())) {
                wrongEntry();
            }
            nextEntry();
        }
    }

    @Override
    void onEnd() {
        boolean mayLackIt = exists() && (segment.active() || (mayBeEmpty && isEmpty() && !endsInZeros()));
        if (largestMs > Math.max(0, indexedMs) && !hasLegacyBatches && !mayLackIt) {
            fail("lacks the largest timestamp", segment.baseOffset());
        }
    }
}
