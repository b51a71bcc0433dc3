package io.highwater.broker.partition;

import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.LogSlice;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;

/** A read of one partition from tiered storage. It goes on into the cache if its reader stops waiting. Any thread. */
public final class RemoteRead {
    private final long offset;
    private final PartitionReads reads;
    private final CompletableFuture<Optional<RemoteLogs.Records>> result;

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
            return reads.withWatermarks(Errors.NONE, LogSlice.empty(offset, -1, -1), null);
        }
        ByteBuffer batches = records.batches();
        int firstBytes = batches.hasRemaining() ? BatchHeader.sizeInBytes(batches, 0) : 0;
        int maxBytes = spec.minOneBatch() ? Math.max(firstBytes, spec.maxBytes()) : spec.maxBytes();
        int sizeBytes = firstBytes > maxBytes ? 0 : Math.min(batches.remaining(), maxBytes);
        return reads.withWatermarks(Errors.NONE, LogSlice.of(offset, batches.slice(0, sizeBytes)), records.aborted());
    }
}
