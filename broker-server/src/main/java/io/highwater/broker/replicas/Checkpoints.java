package io.highwater.broker.replicas;

import io.highwater.storage.dir.LogDirectory;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** The contents of a directory's checkpoint files; 0 for logs that are not in them. */
record Checkpoints(
        Map<TopicPartition, Long> recoveryPoints,
        Map<TopicPartition, Long> logStarts,
        Map<TopicPartition, Long> highWatermarks,
        Map<TopicPartition, Long> firstDirtyOffsets) {
    static Checkpoints of(LogDirectory directory) {
        return new Checkpoints(
                directory.recoveryPoints().readOrEmpty(),
                directory.logStartOffsets().readOrEmpty(),
                directory.highWatermarks().readOrEmpty(),
                directory.cleanerOffsets().readOrEmpty());
    }

    /** Whether they are what a clean stop writes for a log that ends here. */
    boolean confirmEnd(TopicPartition partition, long logEndOffset) {
        return recoveryPoints.getOrDefault(partition, -1L) == logEndOffset;
    }

    ClosedLog of(TopicPartition partition, boolean clean) {
        return new ClosedLog(
                recoveryPoints.getOrDefault(partition, 0L),
                logStarts.getOrDefault(partition, 0L),
                highWatermarks.getOrDefault(partition, 0L),
                firstDirtyOffsets.getOrDefault(partition, 0L),
                clean,
                null);
    }
}
