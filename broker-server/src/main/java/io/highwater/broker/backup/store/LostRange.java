package io.highwater.broker.backup.store;

import java.util.Collections;
import java.util.SortedMap;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Offsets of one partition that a backup cannot give back.
 *
 * @param to exclusive; {@link #UNKNOWN} if the index is lost, and with it the whole log
 * @param openTransactions their first offsets, by producer id. Their markers may have been in this range, so nobody
 *     knows whether their earlier records were committed, and these are lost too
 */
public record LostRange(String topic, int partition, long from, long to, SortedMap<Long, Long> openTransactions) {
    /** See {@link #to}. */
    public static final long UNKNOWN = -1;

    /** Whether a piece of this partition is in the range. */
    public boolean covers(LogIndex.Piece piece) {
        return from < piece.to() && piece.to() <= to;
    }

    /** Whether a batch of this partition is whole, but belongs to one of the open transactions. */
    public boolean leavesInDoubt(RecordBatch batch) {
        return batch.isTransactional()
                && batch.lastOffset() < from
                && batch.lastOffset() >= openTransactions.getOrDefault(batch.producerId(), Long.MAX_VALUE);
    }

    /** For an operator. */
    public String sentence() {
        return "Lost: " + topic + "-" + partition
                + (to == UNKNOWN ? ", all offsets" : ", offsets " + from + " to " + (to - 1))
                + (openTransactions.isEmpty()
                        ? ""
                        : ", and from offset " + Collections.min(openTransactions.values())
                                + " on the records of transactions that were open there")
                + (Topic.isInternal(topic) ? ". Some groups have older committed offsets, or none." : ".");
    }
}
