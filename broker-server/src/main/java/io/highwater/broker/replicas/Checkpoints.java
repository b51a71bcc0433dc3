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

    /** Whether they have an entry for a log, even of 0. A clean stop writes two for each. */
    boolean mention(TopicPartition partition) {
        return recoveryPoints.containsKey(partition) || highWatermarks.containsKey(partition);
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
