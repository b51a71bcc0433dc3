package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.net.NetworkFixture.Call;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each write that is begun, and whose success its producer never learns, becomes a duplicate. */
@ParameterizedClass(name = "epoll if available: {0}")
@ValueSource(booleans = {true, false})
class WritesWithoutIdempotenceTest {
    private static final int SENT = 20;

    private final NetworkFixture network;

    WritesWithoutIdempotenceTest(boolean epoll) {
        network = new NetworkFixture(NetworkFixture.SOCKETS, TestSecurity.plaintext(), epoll);
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.answerAtOnce = ProduceResponseData::new;
        network.close();
    }

    /** Otherwise a pause of the process would leave all writes of one read without their responses. */
    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aResponseIsSentBeforeTheNextWriteBegins(int acks) throws Exception {
        CompletableFuture<Void> received = new CompletableFuture<>();
        network.answerAtOnce = () -> {
            if (network.calls.size() == SENT) {
                received.join();
            }
            return new ProduceResponseData();
        };
        WireClient client = network.connect();

        client.sendRaw(writes(acks, false));

        try {
            for (int i = 0; i < SENT - 1; i++) {
                client.receive(i, ApiKeys.PRODUCE, Messages.PRODUCE);
            }
        } finally {
            received.complete(null);
        }
        assertThat(client.receive(SENT - 1, ApiKeys.PRODUCE, Messages.PRODUCE)).isEqualTo(new ProduceResponseData());
    }

    /** The second response is the first that cannot be sent, as in Kafka. */
    @ParameterizedTest
    @CsvSource({"-1, true", "-1, false", "1, true", "1, false"})
    void noMoreBeginAfterTheirClientHasLeft(int acks, boolean blocksLoop) throws Exception {
        CompletableFuture<Void> left = new CompletableFuture<>();
        if (blocksLoop) {
            network.answerAtOnce =
                    () -> left.thenApply(done -> new ProduceResponseData()).join();
        }
        Call first;
        try (WireClient client = network.connect()) {
            client.sendRaw(writes(acks, false));
            first = network.nextCall();
        }

        left.complete(null);
        if (!blocksLoop) {
            network.answerAtOnce = ProduceResponseData::new;
            first.promise().complete(new ProduceResponseData());
        }

        await().until(() -> network.connections.open() == 0);
        assertThat(network.calls).hasSizeLessThanOrEqualTo(1);
        assertThat(network.log.lines()).isEmpty();
    }

    private static byte[] writes(int acks, boolean isIdempotent) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < SENT; i++) {
            all.writeBytes(WireClient.frame(i, Messages.write(acks, isIdempotent), Messages.PRODUCE));
        }
        return all.toByteArray();
    }
}
