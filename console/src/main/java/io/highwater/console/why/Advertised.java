package io.highwater.console.why;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.controlplane.BrokerView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/** The addresses that running brokers give to clients. Only a client can tell whether they work, so the command tries them. */
public record Advertised(String clusterId, List<Address> addresses) {
    /** The address of one listener, with its {@code security.protocol}. */
    public record Address(int broker, String listener, String protocol, String host, int port) {}

    /** @param dependsOnClient the listeners on which a single broker advertises the address that each client has used */
    static Advertised of(String clusterId, Evidence evidence, Predicate<String> dependsOnClient) {
        boolean isAlone = evidence.image().brokers().size() == 1;
        List<Address> addresses = new ArrayList<>();
        for (BrokerView broker : evidence.image().brokers()) {
            if (broker.active() && !evidence.nodes().silent().contains(broker.id())) {
                broker.endpoints().forEach((listener, at) -> {
                    if (!listener.equals(BrokerConfig.HTTP_LISTENER) && !(isAlone && dependsOnClient.test(listener))) {
                        addresses.add(
                                new Address(broker.id(), listener, at.securityProtocol().name, at.host(), at.port()));
                    }
                });
            }
        }
        addresses.sort(Comparator.comparingInt(Address::broker).thenComparing(Address::listener));
        return new Advertised(clusterId, addresses);
    }
}
