package io.highwater.storage.log;

import io.highwater.storage.segment.Segment;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Appends fetched records to a follower's log, with the leader's offsets and epochs. Under the partition's lock. */
final class FollowerAppend {
    private final LogState state;
    private final LogWriter writer;
    private final LogFlush flush;
    private final LogTruncation truncation;
    private final FetchedRecords fetched;
    private final long nowMs;

    FollowerAppend(
            LogState state,
            LogWriter writer,
            LogFlush flush,
            LogTruncation truncation,
            FetchedRecords fetched,
            long nowMs) {
        this.state = state;
        this.writer = writer;
        this.flush = flush;
        this.truncation = truncation;
        this.fetched = fetched;
        this.nowMs = nowMs;
    }

    /** See {@link PartitionLog#appendAsFollower}. */
    AppendResult run() {
        String unusable = state.whyUnusable();
        if (unusable != null) {
            return AppendResult.refused(Errors.KAFKA_STORAGE_ERROR, unusable);
        }
        IOException notCheckpointed = state.notCheckpointed;
        if (notCheckpointed != null) {
            return AppendResult.diskFailed(notCheckpointed);
        }
        if (fetched.whyCorrupt() != null) {
            return corrupt(fetched.whyCorrupt());
        }
        if (fetched.isEmpty()) {
            return AppendResult.NOTHING;
        }
        long first = fetched.firstOffset();
        long last = fetched.lastOffset();
        if (first < state.logEndOffset && !startsInsideBatch()) {
            return corrupt("the fetched records begin at offset " + first + ", the log ends at " + state.logEndOffset);
        }
        try {
            state.recentBatches.restore();
            long start = state.logStartOffset();
            if (first < state.logEndOffset) {
                truncation.startAt(first, nowMs);
            }
            if (fetched.sizeBytes() <= state.settings.segment().bytes() && last - first <= Integer.MAX_VALUE) {
                append(fetched.bytes(), first, last, fetched.maxTimestampMs());
            } else {
                appendOneByOne(fetched.bytes());
            }
            truncation.raiseStart(start);
        } catch (IOException e) {
            return writer.diskFailed(e);
        }
        return AppendResult.written(first, last, -1, flush.isOverdue());
    }

    /**
     * The leader's log may start in the middle of a batch. An empty follower that starts there gets the whole batch:
     * its file then starts with that batch, and its log start offset does not change.
     */
    private boolean startsInsideBatch() {
        return state.logStartOffset() == state.logEndOffset && fetched.lastOffset() >= state.logEndOffset;
    }

    private AppendResult corrupt(String why) {
        return AppendResult.refused(Errors.CORRUPT_MESSAGE, "records fetched for " + state.topicPartition + ": " + why);
    }

    private void append(ByteBuffer bytes, long first, long last, long maxTimestampMs) throws IOException {
        Segment segment = writer.segmentFor(
                PlannedWrite.of(new FetchedRecords(bytes, first, last, maxTimestampMs, fetched.aborts(), null), nowMs));
        segment.append(bytes);
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2) {
                writer.assignEpoch(batch.partitionLeaderEpoch(), batch.baseOffset());
            }
            writer.written(batch, segment, nowMs);
        }
        writer.publish(last + 1);
    }

    /** Appends more bytes or offsets than one segment can hold. The segments end where they are full. */
    private void appendOneByOne(ByteBuffer bytes) throws IOException {
        int position = 0;
        for (MutableRecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
            int size = batch.sizeInBytes();
            append(
                    bytes.slice(position, size),
                    FetchedRecords.baseOffset(batch),
                    batch.lastOffset(),
                    batch.maxTimestamp());
            position += size;
        }
    }
}
