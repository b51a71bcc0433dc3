package io.highwater.broker.repair;

import io.highwater.broker.partition.Partition;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.recopy.RecopyOutcome;
import io.highwater.broker.replicas.ImageMembership;
import io.highwater.broker.replicas.Partitions;
import io.highwater.controlplane.ClusterImage;
import java.util.function.Supplier;

/** The surroundings of a replica in a running broker. */
record BrokerSurroundings(
        Partition partition, Supplier<ClusterImage> image, Partitions partitions, PeerRequests requests)
        implements Surroundings {
    @Override
    public boolean isActive(int brokerId) {
        return new ImageMembership(image).isActive(brokerId);
    }

    @Override
    public PeerLog peer(int brokerId) {
        return new FetchedPeerLog(brokerId, isActive(brokerId), partition, requests);
    }

    @Override
    public boolean handOver() {
        return partitions.handOverLeadership(partition);
    }

    @Override
    public boolean hasRoomToCopy() {
        return partitions.hasRoomToCopy(partition).await();
    }

    @Override
    public RecopyOutcome copyAnew(String cause) {
        return partitions.copyAnew(partition, cause).await();
    }
}
