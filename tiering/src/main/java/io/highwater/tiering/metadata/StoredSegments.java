package io.highwater.tiering.metadata;

import java.util.List;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;

/**
 * What the metadata says of one partition.
 *
 * @param segments all that are not deleted yet, in any state
 * @param deletedEndOffset the highest end of a finished copy whose deletion has begun; 0 if there is none
 */
public record StoredSegments(List<RemoteLogSegmentMetadata> segments, long deletedEndOffset) {
    /** Of a partition without any. */
    public static final StoredSegments NONE = new StoredSegments(List.of(), 0);
}
