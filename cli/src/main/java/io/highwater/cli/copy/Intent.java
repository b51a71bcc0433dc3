package io.highwater.cli.copy;

import io.highwater.cli.transfer.Lane;
import io.highwater.cli.transfer.NewBatch;
import io.highwater.cli.transfer.Step;
import io.highwater.storage.log.MoveState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.utils.internals.Crc32C;
import org.jspecify.annotations.Nullable;

/**
 * How a step of {@code redrive} is about to be sent. The lists have a number for each partition, in the order of the step.
 *
 * @param sequences the first one of each
 * @param ends no log has a batch of the step below these offsets; 0.10 stored none
 */
record Intent(long producerId, long fingerprint, List<Long> sequences, List<Long> ends) {
    private static final String FIELD = "intent";
    private static final String ENDS = "ends";

    /** Null if the entry says that its step is written. */
    static @Nullable Intent in(Map<String, List<Long>> entry) {
        List<Long> numbers = entry.get(FIELD);
        return numbers == null
                ? null
                : new Intent(
                        numbers.get(0),
                        numbers.get(1),
                        numbers.subList(2, numbers.size()),
                        entry.getOrDefault(ENDS, List.of()));
    }

    /**
     * Shows whether a step that was built again is the same, although compaction or retention has run since.
     *
     * @param hasTimeOfRun whether all records have one timestamp, which another run would choose differently
     */
    static long fingerprintOf(Step step, boolean hasTimeOfRun) {
        long hash = 0;
        for (var lane : step.batches().entrySet()) {
            hash = 31 * hash + lane.getKey().partition().partition();
            for (NewBatch batch : lane.getValue()) {
                int header = DefaultRecordBatch.RECORD_BATCH_OVERHEAD;
                hash = 31 * (31 * hash + batch.count()) + (hasTimeOfRun ? 0 : batch.baseTimestamp());
                hash = 31 * hash
                        + Crc32C.compute(batch.bytes(), header, batch.bytes().limit() - header);
            }
        }
        return hash;
    }

    /** The lane in which the step has written to a partition. */
    Lane laneOf(int index, TopicIdPartition partition) {
        return new Lane(
                partition,
                producerId,
                Lane.Kind.SHARED,
                MoveState.NONE,
                new Lane.Place(sequences.get(index), Lane.NONE, index < ends.size() ? ends.get(index) : 0));
    }

    Map<String, List<Long>> addedTo(Map<String, List<Long>> entry) {
        Map<String, List<Long>> whole = new TreeMap<>(entry);
        whole.put(
                FIELD,
                Stream.concat(Stream.of(producerId, fingerprint), sequences.stream())
                        .toList());
        whole.put(ENDS, ends);
        return whole;
    }
}
