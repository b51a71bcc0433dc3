package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.time.ManualClock;
import io.highwater.harness.OwnThread;
import io.highwater.storage.segment.FileLoan;
import io.highwater.storage.segment.OpenSegments;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentConfig;
import io.highwater.storage.segment.SegmentFactory;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Segments have two files of their own, and have borrowed all four of the connections. */
class FileLoanTest {
    private static final int OWN = 2;
    private static final int CAPACITY = 4;

    @TempDir
    Path root;

    private final NetworkFixture network =
            new NetworkFixture(NetworkFixture.SOCKETS, TestSecurity.plaintext(), true, CAPACITY);
    private final ManualClock clock = new ManualClock();
    private final OpenSegments open = new OpenSegments(OWN);
    private final AtomicBoolean isStuck = new AtomicBoolean();
    private final List<Segment> segments = new ArrayList<>();

    @BeforeEach
    void borrowAll() throws IOException {
        network.connections.lend(new FileLoan(
                network.connections,
                open,
                new FileLoan.Terms(Integer.MAX_VALUE, CAPACITY),
                task -> isStuck.getAndSet(false) ? new CompletableFuture<>() : OwnThread.run(task),
                clock::monotonicMs));
        for (int i = 0; i < OWN + CAPACITY; i++) {
            Path directory = Files.createDirectory(root.resolve("topic-" + i));
            segments.add(SegmentFactory.create(directory, 0, new SegmentConfig(4096, 4096, 4096, 0, open), 0));
        }
        assertThat(open.count()).isEqualTo(OWN + CAPACITY);
    }

    @AfterEach
    void close() throws Exception {
        network.close();
        segments.forEach(Segment::close);
    }

    @Test
    void connectionsGetTheirFilesBackAndSegmentsKeepTheirOwn() throws IOException {
        List<WireClient> clients = new ArrayList<>();
        for (int i = 0; i < CAPACITY; i++) {
            clients.add(served());
        }

        await().until(() -> open.count() == OWN);
        for (WireClient each : clients) {
            each.call(2, new ApiVersionsRequestData(), 0);
            each.close();
        }

        await().until(() -> network.connections.open() == 0);
        segments.forEach(each -> each.pin().run());
        assertThat(open.count()).isEqualTo(OWN + CAPACITY);
    }

    @Test
    void aSocketOfHttpHasAFileUntilItIsClosed() {
        EmbeddedChannel socket = new EmbeddedChannel();

        network.connections.onOtherSocket(socket);
        await().until(() -> open.count() == OWN + CAPACITY - 1);
        socket.finishAndReleaseAll();

        segments.forEach(each -> each.pin().run());
        assertThat(open.count()).isEqualTo(OWN + CAPACITY);
    }

    @Test
    void noListenerOfClientsAcceptsUntilTheFilesAreBack() throws IOException {
        List<Runnable> pins = segments.stream().map(Segment::pin).toList();
        ConnectionQueue.ListenerQueue other = network.connections.queue().add("OTHER", () -> {});

        WireClient first = served();
        await().until(() -> !other.accepting());
        pins.forEach(Runnable::run);

        await().until(other::accepting);
        first.call(2, new ApiVersionsRequestData(), 0);
    }

    @Test
    void aWorkerThatIsStuckIsReplaced() throws IOException {
        isStuck.set(true);
        ConnectionQueue.ListenerQueue other = network.connections.queue().add("OTHER", () -> {});
        WireClient first = served();
        await().until(() -> !other.accepting());

        clock.advance(FileLoan.PATIENCE_MS - 1);

        await().until(other::accepting);
        first.call(2, new ApiVersionsRequestData(), 0);
    }

    @Test
    void idleConnectionsMakeRoomIfNoFileComesBack() throws IOException {
        List<Runnable> pins = segments.stream().map(Segment::pin).toList();
        ConnectionQueue.ListenerQueue other = network.connections.queue().add("OTHER", () -> {});
        WireClient first = served();
        await().until(() -> !other.accepting());

        clock.advance(FileLoan.PATIENCE_MS);

        assertThat(first.isClosedByServer()).isTrue();
        await().until(other::accepting);
        pins.forEach(Runnable::run);
    }

    @Test
    void idleConnectionsAlsoMakeRoomForTheSocketsOfHttp() throws IOException {
        List<Runnable> pins = segments.stream().skip(1).map(Segment::pin).toList();
        ConnectionQueue.ListenerQueue other = network.connections.queue().add("OTHER", () -> {});
        WireClient first = served();
        await().until(() -> open.count() == OWN + CAPACITY - 1 && other.accepting());
        EmbeddedChannel socket = new EmbeddedChannel();
        network.connections.onOtherSocket(socket);

        network.connections.keepWithin(1);

        assertThat(first.isClosedByServer()).isTrue();
        socket.finishAndReleaseAll();
        pins.forEach(Runnable::run);
    }

    private WireClient served() throws IOException {
        WireClient client = network.connect();
        client.call(1, new ApiVersionsRequestData(), 0);
        return client;
    }
}
