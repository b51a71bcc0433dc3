package io.highwater.broker.peer;

import io.highwater.controlplane.PartitionView;
import io.highwater.replication.health.Copy;

/** The replicas of an image, for the classes that judge the health of brokers. */
public final class Copies {
    private Copies() {}

    /** The replica of one broker; see {@link Copy}. */
    public static Copy of(int brokerId, PartitionView view, int minInSync, boolean hasRoom, boolean canGoAlone) {
        Copy.Role role = view.leader() == PartitionView.NO_LEADER
                ? Copy.Role.NO_LEADER
                : view.leader() == brokerId ? Copy.Role.LEADER : Copy.Role.FOLLOWER;
        return new Copy(
                view.topicPartition().toString(),
                role,
                view.inSyncReplicas().stream().filter(id -> id != brokerId).toList(),
                minInSync,
                view.replicas().size(),
                hasRoom,
                canGoAlone);
    }
}
