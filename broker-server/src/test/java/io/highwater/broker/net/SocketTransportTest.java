package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.net.NetworkFixture.Call;
import java.io.IOException;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** What must be the same with both transports. Other tests use epoll where it is available. */
@ParameterizedClass(name = "epoll: {0}")
@ValueSource(booleans = {true, false})
class SocketTransportTest {
    private final NetworkFixture network;

    SocketTransportTest(boolean epoll) {
        assumeTrue(!epoll
                || (OS.LINUX.isCurrentOs() && System.getProperty("os.arch").equals("amd64")));
        network = new NetworkFixture(NetworkFixture.SOCKETS, TestSecurity.plaintext(), epoll);
        assertThat(network.vertx.isNativeTransportEnabled()).isEqualTo(epoll);
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @Test
    void requestsThatWaitAreHandledAfterTheirClientHasClosed() throws Exception {
        try (WireClient client = network.connect()) {
            for (int i = 0; i < 20; i++) {
                client.send(i, Messages.produce(new byte[1000]), Messages.PRODUCE);
            }
        }

        for (int i = 0; i < 20; i++) {
            Call call = network.nextCall();
            assertThat(call.correlationId()).isEqualTo(i);
            call.promise().complete(null);
        }
    }

    @Test
    void aSmallRequestIsReadAfterALargeOneThatCameInParts() throws Exception {
        WireClient client = network.connect();
        byte[] large = WireClient.frame(1, Messages.produce(new byte[50_000]), Messages.PRODUCE);
        client.sendRaw(Arrays.copyOf(large, 1000));
        await().until(() -> network.frames.usedBytes() > 0);

        client.sendRaw(Arrays.copyOfRange(large, 1000, large.length));
        network.nextCall().promise().complete(null);
        client.send(2, Messages.metadataRequest(), Messages.METADATA);

        Call small = network.nextCall();
        small.promise().complete(null);
        assertThat(small.correlationId()).isEqualTo(2);
    }
}
