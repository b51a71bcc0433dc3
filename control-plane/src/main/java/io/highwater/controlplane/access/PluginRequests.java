package io.highwater.controlplane.access;

import java.util.Optional;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipalSerde;
import org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder;

/** Requests as Kafka's plugins see them. Some rely on the class that Kafka passes, and not only on its interface. */
public final class PluginRequests {
    private static final KafkaPrincipalSerde DEFAULT_SERDE = new DefaultKafkaPrincipalBuilder(null, null);

    private PluginRequests() {}

    /** Without the body. */
    public static RequestContext of(ClientRequest request) {
        Caller caller = request.caller();
        ClientConnection connection = caller.connection();
        PrincipalPlugin plugin = caller.principalPlugin();
        return new RequestContext(
                new RequestHeader(request.api(), request.version(), request.clientId(), request.correlationId()),
                connection.id(),
                caller.clientAddress(),
                connection.port(),
                caller.principal(),
                new ListenerName(caller.listenerName()),
                caller.securityProtocol(),
                connection.software().get(),
                connection.privileged(),
                Optional.of(plugin == null ? DEFAULT_SERDE : plugin.serde()));
    }
}
