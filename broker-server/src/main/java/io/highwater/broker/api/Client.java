package io.highwater.broker.api;

import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.vertx.core.Future;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Node;

/**
 * The client of a connection: what is the same for all its requests.
 *
 * @param connectionId unique among the connections of this process since its start
 * @param caller its principal, and the listener that it connected to
 * @param privileged whether the listener is the one that brokers use among themselves, or a controller listener
 * @param address its address
 * @param authorizer decides what it may do
 * @param closed completes when the connection has ended, on its event loop; fails if it broke, as by a reset
 * @param advertisedAddress changes the registered address of this broker to the one for this client
 */
public record Client(
        String connectionId,
        Caller caller,
        boolean privileged,
        InetSocketAddress address,
        Authorizer authorizer,
        Future<Void> closed,
        UnaryOperator<Node> advertisedAddress) {

    /** All connections of one user from one address. Limits for one client hold for them together. */
    public record Owner(String principal, InetAddress address) {}

    /** Who it counts as for limits. */
    public Owner owner() {
        return new Owner(caller.principal().getName(), address.getAddress());
    }

    /** This client, after it has logged in. */
    public Client as(Caller known) {
        return new Client(connectionId, known, privileged, address, authorizer, closed, advertisedAddress);
    }

    /**
     * The broker with the address that is advertised to this client. All responses with addresses of brokers need this.
     * If there are several brokers, all have their registered addresses.
     */
    public Node advertised(Node broker, ClusterImage image) {
        return image.brokers().size() == 1 ? advertisedAddress.apply(broker) : broker;
    }

    /** The name of the listener it connected to. */
    public String listener() {
        return caller.listenerName();
    }
}
