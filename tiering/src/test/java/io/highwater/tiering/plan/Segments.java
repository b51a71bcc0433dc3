package io.highwater.tiering.plan;

import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentId;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadataUpdate;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/** Metadata of remote segments for tests. Each record has 10 bytes, and its offset as its timestamp. */
public final class Segments {
    public static final TopicIdPartition PARTITION = new TopicIdPartition(new Uuid(7, 7), 0, "t");

    private Segments() {}

    public static RemoteLogSegmentMetadata started(long start, long end, Map<Integer, Long> epochs) {
        return new RemoteLogSegmentMetadata(
                RemoteLogSegmentId.generateNew(PARTITION),
                start,
                end - 1,
                end - 1,
                1,
                0,
                (int) (end - start) * 10,
                epochs,
                true);
    }

    public static RemoteLogSegmentMetadata finished(long start, long end, Map<Integer, Long> epochs) {
        RemoteLogSegmentMetadata started = started(start, end, epochs);
        return started.createWithUpdates(update(started, RemoteLogSegmentState.COPY_SEGMENT_FINISHED));
    }

    public static RemoteLogSegmentMetadataUpdate update(RemoteLogSegmentMetadata segment, RemoteLogSegmentState state) {
        return new RemoteLogSegmentMetadataUpdate(segment.remoteLogSegmentId(), 0, Optional.empty(), state, 1);
    }
}
