package io.highwater.tiering;

import io.highwater.storage.epoch.LeaderEpochFile;
import io.highwater.storage.log.RemoteEnd;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.metadata.StoredSegments;
import io.highwater.tiering.plan.Lineage;
import io.highwater.tiering.plan.RestartPoints;
import io.highwater.tiering.read.NotReadyException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** Downloads the state of a log at the end of a remote segment, for a follower whose leader has only later records. */
record FollowerRebuild(RemoteStore store, LeaderLog leader) {
    /** @param skipsMost see {@link RestartPoints#among} */
    RemoteEnd among(StoredSegments stored, boolean skipsMost) throws IOException {
        long localStart = leader.localStartOffset();
        Map<Integer, Long> epochEnds = new HashMap<>();
        for (RemoteLogSegmentMetadata segment : RestartPoints.among(stored.segments(), localStart, skipsMost)) {
            int epoch = Lineage.lastEpochOf(segment);
            Long end = epochEnds.get(epoch);
            if (end == null) {
                end = leader.endOf(epoch);
                epochEnds.put(epoch, end);
            }
            if (end > segment.endOffset()) {
                return download(segment);
            }
        }
        throw new NotReadyException(localStart - 1);
    }

    private RemoteEnd download(RemoteLogSegmentMetadata segment) throws IOException {
        ByteBuffer snapshot = store.index(Activity.REBUILD, segment, IndexType.PRODUCER_SNAPSHOT);
        ByteBuffer epochs = store.index(Activity.REBUILD, segment, IndexType.LEADER_EPOCH);
        String name = RemoteStore.nameOf(segment);
        try {
            return new RemoteEnd(
                    leader.logStartOffset(),
                    segment.endOffset() + 1,
                    LeaderEpochFile.parse(
                            Path.of(name), StandardCharsets.UTF_8.decode(epochs).toString()),
                    snapshot);
        } catch (IllegalArgumentException e) {
            throw new IOException(name + ": " + e.getMessage(), e);
        }
    }
}
