package io.highwater.tiering.metadata;

import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/**
 * What the metadata says of one partition.
 *
 * @param segments all that are not deleted yet, in any state
 * @param deletedEndOffset the highest end of a finished copy whose deletion has begun; 0 if there is none
 */
public record StoredSegments(List<RemoteLogSegmentMetadata> segments, long deletedEndOffset) {
    /** Of a partition without any. */
    public static final StoredSegments NONE = new StoredSegments(List.of(), 0);

    /** The highest end (exclusive) of all finished copies, also of those that are deleted by now; 0 if there is none. */
    public long everCopiedEndOffset() {
        return segments.stream()
                .filter(segment -> segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED)
                .mapToLong(segment -> segment.endOffset() + 1)
                .reduce(deletedEndOffset, Math::max);
    }
}
