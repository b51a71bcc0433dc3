package io.highwater.controlplane;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/**
 * One registered broker. Immutable.
 *
 * @param id its node id
 * @param brokerEpoch the offset of its registration record: grows with each restart
 * @param incarnationId a random id of its process
 * @param fenced whether the controller does not let it serve
 * @param inControlledShutdown its leaderships are being moved away
 * @param rack its {@code broker.rack}, or null
 * @param endpoints what clients should connect to, by listener name
 * @param directories the ids of its log directories that are online
 */
public record BrokerView(
        int id,
        long brokerEpoch,
        Uuid incarnationId,
        boolean fenced,
        boolean inControlledShutdown,
        @Nullable String rack,
        Map<String, Endpoint> endpoints,
        List<Uuid> directories) {

    private static final Uuid NOT_ASSIGNED_YET = new Uuid(0, 1);
    private static final Uuid LOST = new Uuid(0, 2);

    public BrokerView {
        endpoints = Map.copyOf(endpoints);
        directories = List.copyOf(directories);
    }

    /** Whether it can lead partitions: it is neither fenced nor shutting down. */
    public boolean active() {
        return !fenced && !inControlledShutdown;
    }

    /** The first of its endpoints, by listener name, that is not of this listener; null if there is no other. */
    public @Nullable Endpoint firstEndpointBut(String listenerName) {
        return endpoints.entrySet().stream()
                .filter(each -> !each.getKey().equals(listenerName))
                .min(Map.Entry.comparingByKey())
                .map(Map.Entry::getValue)
                .orElse(null);
    }

    /** The broker as a client of {@code listenerName} should see it; empty if it has no such listener. */
    public Optional<Node> node(String listenerName) {
        Endpoint endpoint = endpoints.get(listenerName);
        return endpoint == null
                ? Optional.empty()
                : Optional.of(new Node(id, endpoint.host(), endpoint.port(), rack, fenced));
    }

    /** Whether a replica in this log directory can be used. An old broker registers no log directories. */
    public boolean isOnline(Uuid directory) {
        if (directory.equals(Uuid.ZERO_UUID) || directory.equals(NOT_ASSIGNED_YET)) {
            return true;
        }
        return !directory.equals(LOST) && (directories.isEmpty() || directories.contains(directory));
    }
}
