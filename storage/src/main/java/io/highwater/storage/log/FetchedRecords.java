package io.highwater.storage.log;

import io.highwater.storage.producer.TransactionMarker;
import java.nio.ByteBuffer;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Records fetched from a leader, checked before the partition's lock is taken: the check reads every byte and does not
 * need the log.
 *
 * @param bytes complete valid batches; may be empty
 * @param firstOffset of the first batch, -1 if there is none
 * @param lastOffset of the last batch (inclusive), -1 if there is none
 * @param maxTimestampMs the largest timestamp, -1 if there is none
 * @param aborts whether one of them is the marker of an aborted transaction
 * @param whyCorrupt what is wrong, so that none of the records are used; null if they are valid
 */
public record FetchedRecords(
        ByteBuffer bytes,
        long firstOffset,
        long lastOffset,
        long maxTimestampMs,
        boolean aborts,
        @Nullable String whyCorrupt) {

    /**
     * Checks fetched records. Batches from the first one with an epoch above {@code leaderEpoch} on are left out; an
     * incomplete batch at the end is ignored.
     *
     * @param leaderEpoch the leader epoch in which the records were fetched
     */
    public static FetchedRecords of(MemoryRecords records, int leaderEpoch) {
        long firstOffset = -1;
        long lastOffset = -1;
        long maxTimestampMs = -1;
        int validBytes = 0;
        boolean aborts = false;
        try {
            for (MutableRecordBatch batch : records.batches()) {
                if (batch.partitionLeaderEpoch() > leaderEpoch) {
                    break; // of a newer leader: it will be fetched again in its epoch
                }
                long base = baseOffset(batch);
                if (base <= lastOffset || batch.lastOffset() < base) {
                    return corrupt("offsets " + base + " to " + batch.lastOffset() + " follow " + lastOffset);
                }
                batch.ensureValid();
                if (validBytes == 0) {
                    firstOffset = base;
                }
                lastOffset = batch.lastOffset();
                maxTimestampMs = Math.max(maxTimestampMs, batch.maxTimestamp());
                validBytes += batch.sizeInBytes();
                aborts |= TransactionMarker.isAbort(batch);
            }
        } catch (RuntimeException e) {
            // Any exception means corrupt bytes: the loop uses nothing else.
            return corrupt(e.toString());
        }
        return new FetchedRecords(
                records.buffer().slice(0, validBytes), firstOffset, lastOffset, maxTimestampMs, aborts, null);
    }

    /** First offset of a batch; of an old batch its last one, which is all that its header has. */
    static long baseOffset(RecordBatch batch) {
        return batch.magic() >= RecordBatch.MAGIC_VALUE_V2 ? batch.baseOffset() : batch.lastOffset();
    }

    /** Whether there are no records, and nothing is wrong. */
    public boolean isEmpty() {
        return lastOffset < 0 && whyCorrupt == null;
    }

    /** Whether a record between {@code fetchOffset} and {@link #lastOffset} is missing, as after a compaction. */
    public boolean hasGapsFrom(long fetchOffset) {
        long next = fetchOffset;
        for (RecordBatch batch :
                MemoryRecords.readableRecords(bytes.duplicate()).batches()) {
            Integer count = batch.countOrNull(); // old formats have none
            if (batch.lastOffset() - next >= (count == null ? 1 : count)) {
                return true;
            }
            next = batch.nextOffset();
        }
        return false;
    }

    /** The same in memory of its own, for use after the response has been released. */
    public FetchedRecords copy() {
        ByteBuffer own = ByteBuffer.allocate(sizeBytes()).put(bytes.duplicate()).flip();
        return new FetchedRecords(own, firstOffset, lastOffset, maxTimestampMs, aborts, whyCorrupt);
    }

    int sizeBytes() {
        return bytes.limit();
    }

    private static FetchedRecords corrupt(String why) {
        return new FetchedRecords(ByteBuffer.allocate(0), -1, -1, -1, false, why);
    }
}
