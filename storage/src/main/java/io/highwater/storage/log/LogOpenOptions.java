package io.highwater.storage.log;

import io.highwater.storage.damage.StoredOffsets;
import io.highwater.storage.dir.AsideFiles;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What {@link PartitionLog#open} needs to know.
 *
 * @param directory the partition's directory; created if it is missing
 * @param topicPartition the partition of the log
 * @param settings of the topic
 * @param logStartOffset from the log directory's checkpoint, 0 if it has none
 * @param recoveryPoint from the log directory's checkpoint, 0 if it has none: all below it was flushed
 * @param firstDirtyOffset from the log directory's checkpoint, 0 if it has none: all below it has been compacted
 * @param highWatermark from the log directory's checkpoint, 0 if it has none: all below it was committed
 * @param leaderEpoch the partition's current one; {@link Integer#MAX_VALUE} if it is not known
 * @param cleanShutdown whether the log directory was shut down cleanly, so that the log needs no recovery
 * @param producerExpirationMs {@code producer.id.expiration.ms}
 * @param openSegments of all logs of the broker
 * @param progress notified during a recovery
 * @param aside gets what the opening cuts off, if that may still be of use
 */
public record LogOpenOptions(
        Path directory,
        TopicPartition topicPartition,
        LogSettings settings,
        long logStartOffset,
        long recoveryPoint,
        long firstDirtyOffset,
        long highWatermark,
        int leaderEpoch,
        boolean cleanShutdown,
        long producerExpirationMs,
        OpenSegments openSegments,
        RecoveryProgress progress,
        Aside aside) {

    /** Whether the log is compacted, or is known to have been. */
    boolean isCompacted() {
        return settings.compaction().compact() || firstDirtyOffset > 0;
    }

    /** What the log directory has stored. A tiered log begins before its files, also just after tiering was switched off. */
    StoredOffsets stored() {
        boolean mayBeTiered = settings.tiering().enabled() || settings.tiering().deleteOnDisable();
        return new StoredOffsets(
                logStartOffset, recoveryPoint, highWatermark, isCompacted(), cleanShutdown, mayBeTiered);
    }

    /** The same, with other offsets. */
    LogOpenOptions with(long logStart, long firstDirty) {
        return new LogOpenOptions(
                directory,
                topicPartition,
                settings,
                logStart,
                recoveryPoint,
                firstDirty,
                highWatermark,
                leaderEpoch,
                cleanShutdown,
                producerExpirationMs,
                openSegments,
                progress,
                aside);
    }

    /** Keeps bytes that leave this log, as {@link AsideFiles#keep} does. Waits for the disk. */
    @FunctionalInterface
    public interface Aside {
        /** Keeps nothing. */
        Aside NONE = (cause, content) -> null;

        /** Returns the new folder; null if nothing was written. */
        @Nullable
        Path keep(String cause, AsideFiles.Content content) throws IOException;

        /** The size of all that is kept on this disk. It counts as free space. */
        default long sizeBytes() {
            return 0;
        }

        /** Keeps the bytes of a partition in these files. */
        static Aside in(AsideFiles files, TopicIdPartition partition) {
            return new Aside() {
                @Override
                public @Nullable Path keep(String cause, AsideFiles.Content content) throws IOException {
                    return files.keep(partition, cause, content);
                }

                @Override
                public long sizeBytes() {
                    return files.sizeBytes();
                }
            };
        }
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
