package io.highwater.storage.segment;

import java.util.Iterator;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.AbstractIterator;

/**
 * Goes through batches that may be bad, and throws a {@link CorruptRecordException} for each impossible length. In
 * Kafka's own iterator, the twelve largest lengths overflow. Hot.
 */
public final class BatchIterator extends AbstractIterator<MutableRecordBatch> {
    private final Iterator<MutableRecordBatch> batches;

    public BatchIterator(MemoryRecords records) {
        batches = records.batchIterator();
    }

    /** For a loop. */
    public static Iterable<MutableRecordBatch> over(MemoryRecords records) {
        return () -> new BatchIterator(records);
    }

    @Override
    protected MutableRecordBatch makeNext() {
        try {
            return batches.hasNext() ? withWholeHeader(batches.next()) : allDone();
        } catch (IllegalArgumentException e) {
            throw new CorruptRecordException("a batch declares more than " + Integer.MAX_VALUE + " bytes", e);
        }
    }

    /** Kafka's iterator asks only for the length of the oldest format. */
    private static MutableRecordBatch withWholeHeader(MutableRecordBatch batch) {
        if (batch.magic() >= RecordBatch.MAGIC_VALUE_V2 && batch.sizeInBytes() < BatchHeader.SIZE) {
            throw new CorruptRecordException("a batch of " + batch.sizeInBytes() + " bytes is shorter than its header");
        }
        return batch;
    }
}
