package io.highwater.controlplane.access;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.common.network.ClientInformation;

/**
 * What plugins learn about the connection of a client.
 *
 * @param id unique among the connections of this process
 * @param port of the client
 * @param privileged whether the listener is the one that brokers use among themselves, or a controller listener
 * @param software the name and version that the client has sent, if it has by now
 */
public record ClientConnection(
        String id, Optional<Integer> port, boolean privileged, Supplier<ClientInformation> software) {
    /** For callers without a connection to a listener. */
    public static final ClientConnection NONE =
            new ClientConnection("", Optional.empty(), false, () -> ClientInformation.EMPTY);

    /** For a client whose request a broker has forwarded on this connection. */
    public ClientConnection forwarded() {
        return new ClientConnection(id, Optional.empty(), privileged, NONE.software);
    }
}
