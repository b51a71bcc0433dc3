package io.highwater.cli.copy;

import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.Crc32C;

/**
 * The batches that are written between two entries of the {@link PositionTopic}. The same input gives the same step.
 *
 * @param hasTimeOfRun whether all records have one timestamp, which another run would choose differently
 */
record Step(Map<TopicIdPartition, List<NewBatch>> batches, boolean hasTimeOfRun) {
    /** About so many bytes are read for one step. They bound the memory, and what can be written twice. */
    static final int MAX_BYTES = 8 << 20;

    static Step of(Map<TopicIdPartition, PartitionBatches> partitions) throws IOException {
        Map<TopicIdPartition, List<NewBatch>> batches = new TreeMap<>(
                Comparator.comparing(TopicIdPartition::topicId).thenComparing(TopicIdPartition::partition));
        for (var each : partitions.entrySet()) {
            batches.put(each.getKey(), each.getValue().finish());
        }
        batches.values().removeIf(List::isEmpty);
        return new Step(batches, false);
    }

    Step withTimeOfRun() {
        return new Step(batches, true);
    }

    long records() {
        return batches.values().stream()
                .flatMap(List::stream)
                .mapToLong(NewBatch::count)
                .sum();
    }

    long sizeBytes() {
        return batches.values().stream()
                .flatMap(List::stream)
                .mapToLong(batch -> batch.bytes().limit())
                .sum();
    }

    /** Shows whether a step that was built again is the same, although compaction or retention has run since. */
    long fingerprint() {
        long hash = 0;
        for (var partition : batches.entrySet()) {
            hash = 31 * hash + partition.getKey().partition();
            for (NewBatch batch : partition.getValue()) {
                int header = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
                hash = 31 * (31 * hash + batch.count()) + (hasTimeOfRun ? 0 : batch.baseTimestamp());
                hash = 31 * hash
                        + Crc32C.compute(batch.bytes(), header, batch.bytes().limit() - header);
            }
        }
        return hash;
    }
}
