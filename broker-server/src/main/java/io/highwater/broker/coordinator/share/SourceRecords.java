package io.highwater.broker.coordinator.share;

import io.highwater.broker.limits.memory.HeapBound;
import io.highwater.broker.partition.Partition;
import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.codec.Codecs;
import io.highwater.storage.validation.RecordWeights;
import java.util.Collections;
import java.util.Iterator;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Finds the records that dead letters copy. It decompresses one at a time, because those of one batch can be larger
 * than the heap. Waits for the disk.
 */
final class SourceRecords implements AutoCloseable {
    private static final int READ_BYTES = 256 << 10;

    /** A larger record hides the rest of its batch too. */
    private static final int MAX_RECORD_BYTES = (int) HeapBound.DEAD_LETTER.bytes();

    private final Partition source;
    private Iterator<MutableRecordBatch> batches = Collections.emptyIterator();

    /** Of the current batch; null once they cannot be read. */
    private @Nullable CloseableIterator<Record> records;

    private long batchLastOffset = -1;
    private @Nullable Record current;

    SourceRecords(Partition source) {
        this.source = source;
    }

    /** Null if it is too large, its codec cannot load, or retention or compaction has removed it. Offsets must ascend. */
    @Nullable
    Record at(long offset) {
        if (offset > batchLastOffset && !openBatch(offset)) {
            if (!read(offset) || !openBatch(offset)) {
                return null;
            }
        }
        try {
            while ((current == null || current.offset() < offset) && records != null && records.hasNext()) {
                current = records.next();
            }
        } catch (InvalidRecordException tooLarge) {
            close();
        }
        return current != null && current.offset() == offset ? current : null;
    }

    @Override
    public void close() {
        if (records != null) {
            records.close();
            records = null;
        }
    }

    private boolean read(long offset) {
        try {
            batches = source.reads().readToLoad(offset, READ_BYTES).batchIterator();
            return true;
        } catch (OffsetOutOfRangeException notOnDisk) {
            MemoryRecords remote = source.remote().readIfCached(offset, READ_BYTES);
            batches = remote == null ? Collections.emptyIterator() : remote.batchIterator();
            return remote != null;
        }
    }

    private boolean openBatch(long offset) {
        close();
        while (batches.hasNext()) {
            MutableRecordBatch batch = batches.next();
            if (batch.lastOffset() >= offset) {
                batchLastOffset = batch.lastOffset();
                try {
                    Codecs.requireForRecords(batch);
                    // Kafka's limit counts the bytes of a record, but not what its headers become.
                    records = RecordWeights.of(batch).mostHeaderBytes() > MAX_RECORD_BYTES
                            ? null
                            : batch.streamingIterator(BufferSupplier.NO_CACHING, MAX_RECORD_BYTES);
                } catch (CodecUnavailableException logged) {
                    records = null; // a letter without a copy still says where the record is
                }
                return true;
            }
        }
        return false;
    }
}
