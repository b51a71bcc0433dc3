package io.highwater.broker.api.cluster;

import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.PartitionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The replicas of partitions, as a client of one listener can reach them.
 *
 * @param listening the brokers that have the client's listener, also fenced ones
 */
record ReachableReplicas(ClusterImage image, String listener, Map<Integer, BrokerView> listening) {
    ReachableReplicas(ClusterImage image, String listener) {
        this(image, listener, new HashMap<>());
        image.brokers().stream()
                .filter(broker -> broker.endpoints().containsKey(listener))
                .forEach(broker -> listening.put(broker.id(), broker));
    }

    /** {@link PartitionView#NO_LEADER} also if the leader does not have the client's listener. */
    int leader(PartitionView partition) {
        return listening.containsKey(partition.leader()) ? partition.leader() : PartitionView.NO_LEADER;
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

    private boolean isOffline(Integer brokerId, Uuid directory) {
        BrokerView broker = listening.get(brokerId);
        return broker == null || broker.fenced() || !broker.isOnline(directory);
    }
}
