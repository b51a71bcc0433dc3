package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client;
import io.highwater.broker.api.Client.Owner;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.controlplane.access.Authorizer;
import io.highwater.controlplane.access.Caller;
import io.highwater.controlplane.access.ClientConnection;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.vertx.core.Promise;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections without sockets. The test decides when their loop begins a round. */
class ClientTimeSlicesTest {
    private static final InetSocketAddress GREEDY = new InetSocketAddress("127.0.0.1", 1);
    private static final InetSocketAddress OTHER = new InetSocketAddress("127.0.0.2", 1);

    private final NetworkFixture network = new NetworkFixture();
    private final Owner greedy = client(GREEDY).owner();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ClientTimeSlices slices = new ClientTimeSlices(loop.eventLoop());
    private final List<EmbeddedChannel> channels = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        channels.forEach(EmbeddedChannel::finishAndReleaseAll);
        network.close();
    }

    @Test
    void aClientOvertakesTheManyConnectionsOfAnotherWhichFollowInTheirOrder() {
        network.handlerMs = 10;
        for (int id = 1; id <= 4; id++) {
            send(connect(GREEDY), id, new HeartbeatRequestData());
        }
        send(connect(OTHER), 9, new HeartbeatRequestData());
        assertThat(handled()).containsExactly(1, 9);

        for (int round = 0; round < 3; round++) {
            loop.runScheduledPendingTasks();
        }

        assertThat(handled()).containsExactly(1, 9, 2, 3, 4);
    }

    @Test
    void recordsAreNotLostIfTheirProducerClosesBeforeItsTurn() {
        EmbeddedChannel producer = connect(GREEDY);
        slices.charge(greedy, ClientTimeSlices.MAX_NANOS);
        send(producer, 1, Messages.produce(new byte[10]).setAcks((short) 0));
        assertThat(handled()).isEmpty();

        producer.close().syncUninterruptibly();
        loop.runScheduledPendingTasks();

        assertThat(handled()).containsExactly(1);
    }

    @Test
    void recordsBehindALateRequestStillWaitForThoseBeforeThem() {
        EmbeddedChannel producer = connect(GREEDY);
        network.doneAtOnce = 1;
        slices.charge(greedy, ClientTimeSlices.MAX_NANOS);
        for (int id = 1; id <= 3; id++) {
            send(producer, id, Messages.produce(new byte[10]));
        }

        for (int round = 0; round < 5; round++) {
            loop.runScheduledPendingTasks();
            producer.runScheduledPendingTasks();
        }

        assertThat(handled()).containsExactly(1, 2);
    }

    @Test
    void nobodyWaitsOnALoopThatKeepsUp() {
        for (int round = 0; round < 100; round++) {
            slices.charge(greedy, ClientTimeSlices.MAX_NANOS / 3);

            assertThat(slices.hasTime(greedy)).isTrue();
            loop.runScheduledPendingTasks();
        }
    }

    @Test
    void aFetchOfThousandsOfPartitionsUsesUpItsSliceBeforeItsWorkIsDone() {
        slices.chargeAhead(greedy, 3_000 * 450);

        assertThat(slices.hasTime(greedy)).isFalse();
        loop.runScheduledPendingTasks();
        assertThat(slices.hasTime(greedy)).isTrue();
    }

    private EmbeddedChannel connect(InetSocketAddress from) {
        var connection = new Connection(
                client(from),
                network.router(),
                network.context(NetworkFixture.SOCKETS),
                Runnable::run,
                slices,
                new RefusedClientLog("closed"));
        var channel = new EmbeddedChannel(connection.decoder(), connection);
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

    private static void send(EmbeddedChannel channel, int correlationId, ApiMessage body) {
        channel.writeInbound(
                Unpooled.wrappedBuffer(WireClient.frame(correlationId, body, body.highestSupportedVersion())));
    }

    private List<Integer> handled() {
        return network.calls.stream().map(NetworkFixture.Call::correlationId).toList();
    }
}
