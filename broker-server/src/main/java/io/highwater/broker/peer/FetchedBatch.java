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
 * @param unmarkedEndOffset the next marker of its producer in the response, or else the end of the response
 */
public record FetchedBatch(
        ByteBuffer bytes, long endOffset, @Nullable Outcome outcome, long unmarkedEndOffset) {
    /** What had become of a transaction when its record was read. */
    public enum Outcome {
        COMMITTED,
        ABORTED,
        OPEN,
        /** The fetch alone does not tell. A search then looks further. */
        UNKNOWN
    }

    private record Marker(long offset, Outcome outcome) {}

    /**
     * The whole batches of a response.
     *
     * @param stableOffset the response lists the aborted transactions below it, and all others there are committed
     * @param markersEndOffset above the stable offset, only the markers before this offset count
     */
    public static List<FetchedBatch> of(PartitionData data, long stableOffset, long markersEndOffset) {
        MemoryRecords records = (MemoryRecords) FetchResponse.recordsOrFail(data);
        List<RecordBatch> batches = new ArrayList<>();
        records.batches().forEach(batches::add);
        Map<Long, Marker> byProducer = abortedAtEnd(data, batches);
        // Backward, so that each marker comes before the batches that it decides.
        Collections.reverse(batches);
        List<FetchedBatch> all = new ArrayList<>();
        int position = records.validBytes();
        for (RecordBatch batch : batches) {
            if (batch.isControlBatch()) {
                byProducer.put(batch.producerId(), new Marker(batch.baseOffset(), ofMarker(batch)));
            }
            Marker marker = byProducer.get(batch.producerId());
            boolean isStable = batch.baseOffset() < stableOffset;
            Outcome otherwise = isStable ? Outcome.COMMITTED : Outcome.UNKNOWN;
            Outcome outcome =
                    marker != null && (isStable || marker.offset < markersEndOffset) ? marker.outcome : otherwise;
            position -= batch.sizeInBytes();
            all.add(new FetchedBatch(
                    records.buffer().slice(position, batch.sizeInBytes()),
                    batch.nextOffset(),
                    batch.isTransactional() ? outcome : null,
                    Math.min(
                            marker == null ? Long.MAX_VALUE : marker.offset,
                            batches.get(0).nextOffset())));
        }
        Collections.reverse(all);
        return all;
    }

    /** For the fields of its header. */
    public RecordBatch header() {
        return MemoryRecords.readableRecords(bytes).firstBatch();
    }

    /** The producers of aborted transactions whose markers come after these batches. */
    private static Map<Long, Marker> abortedAtEnd(PartitionData data, List<RecordBatch> batches) {
        Map<Long, Long> lastMarkers = new HashMap<>();
        Map<Long, Long> lastRecords = new HashMap<>();
        batches.forEach(
                each -> (each.isControlBatch() ? lastMarkers : lastRecords).put(each.producerId(), each.lastOffset()));
        Map<Long, Marker> aborted = new HashMap<>();
        if (data.abortedTransactions() != null) {
            for (var each : data.abortedTransactions()) {
                if (each.firstOffset() > lastMarkers.getOrDefault(each.producerId(), -1L)
                        && each.firstOffset() <= lastRecords.getOrDefault(each.producerId(), -1L)) {
                    aborted.put(each.producerId(), new Marker(Long.MAX_VALUE, Outcome.ABORTED));
                }
            }
        }
        return aborted;
    }

    /** Compaction empties a marker only when no record of its transaction is left. */
    private static Outcome ofMarker(RecordBatch marker) {
        var records = marker.iterator();
        return records.hasNext() && ControlRecordType.parse(records.next().key()) == ControlRecordType.ABORT
                ? Outcome.ABORTED
                : Outcome.COMMITTED;
    }
}
