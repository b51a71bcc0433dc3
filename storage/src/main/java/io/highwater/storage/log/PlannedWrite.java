package io.highwater.storage.log;

import io.highwater.storage.producer.TransactionMarker;
import io.highwater.storage.segment.BatchHeader;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What an append demands of the active segment.
 *
 * @param lastOffset inclusive
 * @param maxTimestampMs the largest timestamp, -1 if there is none
 * @param aborts whether it has the marker of an aborted transaction
 * @param nowMs wall clock
 */
record PlannedWrite(
        long firstOffset,
        long lastOffset,
        int sizeBytes,
        boolean isOneBatch,
        long maxTimestampMs,
        boolean aborts,
        long nowMs) {
    static PlannedWrite of(PreparedBatch batch, long firstOffset, long nowMs) {
        return new PlannedWrite(
                firstOffset,
                firstOffset + batch.recordCount() - 1,
                batch.sizeBytes(),
                true,
                batch.maxTimestamp(),
                TransactionMarker.isAbort(batch.header()),
                nowMs);
    }

    static PlannedWrite of(FetchedRecords fetched, long nowMs) {
        // An old batch tells only its last offset, and a new segment must not begin above its first.
        boolean isOld = fetched.sizeBytes() > 0 && BatchHeader.magic(fetched.bytes(), 0) < RecordBatch.MAGIC_VALUE_V2;
        return new PlannedWrite(
                isOld ? Math.max(0, fetched.lastOffset() - Integer.MAX_VALUE) : fetched.firstOffset(),
                fetched.lastOffset(),
                fetched.sizeBytes(),
                fetched.sizeBytes() > 0 && BatchHeader.sizeInBytes(fetched.bytes(), 0) == fetched.sizeBytes(),
                fetched.maxTimestampMs(),
                fetched.aborts(),
                nowMs);
    }
}
