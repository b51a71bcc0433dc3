package io.highwater.coordination.share;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.share.SharePartitionKey;

/** A partition as one share group reads it. */
public record SharePartitionId(String group, Uuid topicId, int partition) {
    /**
     * Parses the key of FindCoordinator.
     *
     * @throws IllegalArgumentException if it is not {@code group:topicId:partition}
     */
    public static SharePartitionId parse(String coordinatorKey) {
        SharePartitionKey key = SharePartitionKey.getInstance(coordinatorKey);
        return new SharePartitionId(key.groupId(), key.topicId(), key.partition());
    }

    /** Decides which partition of the state topic has its state. */
    public String coordinatorKey() {
        return SharePartitionKey.asCoordinatorKey(group, topicId, partition);
    }
}
