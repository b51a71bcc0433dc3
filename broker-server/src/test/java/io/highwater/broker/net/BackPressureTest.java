package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.harness.OwnThread;
import io.highwater.wire.frame.PreEncodedMessage;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackPressureTest {
    private static final int FRAME_BYTES = 100_000;
    private static final int FRAMES = 60;

    private final NetworkFixture network = new NetworkFixture();

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @Test
    void readingStopsWithoutMemoryAndContinuesLater() throws Exception {
        CompletableFuture<Void> senders = CompletableFuture.allOf(flood(), flood());

        int taken = awaitStandstill(2);

        assertThat(taken).isBetween(2, (int) (NetworkFixture.LIMIT_BYTES / FRAME_BYTES) + 2);
        assertThat(network.frames.usedBytes()).isLessThan(NetworkFixture.LIMIT_BYTES + FRAME_BYTES * 2L);
        assertThat(senders).isNotDone();

        for (int i = 0; i < FRAMES * 2; i++) {
            network.nextCall().promise().complete(null);
        }
        senders.get(10, TimeUnit.SECONDS);
    }

    @Test
    void smallRequestsAreHandledWhileLargeOnesWait() throws Exception {
        CompletableFuture<Void> sender = flood();
        awaitStandstill(1);

        WireClient follower = network.connect();
        follower.call(1, new ApiVersionsRequestData(), 0);
        network.connect().send(1, Messages.produce(new byte[1_000]), Messages.PRODUCE);
        await().until(() ->
                network.calls.stream().anyMatch(call -> call.request().sizeBytes() < FRAME_BYTES));

        finish(sender, FRAMES + 1);
    }

    @Test
    void heartbeatsAndWritesDoNotWaitForTheUnreadResponsesOfTheirFleet() throws Exception {
        network.responses.setMaxBytes(4 << 20);
        network.connectWithSmallBuffer().send(1, Messages.metadataRequest(), Messages.METADATA);
        var unused = answerNext(network, largeResponse());
        await().until(network.responses::isFull);
        network.connect().send(2, Messages.metadataRequest(), Messages.METADATA);

        WireClient member = network.connect();
        member.call(3, new ApiVersionsRequestData(), 0);
        member.send(4, new HeartbeatRequestData(), (short) 0);
        network.connect().send(5, Messages.produce(new byte[100]), Messages.PRODUCE);

        List<Call> calls = List.of(network.nextCall(), network.nextCall());
        assertThat(calls).map(Call::correlationId).containsExactlyInAnyOrder(4, 5);
        calls.forEach(call -> call.promise().complete(null));
    }

    @Test
    void theUnreadResponsesToWritesStopFurtherWrites() throws Exception {
        network.responses.setMaxBytes(4 << 20);
        network.connectWithSmallBuffer().send(1, Messages.produce(new byte[100]), Messages.PRODUCE);
        network.nextCall().promise().complete(PreEncodedMessage.of(largeProduceResponse(), Messages.PRODUCE, 1 << 30));
        await().until(network.responses::isFull);

        network.connect().send(2, Messages.produce(new byte[100]), Messages.PRODUCE);

        await().until(network.responses::isShort);
        assertThat(network.calls).isEmpty();
    }

    @Test
    void aConsumerTakesNothingOfTheReserveForNodes() throws Exception {
        WireClient consumer = network.connect();
        consumer.send(1, new FetchRequestData(), (short) 12);
        network.nextCall().promise().complete(new FetchResponseData());
        consumer.receive(1, ApiKeys.FETCH, (short) 12);
        List<MemoryPool.Holding> others =
                Stream.of("a", "b", "c", "d", "e").map(network.frames::open).toList();
        others.forEach(other -> other.add(other.roomBytes()));
        byte[] fetch = WireClient.frame(2, new FetchRequestData().setRackId("r".repeat(30_000)), (short) 12);

        consumer.sendRaw(Arrays.copyOf(fetch, 100));

        await().until(network.frames::isShort);
        others.forEach(MemoryPool.Holding::releaseAll);
    }

    @Test
    void memoryIsReleasedBeforeTheResponseIfTheRecordsAreNotNeeded() throws Exception {
        CompletableFuture<Void> sender = flood();
        List<Call> unanswered = new ArrayList<>();

        for (int i = 0; i < FRAMES; i++) {
            Call call = network.nextCall();
            call.request().doneWithRecords();
            call.request().doneWithRecords();
            unanswered.add(call);
        }

        sender.get(10, TimeUnit.SECONDS);
        assertThat(unanswered).hasSize(FRAMES);
        unanswered.forEach(call -> call.promise().complete(null));
    }

    @Test
    void aFrameLargerThanTheBudgetIsAcceptedIfItIsTheOnlyOne() throws Exception {
        WireClient client = network.connect();
        byte[] records = new byte[(int) NetworkFixture.LIMIT_BYTES * 3];
        for (int i = 0; i < 2; i++) {
            client.send(i, Messages.produce(records), Messages.PRODUCE);

            network.nextCall().promise().complete(null);
        }
    }

    @Test
    void memoryIsReleasedIfAWaitingClientDisconnects() throws Exception {
        WireClient client = network.connect();
        CompletableFuture<Void> sender = OwnThread.run(() -> send(client));
        awaitStandstill(1);

        client.close();
        sender.exceptionally(closed -> null).get(10, TimeUnit.SECONDS);

        // Requests that were sent before are still handled.
        await().until(() -> {
            for (Call call = network.calls.poll(); call != null; call = network.calls.poll()) {
                call.promise().complete(null);
            }
            return network.frames.usedBytes() == 0;
        });
    }

    @Test
    void memoryIsReleasedIfAClientDisconnectsInsideARequest() throws Exception {
        WireClient client = network.connect();
        byte[] frame = WireClient.frame(1, Messages.produce(new byte[FRAME_BYTES]), Messages.PRODUCE);
        client.sendRaw(Arrays.copyOf(frame, FRAME_BYTES / 2));
        await().until(() -> network.frames.usedBytes() > 0);

        client.close();

        await().until(() -> network.frames.usedBytes() == 0);
    }

    @Test
    void aConnectionThatIsClosedForRoomDoesNotWaitForItsReader() throws Exception {
        var sockets = new SocketSettings(1 << 20, 4 << 10, -1, 50, -1);
        try (NetworkFixture full = new NetworkFixture(sockets, TestSecurity.plaintext(), true, 2)) {
            Socket socket = new Socket();
            socket.setReceiveBufferSize(4 << 10);
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), full.port));
            WireClient slow = full.add(new WireClient(socket));
            slow.send(1, Messages.metadataRequest(), Messages.METADATA);
            NetworkFixture.Call call = full.nextCall();
            call.promise().complete(PreEncodedMessage.of(Messages.metadata(20), Messages.METADATA, 1 << 30));
            await().until(slow::hasUnread);
            full.connect().call(1, new ApiVersionsRequestData(), 0);

            full.connect().call(1, new ApiVersionsRequestData(), 0);

            await().until(call.request().client().closed()::isComplete);
        }
    }

    @Test
    void anUnreadResponseDoesNotKeepItsRequestOnTheHeap() throws Exception {
        WireClient slow = network.connect();
        slow.send(1, Messages.metadataRequest(), Messages.METADATA);
        WeakReference<ApiMessage> request = answerNext(network, largeResponse());
        await().until(slow::hasUnread);

        await().until(() -> {
            System.gc();
            return request.get() == null;
        });
    }

    /** The last kind stays below the size from which Netty calls a connection not writable. */
    @ParameterizedTest
    @ValueSource(ints = {20, 8})
    void unreadResponsesOfAnySizeCount(int longNames) throws Exception {
        try (NetworkFixture small = new NetworkFixture(new SocketSettings(1 << 20, 4 << 10, -1, 50, -1))) {
            small.connectWithSmallBuffer().send(1, Messages.metadataRequest(), Messages.METADATA);

            var unused = answerNext(small, Messages.metadata(longNames));

            await().until(() -> small.responses.usedBytes() >= longNames * 30_000L);
        }
    }

    @Test
    void aFrameThatTheHeapCannotHoldIsRefusedAtOnce() throws Exception {
        try (NetworkFixture any = new NetworkFixture(new SocketSettings(Integer.MAX_VALUE, -1, -1, 50, -1))) {
            WireClient client = any.connect();

            client.sendRaw(ByteBuffer.allocate(8).putInt(200 << 20).array());

            assertThat(client.isClosedByServer()).isTrue();
            assertThat(any.log.lines()).singleElement().asString().contains("above 192 MiB");
        }
    }

    private static WeakReference<ApiMessage> answerNext(NetworkFixture of, MetadataResponseData response)
            throws Exception {
        Call call = of.nextCall();
        call.promise().complete(PreEncodedMessage.of(response, Messages.METADATA, 1 << 30));
        return new WeakReference<>(call.request().body());
    }

    @Test
    void aClientThatLeavesWithUnreadResponsesLeavesNoErrorInTheLog() throws Exception {
        try (LogLines vertx = new LogLines("io.vertx")) {
            WireClient leaving = network.connect();
            List<Call> unanswered = new ArrayList<>();
            for (int i = 0; i < 64; i++) {
                leaving.send(i, Messages.produce(new byte[100]), Messages.PRODUCE);
                unanswered.add(network.nextCall());
                unanswered.get(i).request().doneWithRecords();
            }
            unanswered
                    .get(0)
                    .promise()
                    .complete(PreEncodedMessage.of(largeProduceResponse(), Messages.PRODUCE, 1 << 30));
            for (Call call : unanswered.subList(1, unanswered.size())) {
                call.promise().complete(new ProduceResponseData());
            }
            await().until(leaving::hasUnread);

            leaving.close();

            await().until(() -> network.connections.open() == 0);
            assertThat(vertx.lines()).isEmpty();
            assertThat(network.log.lines()).isEmpty();
        }
    }

    @Test
    void theNextRequestIsAcceptedAfterThePreviousRecordsWereAppended() throws Exception {
        WireClient client = network.connect();
        client.send(1, Messages.produce(new byte[100]), Messages.PRODUCE);
        client.send(2, Messages.produce(new byte[100]), Messages.PRODUCE);
        Call first = network.nextCall();
        network.connect().call(1, new ApiVersionsRequestData(), 0);
        assertThat(network.calls).isEmpty();

        first.request().doneWithRecords();

        Call second = network.nextCall();
        second.promise().complete(null);
        first.promise().complete(null);
    }

    /** Too large for the buffers of a socket. */
    private static MetadataResponseData largeResponse() {
        return Messages.metadata(500);
    }

    private static ProduceResponseData largeProduceResponse() {
        ProduceResponseData large = new ProduceResponseData();
        largeResponse()
                .brokers()
                .forEach(broker -> large.nodeEndpoints()
                        .add(new ProduceResponseData.NodeEndpoint()
                                .setNodeId(broker.nodeId())
                                .setHost(broker.host())));
        return large;
    }

    private CompletableFuture<Void> flood() throws IOException {
        WireClient client = network.connect();
        return OwnThread.run(() -> send(client));
    }

    private static void send(WireClient client) {
        try {
            for (int i = 0; i < FRAMES; i++) {
                client.send(i, Messages.produce(new byte[FRAME_BYTES]), Messages.PRODUCE);
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    /** Waits until no more requests arrive, and returns their number. */
    private int awaitStandstill(int senders) {
        await().until(() -> network.calls.size() >= senders);
        int[] last = {-1};
        await().pollInterval(100, TimeUnit.MILLISECONDS).until(() -> {
            int before = last[0];
            last[0] = network.calls.size();
            return before == last[0];
        });
        return last[0];
    }

    private void finish(CompletableFuture<Void> sender, int calls) throws Exception {
        for (int i = 0; i < calls; i++) {
            network.nextCall().promise().complete(null);
        }
        sender.get(10, TimeUnit.SECONDS);
    }
}
