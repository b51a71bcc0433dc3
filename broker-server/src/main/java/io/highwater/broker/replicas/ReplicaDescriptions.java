package io.highwater.broker.replicas;

import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import io.highwater.replication.recovery.ReplicaMetadata;
import io.highwater.storage.log.LogSettings;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what the recovery of a replica needs to know of the metadata and the settings. Any thread.
 *
 * @param brokerEpoch of this process
 */
record ReplicaDescriptions(
        int nodeId,
        AppliedImage applied,
        ReplicaPlacement placement,
        CurrentSettings settings,
        LongSupplier brokerEpoch) {

    ReplicaMetadata of(PartitionView view) {
        ClusterImage image = applied.get();
        LogSettings topic = settings.ifUsable(view.topic());
        return new ReplicaMetadata(
                nodeId,
                view.leader(),
                view.leaderEpoch(),
                view.partitionEpoch(),
                view.replicas(),
                view.inSyncReplicas(),
                view.assignedEligibleReplicas(),
                view.lastKnownElr(),
                view.replicas().stream().filter(view::isHandedOver).toList(),
                view.replicas().stream()
                        .filter(id -> isUnavailable(image.broker(id), view))
                        .toList(),
                placement.directoryOf(view),
                view.recovering(),
                new ImageMembership(() -> image).isRegistered(nodeId, brokerEpoch.getAsLong()),
                topic == null ? 1 : topic.replication().minInSyncReplicas(),
                topic != null && topic.replication().uncleanLeaderElection(),
                settings.config().current().getInt("highwater.election.max.wait.ms"));
    }

    private static boolean isUnavailable(@Nullable BrokerView broker, PartitionView view) {
        return broker == null || !(view.isHandedOver(broker.id()) || broker.isOnline(view.directoryOf(broker.id())));
    }
}
