package io.highwater.broker.replicas;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * The latest image that has been applied to this broker's replicas. Set by the thread that applies images; any thread
 * may read it.
 */
final class AppliedImage {
    private final int nodeId;
    private volatile ClusterImage image = ClusterImage.empty();

    AppliedImage(int nodeId) {
        this.nodeId = nodeId;
    }

    ClusterImage get() {
        return image;
    }

    void set(ClusterImage newest) {
        image = newest;
    }

    /** The partition in this image, if this broker should have a replica of it; otherwise null. */
    @Nullable
    PartitionView wanted(TopicPartition replica) {
        PartitionView view = image.partition(replica.topic(), replica.partition());
        return view != null && view.assignedTo(nodeId) ? view : null;
    }

    /** Whether this broker should have this replica. An earlier topic of the same name does not count. */
    boolean isWanted(TopicIdPartition replica) {
        PartitionView view = wanted(replica.topicPartition());
        return view != null && view.topicId().equals(replica.topicId());
    }

    /** Whether a topic is not in the cluster. If there are no topics at all, the metadata may be lost, and prove nothing. */
    boolean lacksTopic(Uuid topicId) {
        ClusterImage now = image;
        return now.topic(topicId) == null && now.partitionCount() > 0;
    }

    /** The partition's current leader epoch; {@link Integer#MAX_VALUE} if this broker should not have the replica. */
    int leaderEpochOf(TopicIdPartition replica) {
        PartitionView view = wanted(replica.topicPartition());
        return view != null && view.topicId().equals(replica.topicId()) ? view.leaderEpoch() : Integer.MAX_VALUE;
    }
}
