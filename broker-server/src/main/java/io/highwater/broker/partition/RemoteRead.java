package io.highwater.broker.partition;

import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.protocol.Errors;

/** A read of one partition from tiered storage. Must be closed; if unfinished, it still fills the cache. Any thread. */
public final class RemoteRead {
    private final long offset;
    private final PartitionReads reads;
    private final CompletableFuture<Optional<RemoteLogs.Records>> result;

    /** The reader until it closes this, and the slices that are not released. */
    private final AtomicInteger users = new AtomicInteger(1);
    /** Of the last outcome, unless the reader has said otherwise. */
    private volatile int takenBytes;

    RemoteRead(long offset, PartitionReads reads, CompletableFuture<Optional<RemoteLogs.Records>> result) {
        this.offset = offset;
        this.reads = reads;
        this.result = result;
    }

    /** The fetch offset. */
    public long offset() {
        return offset;
    }

    /** Whether the store has delivered. */
    public boolean hasRecords() {
        return result.isDone()
                && !result.isCompletedExceptionally()
                && result.join().isPresent();
    }

    /** Whether it has ended without records. */
    public boolean isInVain() {
        return result.isDone() && !hasRecords();
    }

    /** Not called after a failure: clients would ask again without a pause. */
    public void whenHasRecords(Runnable then) {
        var unused = result.thenAccept(records -> records.ifPresent(present -> then.run()));
    }

    /**
     * What there is by now. As in Kafka, a late store gives no records, and one that fails UNKNOWN_SERVER_ERROR.
     *
     * @param spec with the limits as they are now; other partitions may have used up the response meanwhile
     */
    public FetchOutcome outcome(FetchSpec spec) {
        if (result.isCompletedExceptionally()) {
            return FetchOutcome.refused(Errors.UNKNOWN_SERVER_ERROR);
        }
        RemoteLogs.Records records = hasRecords() ? result.join().orElseThrow() : null;
        if (records == null) {
            return reads.withWatermarks(LogSlice.empty(offset, -1, -1), null);
        }
        ByteBuffer batches = records.batches();
        int firstBytes = batches.hasRemaining() ? BatchHeader.sizeInBytes(batches, 0) : 0;
        int maxBytes = spec.minOneBatch() ? Math.max(firstBytes, spec.maxBytes()) : spec.maxBytes();
        int sizeBytes = firstBytes > maxBytes ? 0 : Math.min(batches.remaining(), maxBytes);
        takenBytes = sizeBytes;
        if (sizeBytes == 0) {
            return reads.withWatermarks(LogSlice.empty(offset, -1, -1), records.aborted());
        }
        users.incrementAndGet();
        return reads.withWatermarks(LogSlice.of(offset, batches.slice(0, sizeBytes), this::leave), records.aborted());
    }

    /** The reader uses only so many of the first bytes of the last outcome, and comes back for the rest. */
    public void onTaken(int sizeBytes) {
        takenBytes = sizeBytes;
    }

    /** Once, after the last {@link #outcome}. Their slices stay valid until they are released. */
    public void close() {
        if (takenBytes > 0) {
            result.join().orElseThrow().onTaken().accept(takenBytes);
        }
        leave();
    }

    private void leave() {
        if (users.decrementAndGet() == 0) {
            var unused = result.thenAccept(
                    records -> records.ifPresent(present -> present.release().run()));
        }
    }
}
