package io.highwater.cli.client;

import io.highwater.broker.boot.StartRefusedException;
import io.highwater.cli.client.ClusterConnection.Cluster;
import io.highwater.controlplane.Hosts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.MismatchedEndpointTypeException;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Goes the way of a client once, to a bootstrap server and then to an advertised address, to see where it fails. */
record ConnectionTrial(ClusterConnection connection) {
    private static final int MAX_ADDRESSES = 3;
    private static final int WAIT_MS = 5_000;

    /** Null if that way works. */
    @Nullable
    String findFailure() {
        List<String> failures = new ArrayList<>();
        List<Node> advertised = askAny(bootstrapServers(), failures);
        if (advertised == null) {
            return failures.isEmpty() ? null : String.join("; ", failures);
        }
        failures.clear();
        return advertised.isEmpty() || askAny(advertised, failures) != null
                ? null
                : "it answers, but not at the addresses of its advertised.listeners: " + String.join("; ", failures);
    }

    /** The brokers that the first to answer knows; null if none answers. */
    private @Nullable List<Node> askAny(List<Node> nodes, List<String> failures) {
        for (Node node : nodes) {
            try {
                return clusterOf(node).brokers().stream().limit(MAX_ADDRESSES).toList();
            } catch (IOException | KafkaException e) {
                String address = Hosts.withPort(node.host(), node.port());
                String reason = e instanceof UnknownHostException ? "the host is unknown" : WatchedSelector.reasonOf(e);
                failures.add(address.equals(connection.servers()) ? reason : address + ": " + reason);
            }
        }
        return null;
    }

    /** The cluster of the first bootstrap server that answers; null if none does. Fails if all are controllers. */
    @Nullable
    Cluster findCluster() {
        int controllers = 0;
        for (Node server : bootstrapServers()) {
            try {
                return clusterOf(server);
            } catch (IOException | KafkaException e) {
                if (e instanceof MismatchedEndpointTypeException
                        && ++controllers == connection.serverList().size()) {
                    throw connection.failure(e);
                }
            }
        }
        return null;
    }

    /** Fails if the address of a broker that answers leads to another cluster. */
    void checkAddresses(Cluster cluster) {
        for (Node broker : cluster.brokers()) {
            try (BrokerConnections brokers = connections()) {
                String other = brokers.findOtherCluster(broker, cluster.id());
                if (other != null) {
                    throw new StartRefusedException(other);
                }
            } catch (IOException | KafkaException e) {
                // The command reports a broker that it needs and cannot use.
            }
        }
    }

    private BrokerConnections connections() {
        return new BrokerConnections(connection.config(), "highwater-trial", WAIT_MS);
    }

    private Cluster clusterOf(Node node) throws IOException {
        InetAddress unused = InetAddress.getByName(node.host());
        try (BrokerConnections brokers = connections()) {
            try {
                var metadata = brokers.metadata(node);
                return new Cluster(
                        String.valueOf(metadata.clusterId()),
                        metadata.brokers().stream()
                                .map(broker -> new Node(broker.nodeId(), broker.host(), broker.port()))
                                .toList());
            } catch (IOException e) {
                throw new IOException(
                        Objects.requireNonNullElse(brokers.lastFailure(), "no answer within " + WAIT_MS + " ms"));
            }
        }
    }

    private List<Node> bootstrapServers() {
        return connection.serverList().stream()
                .filter(address -> address.matches(".+:\\d{1,5}") && Utils.getHost(address) != null)
                .filter(address -> Utils.getPort(address) <= Character.MAX_VALUE)
                .limit(MAX_ADDRESSES)
                .map(address -> new Node(0, Utils.getHost(address), Utils.getPort(address)))
                .toList();
    }
}
