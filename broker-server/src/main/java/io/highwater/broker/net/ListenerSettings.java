package io.highwater.broker.net;

import io.highwater.controlplane.Hosts;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * The settings of one listener.
 *
 * @param name the name in {@code listeners}
 * @param securityProtocol its entry in {@code listener.security.protocol.map}
 * @param host the host to bind to; empty for all addresses
 * @param port the port to bind to; 0 for any free port
 * @param privileged whether brokers or controllers use it among themselves
 * @param advertisesReachedAddress whether each client gets the address it connected to, see {@link ReachedAddress}
 */
public record ListenerSettings(
        ListenerName name,
        SecurityProtocol securityProtocol,
        String host,
        int port,
        boolean privileged,
        boolean advertisesReachedAddress) {

    boolean isEncrypted() {
        return securityProtocol == SecurityProtocol.SSL || securityProtocol == SecurityProtocol.SASL_SSL;
    }

    /** For messages, for example {@code PLAINTEXT 127.0.0.1:9092}. */
    @Override
    public String toString() {
        return name.value() + " " + Hosts.withPort(host, port);
    }
}
