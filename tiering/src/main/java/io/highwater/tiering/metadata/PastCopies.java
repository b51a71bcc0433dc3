package io.highwater.tiering.metadata;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentState;

/** Searches all partitions of the metadata topic for a sign that the cluster has used its store. Any thread. */
public final class PastCopies {
    private static final int SOME = 8;

    private final MetadataTopic topic;
    private volatile boolean found;

    /** Reads nothing yet. */
    public PastCopies(MetadataTopic topic) {
        this.topic = topic;
    }

    /** Fails if a partition that it needs cannot be read. Waits for the network until it has found one. */
    public boolean exist() throws IOException {
        MetadataTopic.Description now = topic.describe();
        for (int index = 0; now != null && index < now.partitions() && !found; index++) {
            MetadataPartition partition = new MetadataPartition(topic, index);
            partition.follow(Set.of(), false);
            if (partition.showsPastCopies()) {
                found = true;
            }
        }
        return found;
    }

    /** The newest finished copy of a few partitions; none if there is none at all. Fails and waits as {@link #exist}. */
    public List<RemoteLogSegmentMetadata> some() throws IOException {
        MetadataTopic.Description now = topic.describe();
        List<RemoteLogSegmentMetadata> some = new ArrayList<>();
        for (int index = 0; now != null && index < now.partitions() && some.size() < SOME; index++) {
            MetadataPartition log = new MetadataPartition(topic, index);
            log.follow(Set.of(), true);
            for (TopicIdPartition partition : log.partitions()) {
                log.segmentsOf(partition).segments().stream()
                        .filter(segment -> segment.state() == RemoteLogSegmentState.COPY_SEGMENT_FINISHED)
                        .max(Comparator.comparingLong(RemoteLogSegmentMetadata::endOffset))
                        .ifPresent(some::add);
            }
        }
        return some.subList(0, Math.min(SOME, some.size()));
    }
}
