package io.highwater.cli;

import io.highwater.broker.inspection.Cause;
import io.highwater.cli.client.BrokerConnections;
import io.highwater.cli.client.ClusterConnection;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.MismatchedEndpointTypeException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;
import org.jspecify.annotations.Nullable;

/** Uses one address as a client would. It needs no right. Any thread. */
final class AddressTrial {
    /** For each step. */
    private static final int TIMEOUT_MS = 5_000;

    private AddressTrial() {}

    /** @param clause what is wrong, about the address */
    record Fault(Cause cause, String clause) {}

    /**
     * Null if the address works, as far as can be told.
     *
     * @param client the settings of a client for this listener; null to only connect
     */
    static @Nullable Fault of(Node broker, String clusterId, @Nullable Map<String, ?> client) {
        Fault fault = connect(broker);
        return fault != null || client == null ? fault : identify(broker, clusterId, client);
    }

    /** Clients try all addresses of a name. */
    private static @Nullable Fault connect(Node broker) {
        InetAddress[] addresses;
        try {
            addresses = InetAddress.getAllByName(broker.host());
        } catch (UnknownHostException e) {
            return new Fault(Cause.ADDRESS_UNKNOWN, "that name does not resolve on this machine");
        }
        String reason = "";
        for (InetAddress address : addresses) {
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, broker.port()), TIMEOUT_MS);
                return null;
            } catch (IOException | IllegalArgumentException e) {
                reason = String.valueOf(e.getMessage());
            }
        }
        return new Fault(Cause.ADDRESS_UNREACHABLE, "this machine cannot connect to it (" + reason + ")");
    }

    private static @Nullable Fault identify(Node broker, String clusterId, Map<String, ?> client) {
        long startNanos = Clock.SYSTEM.nanos();
        try (BrokerConnections connections = open(client)) {
            String found = connections.metadata(broker).clusterId();
            if (found != null && !found.equals(clusterId)) {
                return new Fault(Cause.ADDRESS_OF_OTHER_NODE, "it leads to another cluster, " + Phrases.quoted(found));
            }
            ApiVersionsRequest.Builder expecting = new ApiVersionsRequest.Builder();
            expecting.setClusterId(clusterId);
            expecting.setNodeId(broker.id());
            var versions = (ApiVersionsResponseData) connections.sendOnce(broker, expecting);
            return versions.errorCode() == Errors.REBOOTSTRAP_REQUIRED.code()
                    ? new Fault(Cause.ADDRESS_OF_OTHER_NODE, "it leads to another broker of this cluster")
                    : null;
        } catch (SslAuthenticationException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            return new Fault(Cause.ADDRESS_UNREACHABLE, "the TLS handshake there fails (" + cause.getMessage() + ")");
        } catch (IOException e) {
            // A broker that is only slow, or has no room for a connection, has its own findings.
            return Clock.SYSTEM.nanos() - startNanos >= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS)
                    ? null
                    : new Fault(
                            Cause.ADDRESS_UNREACHABLE, "what listens there closes the connection without an answer");
        } catch (MismatchedEndpointTypeException e) {
            return new Fault(Cause.ADDRESS_OF_OTHER_NODE, "that is the port of a controller");
        } catch (KafkaException e) {
            return null; // such as a broker that is too old for the question
        }
    }

    private static BrokerConnections open(Map<String, ?> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put(AdminClientConfig.REQUEST_TIMEOUT_MS_CONFIG, TIMEOUT_MS);
        return ClusterConnection.of(settings).brokers("highwater-why");
    }
}
