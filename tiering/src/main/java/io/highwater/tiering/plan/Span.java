package io.highwater.tiering.plan;

import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * The offsets of a log that are read from one remote segment. Replicas roll at different offsets, so a segment may
 * begin earlier; after an unclean election it may go on with records that the log does not have.
 *
 * @param endOffset exclusive
 * @param lastEpoch the leader epoch of its last record
 */
public record Span(RemoteLogSegmentMetadata segment, long startOffset, long endOffset, int lastEpoch) {
    /** Bytes that no other span has. A part of a segment counts by its share of the offsets. */
    public long countedBytes() {
        double share = (double) (endOffset - startOffset) / (double) (segment.endOffset() + 1 - segment.startOffset());
        return Math.round(share * segment.segmentSizeInBytes());
    }
}
