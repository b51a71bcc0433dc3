package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.Client.Owner;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.internal.VertxInternal;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.junit.jupiter.api.Test;

class ClientTimeSlicesTest {
    private static final int GREEDY_CONNECTIONS = 40;

    private final Owner greedy = new Owner("greedy", InetAddress.getLoopbackAddress());
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ClientTimeSlices slices = new ClientTimeSlices(channel.eventLoop());

    @Test
    void aClientOvertakesTheManyConnectionsOfAnotherWhichAreAllServedToo() throws Exception {
        try (NetworkFixture network = new NetworkFixture()) {
            EventExecutor loop = ((VertxInternal) network.vertx).nettyEventLoopGroup().next();
            int port = NetworkFixture.wait(network.listener(NetworkFixture.SOCKETS, 0).start(List.of(loop)));
            List<WireClient> clients = new ArrayList<>();
            for (int i = 0; i < GREEDY_CONNECTIONS; i++) {
                clients.add(network.add(new WireClient(port)));
            }
            clients.add(network.add(new WireClient(port, InetAddress.getByName("127.0.0.2"))));
            await().until(() -> network.connections.open() == clients.size());
            network.handlerMs = 10;

            CompletableFuture<Void> blocked = new CompletableFuture<>();
            CompletableFuture<Void> sent = new CompletableFuture<>();
            loop.execute(() -> {
                blocked.complete(null);
                sent.join();
            });
            blocked.join();
            for (int i = 0; i < clients.size(); i++) {
                clients.get(i).send(i, new HeartbeatRequestData(), 0);
            }
            sent.complete(null);

            List<Integer> handled = new ArrayList<>();
            while (handled.size() < clients.size()) {
                handled.add(network.nextCall().correlationId());
            }
            assertThat(handled).doesNotHaveDuplicates();
            assertThat(handled.indexOf(GREEDY_CONNECTIONS)).isLessThan(GREEDY_CONNECTIONS / 4);
        }
    }

    @Test
    void nobodyWaitsOnALoopThatKeepsUp() {
        for (int round = 0; round < 100; round++) {
            slices.charge(greedy, ClientTimeSlices.MAX_NANOS / 3);

            assertThat(slices.hasTime(greedy)).isTrue();
            channel.runScheduledPendingTasks();
        }
    }

    @Test
    void aFetchOfThousandsOfPartitionsUsesUpItsSliceBeforeItsWorkIsDone() {
        slices.chargeAhead(greedy, 3_000 * 450);

        assertThat(slices.hasTime(greedy)).isFalse();
        assertThat(slices.hasTime(new Owner("other", greedy.address()))).isTrue();
        channel.runScheduledPendingTasks();
        assertThat(slices.hasTime(greedy)).isTrue();
    }
}
