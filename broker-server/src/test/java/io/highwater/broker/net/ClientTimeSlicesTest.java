package io.highwater.broker.net;

import static io.highwater.broker.net.EmbeddedConnections.send;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.api.Client.Owner;
import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Connections without sockets. The test decides when their loop begins a round. */
class ClientTimeSlicesTest {
    private static final InetSocketAddress GREEDY =
            new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString("127.0.0.1"), 1);
    private static final InetSocketAddress OTHER =
            new InetSocketAddress(NetUtil.createInetAddressFromIpAddressString("127.0.0.2"), 1);

    private final NetworkFixture network = new NetworkFixture();
    private final Owner greedy = new Owner("ANONYMOUS", GREEDY.getAddress());
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final ClientTimeSlices slices = new ClientTimeSlices(loop.eventLoop());
    private final EmbeddedConnections connections = new EmbeddedConnections(network, slices);

    @AfterEach
    void close() throws IOException {
        connections.close();
        network.close();
    }

    @Test
    void aClientOvertakesTheManyConnectionsOfAnotherWhichFollowInTheirOrder() {
        network.handlerMs = 10;
        for (int id = 1; id <= 4; id++) {
            send(connections.open(GREEDY), id, new HeartbeatRequestData());
        }
        send(connections.open(OTHER), 9, new HeartbeatRequestData());
        assertThat(handled()).containsExactly(1, 9);

        for (int round = 0; round < 3; round++) {
            loop.runScheduledPendingTasks();
        }

        assertThat(handled()).containsExactly(1, 9, 2, 3, 4);
    }

    @Test
    void theEndOfTheStreamIsNotReadBeforeTheTurnOfTheLastRequest() {
        EmbeddedChannel producer = connections.open(GREEDY);
        slices.charge(greedy, ClientTimeSlices.MAX_NANOS);
        send(producer, 1, Messages.produce(new byte[10]).setAcks((short) 0));
        assertThat(handled()).isEmpty();

        assertThat(producer.config().isAutoRead()).isFalse();
        loop.runScheduledPendingTasks();

        assertThat(handled()).containsExactly(1);
    }

    @Test
    void recordsBehindALateRequestStillWaitForThoseBeforeThem() {
        EmbeddedChannel producer = connections.open(GREEDY);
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

    private List<Integer> handled() {
        return network.calls.stream().map(NetworkFixture.Call::correlationId).toList();
    }
}
