package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.metrics.watch.FailTestOnStall;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.util.concurrent.EventExecutor;
import io.vertx.core.Future;
import io.vertx.core.internal.VertxInternal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One address opens connections while the event loops are busy. Each test runs with epoll and without. */
@Tag("long")
class AcceptQueueTest {
    private static final int CAPACITY = 100;

    /** With the first connection, which is open. */
    private static final int FITTING = CAPACITY - 1 + AcceptQueue.MAX_HANDED_OVER;

    private static final int TOO_MANY = 50;

    private final LogLines log = new LogLines(AcceptedConnection.class.getName());
    private final CompletableFuture<Void> loopsGoOn = new CompletableFuture<>();
    private final List<WireClient> flood = new ArrayList<>();

    @SuppressWarnings("NullAway.Init") // by each test
    private NetworkFixture network;

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        loopsGoOn.complete(null);
        network.close();
        log.close();
        FailTestOnStall.forget();
    }

    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void aFloodLosesItsOldestConnectionsAndOthersKeepTheirs(boolean epoll) throws Exception {
        floodBusyLoops(epoll, AcceptQueue.MAX_HANDED_OVER);
        WireClient bystander = network.connect();

        flood(FITTING - AcceptQueue.MAX_HANDED_OVER - 1 + TOO_MANY);

        assertClosed(flood.subList(AcceptQueue.MAX_HANDED_OVER, AcceptQueue.MAX_HANDED_OVER + TOO_MANY));
        assertThat(log.lines())
                .singleElement()
                .asString()
                .contains("from 127.0.0.2", "faster than the event loops take them");
        loopsGoOn.complete(null);
        assertServed(bystander);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFloodGivesWayToABurstOnAnotherListener(boolean epoll) throws Exception {
        start(epoll);
        Listener other = network.listener(NetworkFixture.SOCKETS, 0);
        int otherPort = NetworkFixture.wait(other.start());
        assertServed(network.add(new WireClient(otherPort)));
        keepBusy(NetworkFixture.LOOPS);
        flood(FITTING);
        assertClosed(List.of(flood.get(AcceptQueue.MAX_HANDED_OVER))); // so all are accepted
        int waiting = AcceptQueue.MIN_WAITING + 10;

        for (int i = 0; i < AcceptQueue.MAX_HANDED_OVER + waiting; i++) {
            network.add(new WireClient(otherPort));
        }

        assertClosed(flood.subList(AcceptQueue.MAX_HANDED_OVER, AcceptQueue.MAX_HANDED_OVER + 1 + waiting));
        assertThat(log.lines()).singleElement().asString().contains("from 127.0.0.2");
    }

    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void aBurstThatFitsIsServedWhole(boolean epoll) throws Exception {
        floodBusyLoops(epoll, CAPACITY - 1);

        loopsGoOn.complete(null);

        for (WireClient client : flood) {
            assertServed(client);
        }
    }

    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void waitingClientsAreTurnedAwayToo(boolean epoll) throws Exception {
        floodBusyLoops(epoll, FITTING + 1);
        assertClosed(List.of(flood.get(AcceptQueue.MAX_HANDED_OVER))); // so all are accepted

        network.listener.turnClientsAway(true);

        assertClosed(flood);
        loopsGoOn.complete(null);
        network.listener.turnClientsAway(false);
        assertServed(network.connect());
    }

    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void waitingConnectionsCloseWithTheListener(boolean epoll) throws Exception {
        floodBusyLoops(epoll, FITTING + 1);
        assertClosed(List.of(flood.get(AcceptQueue.MAX_HANDED_OVER)));

        Future<Void> closed = network.listener.close();

        assertClosed(flood.subList(AcceptQueue.MAX_HANDED_OVER, flood.size()));
        loopsGoOn.complete(null);
        NetworkFixture.wait(closed);
    }

    /** The loop that accepts closes its socket, and hears of free places only when Vert.x has given up its loops. */
    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void noWaitingConnectionIsHandedOverAfterTheClose(boolean epoll) throws Exception {
        floodBusyLoops(epoll, FITTING + 1);
        assertClosed(List.of(flood.get(AcceptQueue.MAX_HANDED_OVER)));
        VertxInternal vertx = (VertxInternal) network.vertx;
        Executor acceptor = vertx.acceptorEventLoopGroup();
        CompletableFuture<Void> acceptorGoesOn = new CompletableFuture<>();
        CompletableFuture<Void> serversHaveClosed = new CompletableFuture<>();
        try (LogLines netty = new LogLines(ServerBootstrap.class.getName())) {
            acceptor.execute(acceptorGoesOn::join);
            Future<Void> closed = network.listener.close();
            CompletableFuture<Void> socketHasClosed = new CompletableFuture<>();
            acceptor.execute(() -> {
                socketHasClosed.complete(null);
                serversHaveClosed.join();
            });
            loopsGoOn.complete(null);
            awaitLoops(vertx);

            acceptorGoesOn.complete(null);
            socketHasClosed.join();
            for (int server = 0; server < NetworkFixture.LOOPS; server++) {
                awaitLoops(vertx); // they close one after the other
            }
            serversHaveClosed.complete(null);
            NetworkFixture.wait(closed);

            assertClosed(flood.subList(AcceptQueue.MAX_HANDED_OVER, flood.size()));
            assertThat(netty.lines()).isEmpty();
        } finally {
            acceptorGoesOn.complete(null);
            serversHaveClosed.complete(null);
        }
    }

    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void oneStuckLoopDoesNotStopTheOther(boolean epoll) throws Exception {
        start(epoll);
        keepBusy(1);
        flood(2 * AcceptQueue.MAX_HANDED_OVER + 10);

        List<WireClient> oneOnEachLoop = flood.subList(flood.size() - 2, flood.size());
        for (WireClient client : oneOnEachLoop) {
            client.send(1, new ApiVersionsRequestData(), 0);
        }

        await().until(() ->
                oneOnEachLoop.get(0).hasUnread() || oneOnEachLoop.get(1).hasUnread());
    }

    private static void awaitLoops(VertxInternal vertx) throws InterruptedException {
        for (EventExecutor loop : vertx.nettyEventLoopGroup()) {
            var unused = loop.submit(() -> {}).sync();
        }
    }

    private void floodBusyLoops(boolean epoll, int connections) throws Exception {
        start(epoll);
        keepBusy(NetworkFixture.LOOPS);
        flood(connections);
    }

    private void start(boolean epoll) throws Exception {
        network = new NetworkFixture(NetworkFixture.SOCKETS, TestSecurity.plaintext(), epoll, CAPACITY);
        assertServed(network.connect());
    }

    private void keepBusy(int loops) {
        CountDownLatch busy = new CountDownLatch(loops);
        Iterator<EventExecutor> all =
                ((VertxInternal) network.vertx).nettyEventLoopGroup().iterator();
        for (int i = 0; i < loops; i++) {
            all.next().execute(() -> {
                busy.countDown();
                loopsGoOn.join();
            });
        }
        await().until(() -> busy.getCount() == 0);
    }

    private void flood(int connections) throws IOException {
        for (int i = 0; i < connections; i++) {
            flood.add(network.add(new WireClient(network.port, "127.0.0.2")));
        }
    }

    private static void assertServed(WireClient client) throws IOException {
        assertThat(client.call(1, new ApiVersionsRequestData(), 0)).isNotNull();
    }

    private static void assertClosed(List<WireClient> clients) throws IOException {
        for (WireClient client : clients) {
            assertThat(client.isClosedByServer()).isTrue();
        }
    }
}
