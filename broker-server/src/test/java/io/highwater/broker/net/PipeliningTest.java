package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.net.NetworkFixture.Call;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PipeliningTest {
    private final NetworkFixture network = new NetworkFixture();

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {31, 32, 33})
    void responsesAreSentInTheOrderOfRequests(long seed) throws Exception {
        Random random = new Random(seed);
        WireClient client = network.connect();
        List<Call> calls = new ArrayList<>();
        for (int i = 0; i < 40; i++) {
            client.send(i, Messages.produce(new byte[100]), Messages.PRODUCE);
            calls.add(nextAppended());
        }

        Collections.shuffle(calls, random);
        for (Call call : calls) {
            call.promise().complete(produced(call.correlationId()));
        }

        for (int i = 0; i < 40; i++) {
            assertThat(client.receive(i, ApiKeys.PRODUCE, Messages.PRODUCE)).isEqualTo(produced(i));
        }
    }

    @Test
    void aLargeRequestIsDecodedByAWorkerAndKeepsItsPlace() throws Exception {
        MetadataRequestData large = new MetadataRequestData().setTopics(new ArrayList<>());
        while (large.topics().size() * 20 < RequestDecoding.MAX_ON_LOOP_BYTES) {
            large.topics().add(new MetadataRequestTopic().setName("topic"));
        }
        WireClient client = network.connect();
        client.send(1, large, Messages.METADATA);
        client.send(2, Messages.metadataRequest(), Messages.METADATA);

        Call first = network.nextCall();

        assertThat(first.correlationId()).isEqualTo(1);
        assertThat(((MetadataRequestData) first.request().body()).topics()).hasSameSizeAs(large.topics());
        first.promise().complete(Messages.metadata("1"));
        network.nextCall().promise().complete(Messages.metadata("2"));
        client.receive(1, ApiKeys.METADATA, Messages.METADATA);
        client.receive(2, ApiKeys.METADATA, Messages.METADATA);
    }

    @Test
    void produceRequestsAreHandledInOrderWithoutWaitingForResponses() throws Exception {
        WireClient client = network.connect();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < 10; i++) {
            all.writeBytes(WireClient.frame(i, Messages.produce(new byte[100]), Messages.PRODUCE));
        }

        client.sendRaw(all.toByteArray());

        for (int i = 0; i < 10; i++) {
            assertThat(nextAppended().correlationId()).isEqualTo(i);
        }
    }

    @Test
    void aWaitingRequestOnlyDelaysItsOwnConnection() throws Exception {
        WireClient parked = network.connect();
        parked.send(1, Messages.metadataRequest(), Messages.METADATA);
        Call call = network.nextCall();
        parked.send(2, new ApiVersionsRequestData(), 0);

        network.connect().call(1, new ApiVersionsRequestData(), 0);

        assertThat(parked.isSilent()).isTrue();
        call.promise().complete(Messages.metadata("at last"));
        parked.receive(1, ApiKeys.METADATA, Messages.METADATA);
        parked.receive(2, ApiKeys.API_VERSIONS, 0);
    }

    @Test
    void aRequestWithoutResponseDoesNotDelayLaterOnes() throws Exception {
        WireClient client = network.connect();
        client.send(1, Messages.produce(new byte[100]), Messages.PRODUCE);
        client.send(2, Messages.metadataRequest(), Messages.METADATA);

        network.nextCall().promise().complete(null);
        network.nextCall().promise().complete(Messages.metadata("answered"));

        client.receive(2, ApiKeys.METADATA, Messages.METADATA);
        assertThat(client.isSilent()).isTrue();
    }

    @Test
    void theNumberOfWaitingRequestsIsLimited() throws Exception {
        WireClient client = network.connect();
        int sent = Connection.MAX_IN_FLIGHT * 3;
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (int i = 0; i < sent; i++) {
            all.writeBytes(WireClient.frame(i, Messages.produce(new byte[100]), Messages.PRODUCE));
        }
        client.sendRaw(all.toByteArray());
        Queue<Call> waiting = new ArrayDeque<>();
        while (waiting.size() < Connection.MAX_IN_FLIGHT) {
            waiting.add(nextAppended());
        }
        network.connect().call(1, new ApiVersionsRequestData(), 0);
        assertThat(network.calls).isEmpty();

        for (int i = 0; i < sent; i++) {
            Call call = waiting.isEmpty() ? network.nextCall() : waiting.remove();
            assertThat(call.correlationId()).isEqualTo(i);
            call.promise().complete(produced(i));
        }

        for (int i = 0; i < sent; i++) {
            client.receive(i, ApiKeys.PRODUCE, Messages.PRODUCE);
        }
    }

    @ParameterizedTest(name = "{1} behind {0}")
    @CsvSource({"FETCH, METADATA", "FETCH, FETCH", "FETCH, PRODUCE", "PRODUCE, FETCH", "METADATA, METADATA"})
    void aRequestBeginsWhenEarlierOnesAreAnswered(ApiKeys earlier, ApiKeys later) throws Exception {
        ByteArrayOutputStream both = new ByteArrayOutputStream();
        both.writeBytes(WireClient.frame(1, earlier.messageType.newRequest(), earlier.latestVersion()));
        both.writeBytes(WireClient.frame(2, later.messageType.newRequest(), later.latestVersion()));
        network.connect().sendRaw(both.toByteArray());
        Call first = nextAppended();
        network.connect().call(1, new ApiVersionsRequestData(), 0);

        long answeredNanos = System.nanoTime();
        first.promise().complete(earlier.messageType.newResponse());

        assertThat(nextAppended().request().arrivalNanos() - answeredNanos).isPositive();
    }

    @Test
    void aWaitingRequestIsHandledAlthoughItsClientHasLeft() throws Exception {
        WireClient client = network.connect();
        client.send(1, Messages.metadataRequest(), Messages.METADATA);
        client.send(2, Messages.produce(new byte[100]), Messages.PRODUCE);
        Call first = network.nextCall();
        client.close();
        network.connect().call(1, new ApiVersionsRequestData(), 0);

        first.promise().complete(Messages.metadata("unread"));

        assertThat(nextAppended().correlationId()).isEqualTo(2);
    }

    private Call nextAppended() throws Exception {
        Call call = network.nextCall();
        call.request().doneWithRecords();
        return call;
    }

    private static ProduceResponseData produced(int mark) {
        return new ProduceResponseData().setThrottleTimeMs(mark);
    }
}
