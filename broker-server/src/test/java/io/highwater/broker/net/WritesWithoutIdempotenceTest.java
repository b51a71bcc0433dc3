package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.UnanswerableException;
import io.highwater.broker.net.NetworkFixture.Call;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.message.ProduceResponseData.PartitionProduceResponse;
import org.apache.kafka.common.message.ProduceResponseData.TopicProduceResponse;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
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

    @ParameterizedTest
    @ValueSource(ints = {-1, 1})
    void aWriteThatClosesItsConnectionLetsTheEarlierOneBeAnsweredAndNoLaterOneBegin(int acks) throws Exception {
        WireClient client = network.connect();
        client.sendRaw(writes(acks, false));
        Call first = network.nextCall();
        first.request().doneWithRecords();

        network.nextCall().promise().fail(new UnanswerableException(Errors.BROKER_NOT_AVAILABLE, "in doubt"));
        await().until(() -> network.log.lines().size() == 1);
        first.promise().complete(new ProduceResponseData());

        assertThat(client.receive(0, ApiKeys.PRODUCE, Messages.PRODUCE)).isEqualTo(new ProduceResponseData());
        assertThat(client.isClosedByServer()).isTrue();
        assertThat(network.calls).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"-1, true, true", "-1, false, false", "1, false, false", "0, false, false"})
    void onlyOtherClientsAreDisconnected(int acks, boolean isIdempotent, boolean isDisconnected) throws Exception {
        WireClient client = network.connect();
        client.send(0, Messages.write(acks, isIdempotent), Messages.PRODUCE);
        Call write = network.nextCall();

        network.listener.disconnectClients();

        if (isDisconnected) {
            assertThat(client.isClosedByServer()).isTrue();
            write.promise().complete(null);
        } else {
            write.promise().complete(new ProduceResponseData());
            assertThat(client.receive(0, ApiKeys.PRODUCE, Messages.PRODUCE)).isEqualTo(new ProduceResponseData());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, NOT_LEADER_OR_FOLLOWER, true, 2, true",
        "true, NOT_LEADER_OR_FOLLOWER, false, 0, true",
        "false, NOT_LEADER_OR_FOLLOWER, false, 2, false",
        "true, NONE, false, 2, false"
    })
    void aReplacedLeaderLetsTheProducerRetryAllItsWritesAtOnce(
            boolean wasInDoubt, Errors error, boolean isSecondStored, int responses, boolean closes) throws Exception {
        network.wasInDoubt = wasInDoubt;
        ProduceResponseData answer = answerWith(error);
        WireClient client = network.connect();
        client.sendRaw(writes(-1, false));
        Call first = network.nextCall();
        first.request().doneWithRecords();
        Call second = network.nextCall();

        first.promise().complete(answer);
        second.promise().complete(isSecondStored ? new ProduceResponseData() : answer);
        for (int i = 0; i < responses; i++) {
            client.receive(i, ApiKeys.PRODUCE, Messages.PRODUCE);
        }

        if (closes) {
            assertThat(client.isClosedByServer()).isTrue();
            assertThat(network.calls).isEmpty();
        } else {
            assertThat(network.nextCall().correlationId()).isEqualTo(2);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, true", "true, false", "false, true", "false, false"})
    void aReplacedLeaderClosesAlsoIfTheLastWriteGetsNoResponse(boolean isPartlyStored, boolean isFirstAnsweredFirst)
            throws Exception {
        network.wasInDoubt = true;
        ProduceResponseData answer = isPartlyStored
                ? answerWith(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER)
                : answerWith(Errors.NOT_LEADER_OR_FOLLOWER);
        WireClient client = network.connect();
        client.sendRaw(writes(-1, false));
        Call first = network.nextCall();
        first.request().doneWithRecords();
        Call second = network.nextCall();

        if (isFirstAnsweredFirst) {
            first.promise().complete(answer);
        }
        second.promise().fail(new UnanswerableException(Errors.BROKER_NOT_AVAILABLE, "in doubt"));
        first.promise().tryComplete(answer);

        if (isPartlyStored) {
            assertThat(client.receive(0, ApiKeys.PRODUCE, Messages.PRODUCE)).isEqualTo(answer);
        }
        assertThat(client.isClosedByServer()).isTrue();
    }

    private static ProduceResponseData answerWith(Errors... errors) {
        ProduceResponseData answer = new ProduceResponseData();
        answer.responses()
                .add(new TopicProduceResponse()
                        .setPartitionResponses(Stream.of(errors)
                                .map(error -> new PartitionProduceResponse().setErrorCode(error.code()))
                                .toList()));
        return answer;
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
