package io.highwater.cli.restore;

import java.io.IOException;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** What a restore asks the leader of a partition. All calls go to one broker, and fail if that does not lead. */
interface PartitionLeader {
    /** After a failure: the next call looks for the leader again. */
    void forget();

    /** Returns when the appends that the leader has begun have moved its log end, as after a stall of its disk. */
    void awaitAppends() throws IOException, ExecutionException, InterruptedException;

    long logStart() throws IOException, ExecutionException, InterruptedException;

    /** Counts records that are not committed yet, which the high watermark does not. */
    long logEnd() throws IOException, ExecutionException, InterruptedException;

    /** Fails with an {@link IOException} until this offset is committed. */
    RecordBatch committedBatchAt(long offset) throws IOException, ExecutionException, InterruptedException;

    /** Fails with an {@link IOException} until the leader would keep the records as they are. */
    void checkSettings() throws IOException, ExecutionException, InterruptedException;

    /** Returns the offset of the first record, once it is committed. After a failure it may be stored or not. */
    long produce(MemoryRecords records) throws IOException, ExecutionException, InterruptedException;
}
