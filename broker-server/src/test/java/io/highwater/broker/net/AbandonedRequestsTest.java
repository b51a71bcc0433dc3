package io.highwater.broker.net;

import static io.highwater.broker.net.EmbeddedConnections.MAX_ABANDONED;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AbandonedRequestsTest {
    private final NetworkFixture network = new NetworkFixture();
    private final EmbeddedChannel loop = new EmbeddedChannel();
    private final EmbeddedConnections connections =
            new EmbeddedConnections(network, new ClientTimeSlices(loop.eventLoop()));

    @AfterEach
    void close() throws IOException {
        connections.close();
        network.close();
    }

    @Test
    void aClientThatLeavesTooManyBehindIsRefusedUntilTheyEndAndOthersAreNot() throws Exception {
        for (int i = 0; i < 2 * MAX_ABANDONED; i++) {
            abandon("127.0.0.1");
        }
        assertThat(network.calls).hasSize(MAX_ABANDONED);

        abandon("127.0.0.2");
        assertThat(network.calls).hasSize(MAX_ABANDONED + 1);

        network.nextCall().promise().complete(null);
        abandon("127.0.0.1");
        assertThat(network.calls).hasSize(MAX_ABANDONED + 1);
    }

    private void abandon(String address) {
        EmbeddedChannel connection = connections.open(new InetSocketAddress(address, 1));
        EmbeddedConnections.send(connection, 1, new HeartbeatRequestData());
        loop.runScheduledPendingTasks();
        connection.close().syncUninterruptibly();
    }
}
