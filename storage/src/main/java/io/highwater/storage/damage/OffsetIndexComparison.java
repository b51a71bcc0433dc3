package io.highwater.storage.damage;

import io.highwater.storage.segment.SegmentFiles;
import java.io.IOException;

/**
 * Each entry must point at a batch, and name one of its offsets: the cleaner of Kafka 3.8 names the last record that it keeps. Older Kafkas index several batches at once, so it may also name an offset of a later batch.
 */
final class OffsetIndexComparison extends IndexComparison {
    private static final int ENTRY_BYTES = 8;

    /** Whether a batch began at the position of the current entry. */
    private boolean isAtBatch;

    OffsetIndexComparison(SegmentFacts segment) throws IOException {
        super(segment, SegmentFiles.OFFSET_INDEX, ENTRY_BYTES);
    }

    @Override
    long offsetAt(int position) {
        return segment.baseOffset() + entries.getInt(position);
    }

    @Override
    boolean isBehindBatches(int entry, int endPosition) {
        return entries.getInt(entry + Integer.BYTES) >= endPosition;
    }

    @Override
    void compare(StoredBatch batch) {
        if (!exists()) {
            wrongEntry();
        }
        if (!hasEntry()) {
            return;
        }
        isAtBatch |= entries.getInt(entries.position() + Integer.BYTES) == batch.position();
        long offset = entryOffset();
        if (offset >= batch.endOffset()) {
            return;
        }
        if (!isAtBatch || offset < batch.firstOffset()) {
            wrongEntry();
        }
        isAtBatch = false;
        nextEntry();
    }

    @Override
    void onEnd() {
        if (isAtBatch) {
            wrongEntry();
        }
    }
}
