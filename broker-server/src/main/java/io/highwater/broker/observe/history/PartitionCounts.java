package io.highwater.broker.observe.history;

import io.highwater.broker.config.TopicSettings;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.controlplane.TopicView;
import io.highwater.replication.Sparing;

/** How many partitions are in each kind of trouble, by the metadata. */
public record PartitionCounts(int underReplicated, int atMinIsr, int underMinIsr, int offline) {
    /** A replica that is only being added is not missing. */
    public static PartitionCounts of(TopicView topic, int minInSync) {
        int underReplicated = 0;
        int atMinIsr = 0;
        int underMinIsr = 0;
        int offline = 0;
        for (PartitionView partition : topic.partitions()) {
            int inSync = partition.inSyncReplicas().size();
            int replicas = partition.replicas().size();
            underReplicated += inSync < replicas - partition.addingReplicas().size() ? 1 : 0;
            if (partition.leader() == PartitionView.NO_LEADER) {
                offline++;
            } else {
                int spare = inSync - Sparing.required(minInSync, partition.countedReplicas());
                atMinIsr += spare == 0 ? 1 : 0;
                underMinIsr += spare < 0 ? 1 : 0;
            }
        }
        return new PartitionCounts(underReplicated, atMinIsr, underMinIsr, offline);
    }

    static PartitionCounts of(ClusterImage image, TopicSettings settings) {
        PartitionCounts sum = new PartitionCounts(0, 0, 0, 0);
        for (TopicView topic : image.topics()) {
            sum = sum.plus(of(topic, settings.minInsyncReplicas(image, topic.name())));
        }
        return sum;
    }

    private PartitionCounts plus(PartitionCounts other) {
        return new PartitionCounts(
                underReplicated + other.underReplicated,
                atMinIsr + other.atMinIsr,
                underMinIsr + other.underMinIsr,
                offline + other.offline);
    }
}
