package io.highwater.broker.api.share;

import io.highwater.coordination.delivery.LogBatches;
import io.highwater.storage.codec.FirstOffset;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.BatchIterator;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.AbstractIterator;
import org.jspecify.annotations.Nullable;

/**
 * Walks over the batches that were read. It ends before a damaged one, whose records Java's consumer would reject for
 * good, and before offsets that cannot be right, which checksums do not cover. The log checks and repairs what is read
 * repeatedly.
 */
final class SliceBatches implements LogBatches {
    private static final int COPY_BYTES = 8 << 10;

    private final ByteBuffer slice;
    private final AbstractIterator<MutableRecordBatch> batches;
    private final byte[] copy;
    private final long endOffset;
    private final Map<Long, List<AbortedTxn>> abortedByProducer;

    /** Those that were passed, in order. */
    private final List<Passed> passed = new ArrayList<>();

    private Passed current = new Passed(-1, -1, 0, 0);
    private boolean isDeliverable;

    private record Passed(long firstOffset, long lastOffset, int start, int end) {}

    /**
     * @param endOffset all batches lie below it
     * @param aborted null if the group reads uncommitted records too
     */
    SliceBatches(ByteBuffer slice, long endOffset, @Nullable List<AbortedTxn> aborted) {
        this.slice = slice.slice();
        this.batches = new BatchIterator(MemoryRecords.readableRecords(slice.slice()));
        this.copy = new byte[Math.min(COPY_BYTES, slice.remaining())];
        this.endOffset = endOffset;
        this.abortedByProducer = aborted == null || aborted.isEmpty()
                ? Map.of()
                : aborted.stream().collect(Collectors.groupingBy(AbortedTxn::producerId));
    }

    @Override
    public boolean next() {
        try {
            if (!batches.hasNext()) {
                return false;
            }
            RecordBatch batch = batches.next();
            long first = FirstOffset.of(batch);
            long last = batch.lastOffset();
            if (first <= current.lastOffset()
                    || last < first
                    || last >= endOffset
                    || overlapsNext(last)
                    || !isIntact(batch, current.end())) {
                return false;
            }
            current = new Passed(first, last, current.end(), current.end() + batch.sizeInBytes());
            passed.add(current);
            isDeliverable = !batch.isControlBatch() && !Objects.equals(batch.countOrNull(), 0) && !isAborted(batch);
            return true;
        } catch (KafkaException damaged) {
            return false;
        }
    }

    @Override
    public long firstOffset() {
        return current.firstOffset();
    }

    @Override
    public long lastOffset() {
        return current.lastOffset();
    }

    @Override
    public boolean isDeliverable() {
        return isDeliverable;
    }

    /** The position of the passed batch with this offset. */
    int startOfBatch(long offset) {
        return containing(offset).start();
    }

    /** The position behind the passed batch with this offset. */
    int endOfBatch(long offset) {
        return containing(offset).end();
    }

    private Passed containing(long offset) {
        for (Passed batch : passed) {
            if (batch.lastOffset() >= offset) {
                return batch;
            }
        }
        throw new IllegalStateException("no batch has the acquired offset " + offset);
    }

    /** On a copy: if the file has been cut, copying throws, but a checksum of the mapped bytes kills the JVM. */
    private boolean isIntact(RecordBatch batch, int start) {
        if (batch.magic() < RecordBatch.MAGIC_VALUE_V2) {
            return true;
        }
        CRC32C crc = new CRC32C();
        int end = start + batch.sizeInBytes();
        for (int at = start + DefaultRecordBatch.CRC_OFFSET + Integer.BYTES; at < end; at += copy.length) {
            int length = Math.min(copy.length, end - at);
            slice.get(at, copy, 0, length);
            crc.update(copy, 0, length);
        }
        return crc.getValue() == batch.checksum();
    }

    private boolean overlapsNext(long lastOffset) {
        return batches.hasNext() && batches.peek().lastOffset() <= lastOffset;
    }

    private boolean isAborted(RecordBatch batch) {
        if (!batch.isTransactional()) {
            return false;
        }
        for (AbortedTxn txn : abortedByProducer.getOrDefault(batch.producerId(), List.of())) {
            if (txn.firstOffset() <= batch.baseOffset() && batch.baseOffset() <= txn.lastOffset()) {
                return true;
            }
        }
        return false;
    }
}
