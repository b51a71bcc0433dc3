package io.highwater.testkit;

import io.highwater.broker.api.ApiRequest;
import io.highwater.broker.api.configs.Kafka3Topics;
import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Timers;
import io.vertx.core.Future;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.protocol.ApiMessage;
import org.jspecify.annotations.Nullable;

/** The network between the brokers of a cluster, and the timer for its faults. Any thread. */
final class TestNetwork implements AutoCloseable {
    /** The client ids of brokers. */
    private static final Pattern BROKER = Pattern.compile("highwater-(\\d+)-.*");

    private final NetworkLinks links = new NetworkLinks();
    private final Relays relays = new Relays(links);
    private final Map<Integer, Integer> brokerByPort = new ConcurrentHashMap<>();
    private final Timers clock = new Timers("highwater-testkit-clock", Clock.SYSTEM);
    private final ConnectedClients clients;
    private final MemberConnections members = new MemberConnections(Clock.SYSTEM::monotonicMs);

    private final boolean isKafka3;

    /** @param isKafka3 whether topics take the settings of Kafka 3 */
    TestNetwork(ConnectedClients clients, boolean isKafka3) {
        this.isKafka3 = isKafka3;
        this.clients = clients;
    }

    NetworkLinks links() {
        return links;
    }

    MemberConnections members() {
        return members;
    }

    Relays relays() {
        return relays;
    }

    ScheduledExecutorService clock() {
        return clock;
    }

    /** Registers a port of a broker. */
    void addPort(int brokerId, int port) {
        brokerByPort.put(port, brokerId);
    }

    /** The address to which {@code caller} connects to reach {@code destination}: a relay, except for itself. */
    Node relayTo(int caller, Node destination) {
        Integer called = brokerByPort.get(destination.port());
        if (called == null || called == caller) {
            return destination;
        }
        InetSocketAddress target = new InetSocketAddress(destination.host(), destination.port());
        return new Node(destination.id(), "127.0.0.1", relays.toward(caller, called, target));
    }

    /** The broker that has sent a request; empty for a client. */
    OptionalInt source(ApiRequest request) {
        InetSocketAddress from = request.client().address();
        Integer caller = from.getAddress().isLoopbackAddress() ? relays.callerAt(from.getPort()) : null;
        if (caller != null) {
            return OptionalInt.of(caller);
        }
        // Connections of a broker to itself are not relayed.
        Matcher name = BROKER.matcher(request.clientId());
        return name.matches() ? OptionalInt.of(Integer.parseInt(name.group(1))) : OptionalInt.empty();
    }

    /** Answers a request that has passed all faults. */
    Future<@Nullable ApiMessage> answer(
            ApiRequest request, BooleanSupplier isServing, Supplier<Future<@Nullable ApiMessage>> handler) {
        if (source(request).isPresent()) {
            return handler.get();
        }
        return clients.answer(
                request, isServing, isKafka3 ? () -> Kafka3Topics.answer(request.body(), handler) : handler);
    }

    @Override
    public void close() {
        clock.shutdownNow();
        relays.close();
    }
}
