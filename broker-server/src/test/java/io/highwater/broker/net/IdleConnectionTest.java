package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.wire.frame.LeasedRecords;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class IdleConnectionTest {
    private static final long MAX_IDLE_MS = 1_000;

    private final NetworkFixture network = new NetworkFixture(new SocketSettings(2 << 20, -1, -1, 50, MAX_IDLE_MS));

    private final AtomicInteger released = new AtomicInteger();

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @Test
    void anIdleConnectionIsClosed() throws IOException {
        WireClient client = network.connect();
        long sinceNanos = System.nanoTime();
        client.call(1, new ApiVersionsRequestData(), 0);

        assertThat(client.isClosedByServer()).isTrue();

        assertThat(System.nanoTime() - sinceNanos).isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(MAX_IDLE_MS));
        assertThat(network.log.lines()).isEmpty();
        assertThat(network.metrics.scrape())
                .contains("highwater_network_connections_idle_total{application=\"highwater\",broker=\"1\"} 1.0\n");
    }

    @Test
    void aConnectionThatWaitsForAResponseIsNotIdle() throws Exception {
        WireClient client = network.connect();
        client.send(1, Messages.metadataRequest(), Messages.METADATA);
        Call call = network.nextCall();

        for (int i = 0; i < 8; i++) { // 2.4 seconds
            assertThat(client.isSilent()).isTrue();
        }

        call.promise().complete(Messages.metadata("late"));
        client.receive(1, ApiKeys.METADATA, Messages.METADATA);
    }

    @Test
    void aClientThatDoesNotReadIsDisconnected() throws Exception {
        WireClient client = network.connect();
        client.send(1, new FetchRequestData(), Messages.FETCH);
        network.nextCall()
                .promise()
                .complete(Messages.fetch(
                        LeasedRecords.mapped(Messages.direct(new byte[50_000_000]), released::incrementAndGet)));

        await().until(() -> released.get() == 1);

        assertThat(network.log.lines()).singleElement().asString().contains("has not read its responses");
    }

    @Test
    void aClientThatLeftWithARequestBehindAnEndlessOneIsNoticed() throws Exception {
        WireClient client = network.connect();
        client.send(1, new FetchRequestData(), Messages.FETCH);
        client.send(2, Messages.metadataRequest(), Messages.METADATA);
        Call endless = network.nextCall();

        client.close();

        await().until(() -> endless.request().client().closed().isComplete());
    }
}
