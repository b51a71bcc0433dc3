package io.highwater.tiering.read;

import io.highwater.storage.segment.TimestampedOffset;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.plan.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;
import org.jspecify.annotations.Nullable;

/** Finds the first remote record with a timestamp, or a later one. Waits for the store. */
record TimestampSearch(RemoteStore store, RangeBuffers buffers, TieredLog log, long timestampMs, int rangeBytes) {
    private static final int TIME_ENTRY_BYTES = 12;

    Optional<TimestampedOffset> below(long endOffset) throws IOException {
        for (long offset = log.local().logStartOffset(); offset < endOffset; ) {
            Span span = log.requireSpanAt(offset);
            TimestampedOffset found = span.segment().maxTimestampMs() >= timestampMs ? within(span, offset) : null;
            if (found != null) {
                return Optional.of(found).filter(first -> first.offset() < endOffset);
            }
            offset = span.endOffset();
        }
        return Optional.empty();
    }

    private @Nullable TimestampedOffset within(Span span, long startOffset) throws IOException {
        RemoteLogSegmentMetadata segment = span.segment();
        RangeIndex index = new RangeIndex(segment, store.index(Activity.FETCH, segment, IndexType.OFFSET));
        int position = index.positionBefore(Math.max(startOffset, lastEarlierOffset(segment)));
        while (position < segment.segmentSizeInBytes()) {
            Range range = Range.read(
                    store,
                    buffers,
                    segment,
                    position,
                    index.rangeAt(position, rangeBytes, none -> false).sizeBytes());
            try {
                ByteBuffer batches = range.slice(startOffset, span.endOffset(), Integer.MAX_VALUE);
                for (MutableRecordBatch batch :
                        MemoryRecords.readableRecords(batches).batches()) {
                    TimestampedOffset found = TimestampedOffset.firstIn(batch, timestampMs, startOffset);
                    if (found != null) {
                        return found;
                    }
                }
                position = range.endPosition();
            } finally {
                range.free();
            }
        }
        return null;
    }

    /** By the time index, all records up to it are too early. */
    private long lastEarlierOffset(RemoteLogSegmentMetadata segment) throws IOException {
        ByteBuffer index = store.index(Activity.FETCH, segment, IndexType.TIMESTAMP);
        long offset = segment.startOffset();
        while (index.remaining() >= TIME_ENTRY_BYTES && index.getLong() < timestampMs) {
            offset = Math.max(offset, segment.startOffset() + index.getInt());
        }
        return offset;
    }
}
