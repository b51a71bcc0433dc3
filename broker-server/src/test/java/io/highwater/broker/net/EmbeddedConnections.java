package io.highwater.broker.net;

import io.highwater.broker.api.Client;
import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientConnection;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Promise;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;

/** Connections to the handlers of a fixture, without sockets or threads. Their time stands still. */
final class EmbeddedConnections {
    private final NetworkFixture network;
    private final ClientTimeSlices slices;
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    EmbeddedConnections(NetworkFixture network, ClientTimeSlices slices) {
        this.network = network;
        this.slices = slices;
    }

    EmbeddedChannel open(InetSocketAddress from) {
        return open(from, NetworkFixture.SOCKETS);
    }

    EmbeddedChannel open(InetSocketAddress from, SocketSettings sockets) {
        var connection = new Connection(
                client(from), network.router(), network.context(sockets), slices, new RefusedClientLog("closed"));
        var channel = new EmbeddedChannel(connection.decoder(), connection);
        channel.freezeTime();
        channels.add(channel);
        return channel;
    }

    private static Client client(InetSocketAddress from) {
        var connection = new ClientConnection("id", Optional.empty(), false, ClientSoftware.of(new EmbeddedChannel()));
        var caller = new Caller(
                KafkaPrincipal.ANONYMOUS,
                from.getAddress(),
                TestSecurity.LISTENER,
                SecurityProtocol.PLAINTEXT,
                connection,
                null);
        return new Client(
                "id",
                caller,
                false,
                from,
                Authorizer.ALLOWS_EVERYTHING,
                Promise.<Void>promise().future(),
                UnaryOperator.identity());
    }

    static void send(EmbeddedChannel channel, int correlationId, ApiMessage body) {
        channel.writeInbound(
                Unpooled.wrappedBuffer(WireClient.frame(correlationId, body, body.highestSupportedVersion())));
    }

    void close() {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
    }
}
