package io.highwater.broker.config;

import io.highwater.controlplane.Hosts;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/**
 * One entry of {@code listeners} or {@code advertised.listeners}.
 *
 * @param name upper case
 * @param protocol the security protocol
 * @param host empty for all interfaces
 * @param port 0 if the system chooses one
 */
public record ListenerEndpoint(String name, SecurityProtocol protocol, String host, int port) {
    /** Whether it listens on all addresses of the machine. */
    public boolean isOnAllAddresses() {
        return Hosts.isWildcard(host);
    }

    /** The same listener at another address, for instance the port that the system picked. */
    public ListenerEndpoint at(String newHost, int newPort) {
        return new ListenerEndpoint(name, protocol, newHost, newPort);
    }

    /** With an empty host if it listens on all addresses: none of them would fit every client. */
    ListenerEndpoint asAdvertised() {
        return isOnAllAddresses() ? at("", port) : this;
    }

    @Override
    public String toString() {
        return name + "://" + Hosts.withPort(host, port);
    }
}
