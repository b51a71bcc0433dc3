package io.highwater.tiering;

import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The remote part of a replica's log, for metrics and the live view.
 *
 * @param localStartOffset the records before it are only in the store
 * @param copiedEndOffset the store has the records below it; -1 if that is not known yet
 * @param stored the segments that are read
 * @param copyLag sealed segments without a copy; none on a follower
 * @param deleteLag segments that wait for their deletion; none on a follower
 * @param metadataCount all segments in the metadata, unfinished ones too
 * @param problem what fails at the moment; null if nothing does
 */
public record RemoteStatus(
        TopicPartition partition,
        boolean isLeader,
        long localStartOffset,
        long copiedEndOffset,
        Amount stored,
        Amount copyLag,
        Amount deleteLag,
        int metadataCount,
        @Nullable String problem) {
    /** A number of segments, and their bytes. */
    public record Amount(int segments, long bytes) {}
}
