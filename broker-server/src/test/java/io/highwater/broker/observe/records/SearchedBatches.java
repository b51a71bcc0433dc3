package io.highwater.broker.observe.records;

import java.util.List;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Shows tests of other packages what the record search makes of a {@code read_committed} response. */
public final class SearchedBatches {
    private SearchedBatches() {}

    public static List<RecordBatch> notAborted(PartitionData data) {
        return FetchedBatch.of(data, true).stream()
                .filter(batch -> batch.outcome() != ShownRecord.Outcome.ABORTED)
                .map(batch -> MemoryRecords.readableRecords(batch.bytes()).firstBatch())
                .toList();
    }
}
