package io.highwater.broker.api.telemetry.store;

import io.highwater.broker.security.LogText;
import io.highwater.controlplane.access.ClientConnection;
import io.highwater.controlplane.access.ClientRequest;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.Uuid;

/**
 * The sender of a telemetry request.
 *
 * @param closed completes when its connection has ended
 */
public record TelemetryClient(ClientRequest request, String connectionId, Future<Void> closed) {
    /** What a subscription can match, by Kafka's names. */
    Map<String, String> properties(Uuid instanceId) {
        ClientConnection connection = request.caller().connection();
        Map<String, String> properties = new HashMap<>();
        properties.put("client_instance_id", instanceId.toString());
        properties.put("client_id", request.clientId());
        properties.put("client_software_name", connection.software().get().softwareName());
        properties.put("client_software_version", connection.software().get().softwareVersion());
        properties.put("client_source_address", request.caller().clientAddress().getHostAddress());
        connection.port().ifPresent(port -> properties.put("client_source_port", port.toString()));
        return properties;
    }

    @Override
    public String toString() {
        return request.caller() + " (client id \"" + LogText.of(request.clientId()) + "\")";
    }
}
