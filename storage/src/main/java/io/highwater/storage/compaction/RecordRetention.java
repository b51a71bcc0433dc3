package io.highwater.storage.compaction;

import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.validation.BatchValidator;
import java.util.Map;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Which batches and records stay in a compacted log. Is asked for every batch in order, and then for its records. For
 * one thread.
 */
final class RecordRetention extends MemoryRecords.RecordFilter {
    private final OffsetMap newest;
    private final OpenTransactions transactions;
    private final Map<Long, LastBatch> lastBatches;
    private final long highWatermark;

    /** Whether tombstones stay in batches of old formats, which have no horizon of their own. */
    private boolean keepsOldTombstones;

    /** Tombstones and markers stay from this offset on, however old they are. */
    private long removableBelow;

    /** Behind the last tombstone or marker that was removed; 0 if none was. */
    private long removedBelow;

    /** Whether all records of the current batch are removed. */
    private boolean removesWholeBatch;

    /** Number of removed records without a key, which a compacted topic may not have. */
    private long withoutKey;

    /**
     * @param nowMs wall clock
     * @param tombstoneMs how long a tombstone stays after it was first met
     * @param lastBatches where each producer wrote last, by its id
     */
    RecordRetention(
            long nowMs,
            long tombstoneMs,
            OffsetMap newest,
            OpenTransactions transactions,
            Map<Long, LastBatch> lastBatches,
            long highWatermark) {
        super(nowMs, tombstoneMs);
        this.newest = newest;
        this.transactions = transactions;
        this.lastBatches = lastBatches;
        this.highWatermark = highWatermark;
    }

    void keepOldTombstones(boolean keep) {
        keepsOldTombstones = keep;
    }

    void removeOnlyBelow(long offset) {
        removableBelow = offset;
    }

    long removedBelow() {
        return removedBelow;
    }

    long withoutKey() {
        return withoutKey;
    }

    @Override
    protected BatchRetentionResult checkBatchRetention(RecordBatch batch) {
        batch.ensureValid(); // a rewritten batch gets a new checksum, which would hide the damage
        boolean superfluousMarker = batch.isControlBatch() && transactions.isSuperfluous(batch);
        removesWholeBatch = batch.isControlBatch()
                ? superfluousMarker && batch.deleteHorizonMs().isPresent() && removes(batch, batch.lastOffset())
                : transactions.isAborted(batch);
        return new BatchRetentionResult(retention(batch), superfluousMarker);
    }

    /**
     * An empty batch stays for a producer's epoch and sequence, and for the log's end, which all replicas must agree
     * about. A copy's gap also stays at the end of the compacted range: a power loss can take all behind it, and no reader
     * would reach the end of a log that ends with a hole.
     */
    private BatchRetention retention(RecordBatch batch) {
        boolean endsCopiedRange = batch.producerId() >= BatchValidator.FIRST_PLACING_PRODUCER_ID
                && batch.nextOffset() >= newest.endOffset();
        if (isLastOfProducer(batch) || batch.nextOffset() == highWatermark || endsCopiedRange) {
            return BatchRetention.RETAIN_EMPTY;
        }
        return removesWholeBatch ? BatchRetention.DELETE : BatchRetention.DELETE_EMPTY;
    }

    private boolean isLastOfProducer(RecordBatch batch) {
        LastBatch last = batch.hasProducerId() ? lastBatches.get(batch.producerId()) : null;
        if (last == null) {
            return false;
        }
        return last.lastOffset() >= 0
                ? last.lastOffset() == batch.lastOffset()
                : batch.isControlBatch() && last.producerEpoch() == batch.producerEpoch();
    }

    @Override
    protected boolean shouldRetainRecord(RecordBatch batch, Record record) {
        if (removesWholeBatch) {
            return false;
        }
        if (batch.isControlBatch() || record.offset() >= newest.endOffset()) {
            return true;
        }
        if (!record.hasKey()) {
            withoutKey++;
            return false;
        }
        return !newest.isReplaced(record) && (record.hasValue() || !removes(batch, record.offset()));
    }

    /** Decides about the tombstone or marker at an offset, and notes its removal. */
    private boolean removes(RecordBatch batch, long offset) {
        boolean isRemoved = offset < removableBelow && !isTombstoneKept(batch);
        removedBelow = isRemoved ? offset + 1 : removedBelow;
        return isRemoved;
    }

    private boolean isTombstoneKept(RecordBatch batch) {
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            return keepsOldTombstones;
        }
        return batch.deleteHorizonMs().isEmpty()
                || currentTime < batch.deleteHorizonMs().getAsLong();
    }
}
