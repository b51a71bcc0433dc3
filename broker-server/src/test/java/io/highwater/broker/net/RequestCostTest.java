package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.Client;
import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.wire.frame.LimitException;
import java.io.IOException;
import java.net.InetAddress;
import java.util.Collections;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What unanswered requests become on the heap has a limit, and a client that reaches it fails only itself. */
class RequestCostTest {
    /** About 20 MiB of the 64 MiB of the fixture. */
    private static final MetadataRequestData LARGE = withTopics(30_000);

    private final NetworkFixture network = new NetworkFixture();

    @AfterEach
    void close() throws IOException {
        network.close();
    }

    @Test
    void aClientThatWouldLeaveOthersTooLittleIsRefusedWithTheLimit() throws Exception {
        network.connect().send(1, LARGE, Messages.METADATA);
        Call waiting = network.nextCall();
        WireClient second = network.connect();

        second.send(1, LARGE, Messages.METADATA);

        assertThat(second.isClosedByServer()).isTrue();
        assertThat(network.log.lines()).singleElement().asString().contains("of the 64 MiB for all requests");
        waiting.promise().complete(Messages.metadata("cluster"));
        await().until(() -> network.costs.usedBytes() == 0);
        isServed(LARGE);
    }

    @Test
    void itsOrdinaryRequestsStillPass() throws Exception {
        var self = new Client.Owner("ANONYMOUS", InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        long half = NetworkFixture.COST_LIMIT_BYTES / 2;
        network.costs.take(self, half, half);

        isServed(withTopics(1_000));

        WireClient large = network.connect();
        large.send(1, withTopics(2_000), Messages.METADATA);
        assertThat(large.isClosedByServer()).isTrue();
        network.costs.release(self, half);
    }

    @Test
    void aFollowerIsServedWhileClientsOfItsAddressHaveAllTheirRoom() throws Exception {
        var self = new Client.Owner("ANONYMOUS", InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        long most = NetworkFixture.COST_LIMIT_BYTES / 4 * 3;
        network.costs.take(self, most, 1);
        var fetch = new FetchRequestData();
        fetch.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setPartitions(Collections.nCopies(1_000, new FetchRequestData.FetchPartition())));
        WireClient consumer = network.connect();

        consumer.send(1, fetch, Messages.FETCH);
        assertThat(consumer.isClosedByServer()).isTrue();
        network.connect()
                .send(1, fetch.setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2)), Messages.FETCH);

        assertThat(network.nextCall().request().isBetweenNodes()).isTrue();
        network.costs.release(self, most);
    }

    @Test
    void aSmallFrameThatBecomesALargeRequestLeavesTheEventLoop() throws Exception {
        MetadataRequestData dense = new MetadataRequestData();
        for (int i = 0; i < 20_000; i++) {
            dense.topics().add(new MetadataRequestData.MetadataRequestTopic().setName(""));
        }

        network.connect().send(1, dense, 1);

        Call call = network.nextCall();
        assertThat(call.request().sizeBytes()).isLessThan(RequestDecoding.MAX_ON_LOOP_BYTES);
        assertThat(call.request().body()).isEqualTo(dense);
        assertThat(call.thread().getName()).startsWith("highwater-large-");
        call.promise().complete(null);
    }

    @Test
    void eachFurtherClientGetsHalfOfWhatIsLeft() throws Exception {
        CostAccount account = new CostAccount(64 << 20);
        for (int i = 0, room = 32 << 20; i < 4; i++, room /= 2) {
            var owner = new Client.Owner("user-" + i, InetAddress.getLoopbackAddress());

            account.take(owner, room, room);

            assertThatThrownBy(() -> account.take(owner, 1, Integer.MAX_VALUE)).isInstanceOf(LimitException.class);
        }
    }

    @Test
    void aHandlerLearnsThatItsClientHasGoneAndCountsUntilItEnds() throws Exception {
        WireClient client = network.connect();
        client.send(1, LARGE, Messages.METADATA);
        Call call = network.nextCall();
        CountDownLatch abandoned = new CountDownLatch(1);
        call.request().whenAbandoned().accept(abandoned::countDown);

        client.close();

        assertThat(abandoned.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(network.costs.usedBytes()).isPositive();
        call.promise().complete(null);
        await().until(() -> network.costs.usedBytes() == 0);
    }

    @Test
    void aLargeRequestWhoseHandlerOverflowsItsStackIsAnsweredAndCountsNoLonger() throws Exception {
        network.handlerError = new StackOverflowError();
        MetadataRequestData longNames = withTopics(50);
        longNames.topics().forEach(topic -> topic.setName(topic.name() + "x".repeat(30_000)));
        WireClient client = network.connect();

        client.send(1, longNames, Messages.METADATA);

        assertThat(client.receive(1, ApiKeys.METADATA, Messages.METADATA)).isNotNull();
        await().until(() -> network.costs.usedBytes() == 0);
    }

    @ParameterizedTest(name = "the client leaves: {0}")
    @ValueSource(booleans = {false, true})
    void aResponseThatWaitsBehindAnEarlierOneStillCounts(boolean leaves) throws Exception {
        ProduceRequestData costly = Messages.produce(new byte[0]).setTransactionalId("x".repeat(30_000));
        WireClient client = network.connect();
        client.send(1, Messages.produce(new byte[0]), Messages.PRODUCE);
        Call first = network.nextCall();
        first.request().doneWithRecords();
        client.send(2, costly, Messages.PRODUCE);
        Call second = network.nextCall();

        second.promise().complete(new ProduceResponseData());

        // The third begins only when the connection has taken the second response.
        client.send(3, Messages.produce(new byte[0]), Messages.PRODUCE);
        network.nextCall().promise().complete(new ProduceResponseData());
        assertThat(network.costs.usedBytes()).isGreaterThan(60_000);
        if (leaves) {
            client.close();
        } else {
            first.promise().complete(new ProduceResponseData());
        }
        await().until(() -> network.costs.usedBytes() == 0);
    }

    private void isServed(MetadataRequestData request) throws Exception {
        WireClient client = network.connect();
        client.send(1, request, Messages.METADATA);
        network.nextCall().promise().complete(Messages.metadata("cluster"));
        assertThat(Messages.clusterId(client.receive(1, ApiKeys.METADATA, Messages.METADATA)))
                .isEqualTo("cluster");
    }

    private static MetadataRequestData withTopics(int count) {
        MetadataRequestData request = new MetadataRequestData();
        for (int i = 0; i < count; i++) {
            request.topics().add(new MetadataRequestData.MetadataRequestTopic().setName("topic-" + i));
        }
        return request;
    }
}
