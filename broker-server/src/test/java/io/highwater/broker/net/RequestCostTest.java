package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.net.NetworkFixture.Call;
import java.io.IOException;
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

/** What unanswered requests become on the heap is counted, and one request has a bound. */
class RequestCostTest {
    /** About 20 MiB of the 64 MiB of the fixture. */
    private static final MetadataRequestData LARGE = withTopics(30_000);

    private final NetworkFixture network = new NetworkFixture();

    @AfterEach
    void close() throws IOException {
        network.close();
    }

    @ParameterizedTest(name = "the pool is full: {0}")
    @ValueSource(booleans = {false, true})
    void aRequestAboveTheBoundIsRefusedWithIt(boolean isFull) throws Exception {
        MemoryPool.Holding others = fill(isFull ? NetworkFixture.COST_LIMIT_BYTES : 0);
        WireClient client = network.connect();

        client.send(1, withTopics(80_000), Messages.METADATA);
        await().until(() -> !isFull || network.costs.isShort());
        others.releaseAll();

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(network.log.lines()).singleElement().asString().contains("over 32 MiB of heap");
        isServed(LARGE);
    }

    @Test
    void aRequestThatWaitsForRoomIsDroppedIfItsClientLeaves() throws Exception {
        MemoryPool.Holding others = fill(NetworkFixture.COST_LIMIT_BYTES);
        WireClient client = network.connect();
        client.send(1, LARGE, Messages.METADATA);
        await().until(network.costs::isShort);

        client.close();

        await().until(() -> network.frames.usedBytes() == 0);
        others.releaseAll();
        assertThat(network.calls).isEmpty();
    }

    @Test
    void aWriteThatWaitsForRoomIsStoredAlthoughItsClientHasLeft() throws Exception {
        MemoryPool.Holding others = fill(2 * NetworkFixture.COST_LIMIT_BYTES);
        try (WireClient client = network.connect()) {
            client.send(1, Messages.write(0, false), Messages.PRODUCE);
        }
        await().until(network.costs::isShort);
        network.awaitLoops();
        assertThat(network.calls).isEmpty();

        others.releaseAll();

        assertThat(network.nextCall().correlationId()).isEqualTo(1);
    }

    /** As small requests of the fixture's clients. */
    private MemoryPool.Holding fill(long bytes) {
        MemoryPool.Holding holding = network.costs.open(SizeClass.lineOf(NetworkFixture.OWNER, 1));
        holding.add(bytes);
        return holding;
    }

    @Test
    void aFollowerIsServedWhileClientsOfItsAddressHaveAllTheirRoom() throws Exception {
        MemoryPool.Holding consumers = network.costs.open(SizeClass.lineOf(NetworkFixture.OWNER, 450_000));
        consumers.add(2 * NetworkFixture.COST_LIMIT_BYTES);
        var fetch = new FetchRequestData();
        fetch.topics()
                .add(new FetchRequestData.FetchTopic()
                        .setPartitions(Collections.nCopies(1_000, new FetchRequestData.FetchPartition())));
        WireClient consumer = network.connect();

        consumer.send(1, fetch, Messages.FETCH);
        await().until(network.costs::isShort);
        network.connect()
                .send(1, fetch.setReplicaState(new FetchRequestData.ReplicaState().setReplicaId(2)), Messages.FETCH);

        assertThat(network.nextCall().request().isBetweenNodes()).isTrue();
        consumers.releaseAll();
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
        assertThat(call.thread().getName()).startsWith("highwater-long-work-");
        call.promise().complete(null);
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
            client.reset();
            await().until(() -> network.costs.usedBytes() < 60_000);
        }
        first.promise().complete(new ProduceResponseData());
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
