package io.highwater.broker.api.cluster;

import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;

/**
 * The replicas of partitions, as a client of one listener can reach them.
 *
 * @param image the cluster
 * @param listener the client's listener
 */
record ReachableReplicas(ClusterImage image, String listener) {

    /**
     * The leader's address for the client; empty if there is no leader, or if it does not have the client's listener.
     */
    Optional<Node> leader(PartitionView partition) {
        return node(partition.leader());
    }

    /** Whether that broker is registered. */
    boolean isRegistered(int brokerId) {
        return image.broker(brokerId) != null;
    }

    /** Those of the brokers that are alive, and that the client can reach. */
    List<Integer> reachable(List<Integer> brokerIds) {
        return brokerIds.stream()
                .filter(id -> image.aliveNode(id, listener).isPresent())
                .toList();
    }

    /**
     * Offline replicas: their broker is unregistered, fenced or unreachable for the client, or their log directory is
     * offline.
     */
    List<Integer> offline(PartitionView partition) {
        List<Integer> offline = List.of();
        List<Integer> replicas = partition.replicas();
        for (int i = 0; i < replicas.size(); i++) {
            if (isOffline(replicas.get(i), partition.directories().get(i))) {
                offline = offline.isEmpty() ? new ArrayList<>() : offline;
                offline.add(replicas.get(i));
            }
        }
        return offline;
    }

    private Optional<Node> node(int brokerId) {
        BrokerView broker = image.broker(brokerId);
        return broker == null ? Optional.empty() : broker.node(listener);
    }

    private boolean isOffline(int brokerId, Uuid directory) {
        BrokerView broker = image.broker(brokerId);
        return broker == null
                || broker.fenced()
                || !broker.endpoints().containsKey(listener)
                || !broker.isOnline(directory);
    }
}
