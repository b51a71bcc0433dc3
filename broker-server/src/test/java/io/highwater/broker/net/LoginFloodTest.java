package io.highwater.broker.net;

import static io.highwater.broker.net.NetworkFixture.DAY_MS;
import static io.highwater.broker.time.SkippingClock.HOUR_MS;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.security.RefusedClientLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many clients that do not log in, or cannot, while another one works. */
class LoginFloodTest {
    private static final int CLIENTS = 1_000;

    private final LogLines log = new LogLines(RefusedClientLog.class.getName());
    private final NetworkFixture network = fixture();

    private static NetworkFixture fixture() {
        return new NetworkFixture(
                new SocketSettings(2 << 20, -1, -1, CLIENTS, DAY_MS, DAY_MS, HOUR_MS, true),
                new TestSecurity(
                        SecurityProtocol.SASL_PLAINTEXT,
                        "sasl.enabled.mechanisms",
                        "PLAIN",
                        "listener.name.plaintext.plain.sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required user_alice=\"secret\";"));
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
        log.close();
    }

    private WireClient connect(String password) throws IOException {
        WireClient client = network.connect();
        client.send(1, new SaslHandshakeRequestData().setMechanism("PLAIN"), 1);
        client.send(2, new SaslAuthenticateRequestData().setAuthBytes(("\0alice\0" + password).getBytes(UTF_8)), 2);
        return client;
    }

    @Test
    void wrongPasswordsHaveFewLogLinesAndDelayNobodyElse() throws IOException {
        WireClient healthy = connect("secret");
        List<WireClient> guessing = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            guessing.add(connect("guess " + i));
        }

        healthy.receiveRaw();
        healthy.receiveRaw();
        healthy.call(3, new ApiVersionsRequestData(), 0);

        for (WireClient client : guessing) {
            assertThat(client.isClosedByServer()).isTrue();
        }
        // One in ten seconds.
        assertThat(log.lines())
                .isNotEmpty()
                .hasSizeLessThan(10)
                .allMatch(line -> line.contains("Invalid username or password"));
    }

    @Test
    void clientsWithoutALoginTakeNoMemoryFromThoseWhoWrite() throws IOException {
        network.connect().sendRaw(ByteBuffer.allocate(8).putInt(500_000).array());

        await().until(() -> network.memory.pool(Pool.LOGINS).usedBytes() == 500_000);
        assertThat(network.frames.usedBytes()).isZero();
    }

    @Test
    void silentClientsAreDisconnectedAndTakeNoMemory() throws IOException {

        WireClient healthy = connect("secret");
        healthy.receiveRaw();
        healthy.receiveRaw();
        for (int i = 0; i < CLIENTS; i++) {
            network.connect();
        }
        healthy.call(3, new ApiVersionsRequestData(), 0);
        assertThat(network.frames.usedBytes()).isZero();

        await().until(() -> network.clock.timersOf(HOUR_MS) == 1 + CLIENTS);
        network.clock.skip(HOUR_MS);
        await().until(() -> network.connections.open() == 1);

        healthy.call(4, new ApiVersionsRequestData(), 0);
        assertThat(log.lines())
                .isNotEmpty()
                .hasSizeLessThan(10)
                .allMatch(line -> line.contains("has not logged in within 3600000 ms"));
    }
}
