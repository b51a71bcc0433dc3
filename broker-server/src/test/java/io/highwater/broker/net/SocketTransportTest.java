package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.net.NetworkFixture.Call;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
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

    @ParameterizedTest(name = "{0} requests, reset: {1}")
    @CsvSource({"1, false", "1, true", "2, false", "2, true", "20, false", "20, true"})
    @Tag("long")
    @Tag("portable")
    void writesThatWaitAreHandledAfterTheirClientHasLeft(int requests, boolean resets) throws Exception {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < requests; i++) {
            all.writeBytes(WireClient.frame(i, Messages.produce(new byte[500]), Messages.PRODUCE));
        }
        try (WireClient client = network.connect()) {
            client.sendRaw(all.toByteArray());
            await().until(() -> !network.calls.isEmpty());
            if (resets) {
                client.reset();
            }
        }

        for (int i = 0; i < requests; i++) {
            Call call = network.nextCall();
            network.awaitLoops();
            assertThat(call.correlationId()).isEqualTo(i);
            assertThat(call.request().client().closed().isComplete()).isFalse();
            call.promise().complete(null);
        }
    }

    @Test
    void withEpollAResetEndsAConnectionWhoseRequestsWaitForAResponse() throws Exception {
        WireClient client = network.connect();
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(WireClient.frame(1, Messages.metadataRequest(), Messages.METADATA));
        both.writeBytes(WireClient.frame(2, Messages.metadataRequest(), Messages.METADATA));
        client.sendRaw(both.toByteArray());
        Call first = network.nextCall();
        network.awaitLoops();

        client.reset();

        if (network.vertx.isNativeTransportEnabled()) {
            await().until(() -> first.request().client().closed().failed());
        }
        first.promise().complete(new MetadataResponseData());
        await().until(() -> first.request().client().closed().isComplete());
        assertThat(network.calls).isEmpty();
    }

    @Test
    void aClientThatHasEndedItsOutputGetsTheResponseToItsLastWrite() throws Exception {
        WireClient client = network.connect();
        client.send(1, Messages.write(-1, false), Messages.PRODUCE);
        client.endOutput();
        Call call = network.nextCall();
        call.request().doneWithRecords();
        network.awaitLoops();

        call.promise().complete(new ProduceResponseData());

        client.receive(1, ApiKeys.PRODUCE, Messages.PRODUCE);
        assertThat(client.isClosedByServer()).isTrue();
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
