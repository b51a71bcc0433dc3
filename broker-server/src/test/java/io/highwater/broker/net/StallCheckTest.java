package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.wire.frame.LeasedRecords;
import io.highwater.wire.frame.PreEncodedMessage;
import java.io.IOException;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only a connection that makes no progress while others wait for its memory is closed. */
class StallCheckTest {
    private static final long STALL_MS = 60_000;
    private static final byte[] UPLOAD = WireClient.frame(1, Messages.produce(new byte[900_000]), Messages.PRODUCE);

    private final NetworkFixture network =
            new NetworkFixture(new SocketSettings(2 << 20, 4 << 10, -1, 50, -1, STALL_MS, 30_000, true));

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
    }

    @ParameterizedTest(name = "others wait: {0}")
    @ValueSource(booleans = {false, true})
    void anUploadThatHasStoppedIsClosedIfOthersWait(boolean othersWait) throws Exception {
        WireClient stopped = network.connect();
        stopped.sendRaw(Arrays.copyOf(UPLOAD, 1_000));
        network.clock.awaitTimer(STALL_MS);

        if (othersWait) {
            waitFor(network.frames);
            network.clock.skipUntil(STALL_MS, () -> network.connections.open() == 0);
            assertThat(network.log.lines()).singleElement().asString().contains("stopped sending", "pool frames");
        } else {
            network.clock.skipUntil(STALL_MS, () -> network.clock.timersOf(STALL_MS) > 5);
            stopped.sendRaw(Arrays.copyOfRange(UPLOAD, 1_000, UPLOAD.length));
            network.nextCall().promise().complete(null);
        }
    }

    @ParameterizedTest(name = "others wait: {0}")
    @ValueSource(booleans = {false, true})
    void aClientThatDoesNotReadIsClosedIfOthersWait(boolean othersWait) throws Exception {
        WireClient stopped = askForLargeResponse();

        if (othersWait) {
            waitFor(network.responses);
            network.clock.skipUntil(STALL_MS, () -> network.connections.open() == 0);
            assertThat(network.log.lines()).singleElement().asString().contains("does not read", "pool responses");
        } else {
            network.clock.skipUntil(STALL_MS, () -> network.clock.timersOf(STALL_MS) > 5);
            stopped.receive(1, ApiKeys.METADATA, Messages.METADATA);
        }
    }

    @Test
    void aClientThatDoesNotReadIsClosedOnceItsRecordsAreOverdue() throws Exception {
        AtomicBoolean isOverdue = new AtomicBoolean();
        AtomicBoolean isReleased = new AtomicBoolean();
        network.connect().send(1, new FetchRequestData(), Messages.FETCH);
        LeasedRecords records = LeasedRecords.mapped(Messages.direct(new byte[50_000_000]), () -> isReleased.set(true));
        network.nextCall().promise().complete(Messages.fetch(records.overdueWhen(isOverdue::get)));
        network.clock.skipUntil(STALL_MS, () -> network.clock.timersOf(STALL_MS) > 5);
        assertThat(isReleased).isFalse();

        isOverdue.set(true);

        network.clock.skipUntil(STALL_MS, isReleased::get);
        assertThat(network.log.lines()).singleElement().asString().contains("keeps their files on the disk");
    }

    @Test
    void aClientThatDoesNotReadIsClosedOnceOthersNeedItsSegments() throws Exception {
        AtomicBoolean isWanted = new AtomicBoolean();
        AtomicBoolean isReleased = new AtomicBoolean();
        network.connect().send(1, new FetchRequestData(), Messages.FETCH);
        LeasedRecords records = LeasedRecords.mapped(Messages.direct(new byte[50_000_000]), () -> isReleased.set(true));
        network.nextCall().promise().complete(Messages.fetch(records.wantedBackWhen(isWanted::get)));
        network.clock.skipUntil(STALL_MS, () -> network.clock.timersOf(STALL_MS) > 5);
        assertThat(isReleased).isFalse();

        isWanted.set(true);

        network.clock.skipUntil(STALL_MS, isReleased::get);
        assertThat(network.log.lines()).singleElement().asString().contains("hold 1 of the open segments");
    }

    @Test
    void aSlowReaderStaysAlthoughOthersWait() throws Exception {
        WireClient slow = askForLargeResponse();
        waitFor(network.responses);

        for (int interval = 1; interval <= 10; interval++) {
            slow.skip(100_000); // more than the buffers of both sockets, so the broker has sent some of it
            network.clock.skip(STALL_MS);
            int next = interval + 1;
            await().until(() -> network.clock.timersOf(STALL_MS) == next);
        }

        assertThat(network.log.lines()).isEmpty();
    }

    private WireClient askForLargeResponse() throws Exception {
        WireClient client = network.connectWithSmallBuffer();
        client.send(1, Messages.metadataRequest(), Messages.METADATA);
        network.nextCall().promise().complete(PreEncodedMessage.of(Messages.metadata(100), Messages.METADATA, 1 << 30));
        network.clock.awaitTimer(STALL_MS);
        return client;
    }

    private static void waitFor(MemoryPool pool) {
        MemoryPool.Holding other = pool.open("another client");
        assertThat(other.takeOrWait(pool.maxBytes(), other::releaseAll)).isFalse();
    }
}
