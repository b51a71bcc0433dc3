package io.highwater.tiering.metadata;

import java.io.IOException;
import java.util.Set;

/** Searches all partitions of the metadata topic for a sign that the cluster has used its store. Any thread. */
public final class PastCopies {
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
}
