package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.limits.queue.ClientTimeSlices;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.protocol.ApiMessage;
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
    void aClientThatLeavesTooManyBehindWaitsUntilTheyEndAndOthersDoNot() throws Exception {
        network.costs.setMaxBytes(400 << 10);
        for (int i = 0; i < 200; i++) {
            abandon("127.0.0.1");
        }
        int handled = network.calls.size();
        assertThat(handled).isBetween(50, 100);

        abandon("127.0.0.2");
        assertThat(network.calls).hasSize(handled + 1);

        while (!network.calls.isEmpty()) {
            network.nextCall().promise().complete(null);
        }
        abandon("127.0.0.1");
        assertThat(network.calls).hasSize(1);
    }

    @Test
    void writesWithoutAcknowledgementThatHangCountWithTheirReads() {
        network.costs.setMaxBytes(1 << 20);

        for (int i = 0; i < 100; i++) {
            abandon("127.0.0.1", Messages.produce(new byte[10]).setAcks((short) 0));
        }

        assertThat(network.calls).hasSizeBetween(15, 17);
    }

    private void abandon(String address) {
        abandon(address, new HeartbeatRequestData());
    }

    private void abandon(String address, ApiMessage request) {
        EmbeddedChannel connection = connections.open(new InetSocketAddress(address, 1));
        EmbeddedConnections.send(connection, 1, request);
        loop.runScheduledPendingTasks();
        connection.close().syncUninterruptibly();
    }
}
