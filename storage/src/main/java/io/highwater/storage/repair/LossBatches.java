package io.highwater.storage.repair;

import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.BatchHeader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * What stands in the place of lost records: empty batches, as compaction leaves them, which all clients skip and
 * followers copy. Abort markers that the index remembers are written again, so that their records stay hidden.
 */
public final class LossBatches {
    private LossBatches() {}

    /** @param aborted the segment's transaction index */
    static List<ByteBuffer> of(Hole lost, List<LeaderEpoch> epochs, List<AbortedTxn> aborted) {
        NavigableMap<Long, Integer> epochFrom = new TreeMap<>(Map.of(0L, RecordBatch.NO_PARTITION_LEADER_EPOCH));
        epochs.forEach(epoch -> epochFrom.put(epoch.startOffset(), epoch.epoch()));
        NavigableMap<Long, Long> abortedAt = new TreeMap<>();
        aborted.forEach(txn -> abortedAt.put(txn.lastOffset(), txn.producerId()));

        List<ByteBuffer> batches = new ArrayList<>();
        for (long offset = lost.firstOffset(); offset < lost.endOffset(); ) {
            int epoch = Objects.requireNonNull(epochFrom.floorEntry(offset)).getValue();
            Long producerId = abortedAt.get(offset);
            long end = producerId != null
                    ? offset + 1
                    : Math.min(lost.endOffset(), Math.min(next(epochFrom, offset), next(abortedAt, offset)));
            batches.add(producerId != null ? abortMarker(offset, epoch, producerId) : empty(offset, end, epoch));
            offset = end;
        }
        return batches;
    }

    private static long next(NavigableMap<Long, ?> byOffset, long offset) {
        return Objects.requireNonNullElse(byOffset.higherKey(offset), Long.MAX_VALUE);
    }

    /** The epochs of producer and coordinator are unknown; the lowest ones fence nobody. */
    private static ByteBuffer abortMarker(long offset, int leaderEpoch, long producerId) {
        EndTransactionMarker marker = new EndTransactionMarker(ControlRecordType.ABORT, 0);
        return MemoryRecords.withEndTransactionMarker(
                        offset, RecordBatch.NO_TIMESTAMP, leaderEpoch, producerId, (short) 0, marker)
                .buffer();
    }

    /** A batch without records for the offsets in [firstOffset, endOffset), which must fit into one. */
    public static ByteBuffer empty(long firstOffset, long endOffset, int leaderEpoch) {
        ByteBuffer batch = ByteBuffer.allocate(BatchHeader.SIZE);
        DefaultRecordBatch.writeEmptyHeader(
                batch,
                RecordBatch.MAGIC_VALUE_V2,
                RecordBatch.NO_PRODUCER_ID,
                RecordBatch.NO_PRODUCER_EPOCH,
                RecordBatch.NO_SEQUENCE,
                firstOffset,
                endOffset - 1,
                leaderEpoch,
                TimestampType.CREATE_TIME,
                RecordBatch.NO_TIMESTAMP,
                false,
                false);
        return batch.flip();
    }
}
