package io.highwater.broker.peer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

/**
 * One batch of a fetch response.
 *
 * @param endOffset exclusive
 * @param outcome of its transaction; null without one
 */
public record FetchedBatch(
        ByteBuffer bytes, long endOffset, @Nullable Outcome outcome) {
    /** What had become of a transaction when its record was read. */
    public enum Outcome {
        COMMITTED,
        ABORTED,
        OPEN,
        /** It is open, or behind an open one, and the fetch has not reached its end. */
        UNKNOWN
    }

    /** The whole batches of a response; {@code isStable} if that answers a fetch with read_committed. */
    public static List<FetchedBatch> of(PartitionData data, boolean isStable) {
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        List<RecordBatch> batches = new ArrayList<>();
        records.batches().forEach(batches::add);
        Map<Long, Outcome> byProducer = isStable ? abortedAtEnd(data, batches) : openAtEnd(data, batches);
        Outcome otherwise = isStable ? Outcome.COMMITTED : Outcome.UNKNOWN;
        // Backward, so that each marker comes before the batches that it decides.
        Collections.reverse(batches);
        List<FetchedBatch> all = new ArrayList<>();
        int position = records.validBytes();
        for (RecordBatch batch : batches) {
            if (batch.isControlBatch()) {
                byProducer.put(batch.producerId(), ofMarker(batch));
            }
            position -= batch.sizeInBytes();
            all.add(new FetchedBatch(
                    records.buffer().slice(position, batch.sizeInBytes()),
                    batch.nextOffset(),
                    batch.isTransactional() ? byProducer.getOrDefault(batch.producerId(), otherwise) : null));
        }
        Collections.reverse(all);
        return all;
    }

    /** The producers of aborted transactions whose markers come after these batches. */
    private static Map<Long, Outcome> abortedAtEnd(PartitionData data, List<RecordBatch> batches) {
        Map<Long, Long> lastMarkers = new HashMap<>();
        Map<Long, Long> lastRecords = new HashMap<>();
        batches.forEach(
                each -> (each.isControlBatch() ? lastMarkers : lastRecords).put(each.producerId(), each.lastOffset()));
        Map<Long, Outcome> aborted = new HashMap<>();
        if (data.abortedTransactions() != null) {
            for (var each : data.abortedTransactions()) {
                if (each.firstOffset() > lastMarkers.getOrDefault(each.producerId(), -1L)
                        && each.firstOffset() <= lastRecords.getOrDefault(each.producerId(), -1L)) {
                    aborted.put(each.producerId(), Outcome.ABORTED);
                }
            }
        }
        return aborted;
    }

    /** The producers that cannot have a marker after these batches. */
    private static Map<Long, Outcome> openAtEnd(PartitionData data, List<RecordBatch> batches) {
        Map<Long, Outcome> open = new HashMap<>();
        for (RecordBatch batch : batches) {
            boolean reachesEnd = batches.get(batches.size() - 1).nextOffset() >= data.highWatermark();
            if (batch.isTransactional() && (reachesEnd || batch.baseOffset() == data.lastStableOffset())) {
                open.put(batch.producerId(), Outcome.OPEN);
            }
        }
        return open;
    }

    /** Compaction empties a marker only when no record of its transaction is left. */
    private static Outcome ofMarker(RecordBatch marker) {
        var records = marker.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT
                ? Outcome.ABORTED
                : Outcome.COMMITTED;
    }
}
