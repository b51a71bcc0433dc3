package io.highwater.controlplane.access;

import java.net.InetAddress;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;

/**
 * The client that sent a request.
 *
 * @param principal the authenticated principal, or {@link KafkaPrincipal#ANONYMOUS}
 * @param clientAddress its address
 * @param listenerName the listener that it is connected to
 * @param securityProtocol that listener's protocol
 * @param connection its connection
 * @param principalPlugin has built the principal; null if no plugin has
 */
public record Caller(
        KafkaPrincipal principal,
        InetAddress clientAddress,
        String listenerName,
        SecurityProtocol securityProtocol,
        ClientConnection connection,
        @Nullable PrincipalPlugin principalPlugin) {

    /** A caller without a connection to a listener. */
    public Caller(
            KafkaPrincipal principal,
            InetAddress clientAddress,
            String listenerName,
            SecurityProtocol securityProtocol) {
        this(principal, clientAddress, listenerName, securityProtocol, ClientConnection.NONE, null);
    }

    /** This client after a login. */
    public Caller as(KafkaPrincipal known, @Nullable PrincipalPlugin plugin) {
        return new Caller(known, clientAddress, listenerName, securityProtocol, connection, plugin);
    }

    @Override
    public String toString() {
        return principal + " from " + clientAddress.getHostAddress() + " on " + listenerName;
    }

    /** This broker itself, for its own requests (automatically created topics, producer ids). */
    public static Caller self() {
        return new Caller(
                KafkaPrincipal.ANONYMOUS,
                InetAddress.getLoopbackAddress(),
                SecurityProtocol.PLAINTEXT.name,
                SecurityProtocol.PLAINTEXT);
    }
}
