package io.highwater.cli.verify;

import io.highwater.broker.boot.Reason;
import io.highwater.cli.client.AbortedTransactions;
import io.highwater.storage.codec.Codecs;
import java.io.IOException;
import java.util.Collections;
import java.util.Iterator;
import java.util.Objects;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Goes through the records that a replica had committed when the cursor was made, and skips what retention deletes meanwhile. Holds one response. With {@code read_uncommitted}, markers count as records.
 */
final class ReplicaCursor implements AutoCloseable {
    /** The offset behind the last record. */
    static final long END = Long.MAX_VALUE;

    private static final int MAX_FETCHES_WITHOUT_PROGRESS = 10;

    private final ReplicaSource source;
    private final IsolationLevel isolation;
    private final BufferSupplier buffers = BufferSupplier.create();
    private AbortedTransactions aborted = new AbortedTransactions(new FetchResponseData.PartitionData());
    private Iterator<? extends RecordBatch> batches = Collections.emptyIterator();
    private CloseableIterator<Record> records = CloseableIterator.wrap(Collections.emptyIterator());
    private @Nullable Record current;
    private long startOffset;
    private long endOffset = END;
    private long fetchOffset;
    private int fetchesWithoutProgress;

    /** The replica refuses an offset, or sends bad bytes. */
    static final class DamagedException extends IOException {
        private static final long serialVersionUID = 1L;

        final long offset;

        DamagedException(int brokerId, long offset, String cause) {
            super("broker " + brokerId + " cannot serve offset " + offset + ": " + cause);
            this.offset = offset;
        }
    }

    /** Stands at the first record from {@code from} on. */
    ReplicaCursor(ReplicaSource source, IsolationLevel isolation, long from) throws IOException {
        this.source = source;
        this.isolation = isolation;
        this.startOffset = from;
        this.fetchOffset = from;
        advance();
    }

    int brokerId() {
        return source.brokerId();
    }

    /** Records below it may have been skipped. */
    long startOffset() {
        return startOffset;
    }

    long endOffset() {
        return endOffset;
    }

    long offset() {
        return current == null ? END : current.offset();
    }

    Record record() {
        return Objects.requireNonNull(current);
    }

    void advance() throws IOException {
        long from = current == null ? startOffset : current.offset() + 1;
        current = null;
        try {
            while (current == null && (records.hasNext() || fetchOffset < endOffset)) {
                if (records.hasNext()) {
                    Record next = records.next();
                    current = next.offset() >= from ? next : null;
                } else if (batches.hasNext()) {
                    open(batches.next());
                } else {
                    fetch();
                }
            }
        } catch (CorruptRecordException | InvalidRecordException e) {
            throw new DamagedException(brokerId(), fetchOffset, Reason.of(e));
        }
    }

    private void open(RecordBatch batch) {
        batch.ensureValid();
        if (batch.nextOffset() > fetchOffset) {
            fetchOffset = batch.nextOffset();
            fetchesWithoutProgress = 0;
        }
        if (isolation == IsolationLevel.READ_UNCOMMITTED || aborted.isVisible(batch)) {
            records.close();
            Codecs.requireForRecords(batch);
            records = batch.streamingIterator(buffers);
        }
    }

    private void fetch() throws IOException {
        if (++fetchesWithoutProgress > MAX_FETCHES_WITHOUT_PROGRESS) {
            throw new IOException("broker " + brokerId() + " sends no records at offset " + fetchOffset);
        }
        FetchResponseData.PartitionData data = source.fetch(fetchOffset, isolation);
        Errors error = Errors.forCode(data.errorCode());
        switch (error) {
            case NONE -> accept(data);
            case OFFSET_OUT_OF_RANGE -> {
                startOffset = Math.max(startOffset, source.logStartOffset());
                fetchOffset = Math.max(fetchOffset, startOffset);
            }
            case KAFKA_STORAGE_ERROR, CORRUPT_MESSAGE ->
                throw new DamagedException(brokerId(), fetchOffset, error.name());
            default ->
                throw new IOException("broker " + brokerId() + " answers " + error + " at offset " + fetchOffset);
        }
    }

    private void accept(FetchResponseData.PartitionData data) {
        startOffset = Math.max(startOffset, data.logStartOffset());
        if (endOffset == END) {
            endOffset = isolation == IsolationLevel.READ_COMMITTED ? data.lastStableOffset() : data.highWatermark();
        }
        aborted = new AbortedTransactions(data);
        batches = FetchResponse.recordsOrFail(data).batches().iterator();
    }

    @Override
    public void close() {
        records.close();
    }
}
