package io.highwater.tiering;

import io.highwater.tiering.access.Activity;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the segments of topics that are deleted or no longer tiered. The leader of a metadata partition does this for
 * all that it describes, so it happens also if the last leader of a topic was down, or the store was.
 */
record Sweep(TieringHost host, SegmentWriter writer, Ownership ownership, Problems problems) {
    /** A record is kept for this long after its segment has gone. It tells a new leader that the deletion was wanted. */
    static final long HISTORY_MS = TimeUnit.DAYS.toMillis(1);

    private static final Logger LOG = LoggerFactory.getLogger(Sweep.class);

    void run() {
        for (TopicIdPartition partition : writer.metadata().partitions()) {
            if (host.isGivenUp(partition)) {
                problems.attempt(partition, Activity.DELETE, () -> deleteAll(partition));
            }
        }
        try {
            writer.metadata().trim(writer.wallMs().getAsLong() - HISTORY_MS);
        } catch (IOException e) {
            LOG.info("Cannot delete old records of {}, and tries again later: {}", writer.metadata(), e.getMessage());
        }
    }

    private boolean deleteAll(TopicIdPartition partition) throws IOException {
        ownership.onSegments();
        ownership.check();
        if (!ownership.isHeld()) {
            return false;
        }
        List<RemoteLogSegmentMetadata> segments =
                writer.metadata().segmentsOf(partition).segments();
        host.awaitClusterMetadata(); // a broker that is behind does not know a new topic either
        for (RemoteLogSegmentMetadata segment : segments) {
            if (!host.isGivenUp(partition)) {
                return false;
            }
            writer.delete(segment);
        }
        LOG.info("[{}] Has deleted {} remote segments", partition.topicPartition(), segments.size());
        if (host.isDeleted(partition)) {
            purge(partition);
        }
        return false;
    }

    /** A restored backup or a rebuilt index can leave objects that the metadata do not name. */
    private void purge(TopicIdPartition partition) {
        try {
            int objects = writer.store().purge(partition);
            if (objects > 0) {
                LOG.info("[{}] Has deleted {} more objects of the deleted topic", partition.topicPartition(), objects);
            }
        } catch (IOException e) {
            LOG.warn(
                    "[{}] Objects of the deleted topic may stay in the store: {}",
                    partition.topicPartition(),
                    e.getMessage());
        }
    }
}
