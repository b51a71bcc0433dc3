package io.highwater.storage.log;

import io.highwater.storage.segment.OpenSegments;
import java.nio.file.Path;
import org.apache.kafka.common.TopicPartition;

/**
 * What {@link PartitionLog#open} needs to know.
 *
 * @param directory the partition's directory; created if it is missing
 * @param topicPartition the partition of the log
 * @param settings of the topic
 * @param logStartOffset from the log directory's checkpoint, 0 if it has none
 * @param recoveryPoint from the log directory's checkpoint, 0 if it has none: all below it was flushed
 * @param firstDirtyOffset from the log directory's checkpoint, 0 if it has none: all below it has been compacted
 * @param cleanShutdown whether the log directory was shut down cleanly, so that the log needs no recovery
 * @param producerExpirationMs {@code producer.id.expiration.ms}
 * @param openSegments of all logs of the broker
 * @param progress notified during a recovery
 */
public record LogOpenOptions(
        Path directory,
        TopicPartition topicPartition,
        LogSettings settings,
        long logStartOffset,
        long recoveryPoint,
        long firstDirtyOffset,
        boolean cleanShutdown,
        long producerExpirationMs,
        OpenSegments openSegments,
        RecoveryProgress progress) {

    /** Whether the log is compacted, or is known to have been. */
    boolean isCompacted() {
        return settings.compaction().compact() || firstDirtyOffset > 0;
    }

    /** Is notified during a recovery, which may take minutes; called on the thread that opens the log. */
    @FunctionalInterface
    public interface RecoveryProgress {
        /** Ignores all notifications. */
        RecoveryProgress NONE = (topicPartition, recovered, total) -> {};

        /** {@code recovered} of the {@code total} segments that have to be recovered are done. */
        void onSegment(TopicPartition topicPartition, int recovered, int total);
    }
}
