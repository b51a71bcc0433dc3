package io.highwater.broker.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.api.Client;
import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.controlplane.Quotas;
import io.netty.bootstrap.ServerBootstrap;
import io.vertx.core.Future;
import java.io.EOFException;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ListenerTest {
    private final NetworkFixture network = new NetworkFixture();
    private final LogLines log = new LogLines(AcceptedConnection.class.getName());

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
        log.close();
    }

    @Test
    void startReturnsTheFreePort() {
        assertThat(network.port).isPositive();
        assertThat(network.listener.port()).isEqualTo(network.port);
    }

    @Test
    void onlyApisWithAHandlerAreAdvertised() throws IOException {
        ApiVersionsResponseData answer =
                (ApiVersionsResponseData) network.connect().call(1, new ApiVersionsRequestData(), 0);

        assertThat(answer.apiKeys())
                .extracting(ApiVersion::apiKey)
                .containsExactly(
                        ApiKeys.PRODUCE.id,
                        ApiKeys.FETCH.id,
                        ApiKeys.METADATA.id,
                        ApiKeys.HEARTBEAT.id,
                        ApiKeys.DESCRIBE_GROUPS.id,
                        ApiKeys.API_VERSIONS.id,
                        ApiKeys.CREATE_TOPICS.id);
    }

    @Test
    void connectionsAreDistributedToAllEventLoops() throws Exception {
        Set<Thread> threads = new HashSet<>();
        for (int i = 0; i < 4; i++) {
            network.connect().send(i, Messages.metadataRequest(), Messages.METADATA);
            threads.add(network.nextCall().thread());
        }

        assertThat(threads).hasSize(2);
    }

    @Test
    void aClosedConnectionLeavesNoObjects() throws Exception {
        WireClient connection = network.connect();
        connection.send(1, Messages.metadataRequest(), Messages.METADATA);
        WeakReference<Client> client = answeredClient();
        connection.receive(1, ApiKeys.METADATA, Messages.METADATA);

        connection.close();

        await().until(() -> {
            System.gc();
            return client.refersTo(null);
        });
    }

    private WeakReference<Client> answeredClient() throws InterruptedException {
        Call call = network.nextCall();
        call.promise().complete(Messages.metadata("answered"));
        return new WeakReference<>(call.request().client());
    }

    @Test
    void aPortInUseIsReportedWithItsListener() throws IOException {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Listener second = network.listener(NetworkFixture.SOCKETS, taken.getLocalPort());
            String inUse = catchThrowable(
                            () -> new ServerSocket(taken.getLocalPort(), 1, taken.getInetAddress()).close())
                    .getMessage(); // in the language of the system

            Future<Integer> started = second.start();

            await().until(started::isComplete);
            assertThat(started.cause())
                    .isInstanceOf(IOException.class)
                    .message()
                    .isEqualToIgnoringCase("listener PLAINTEXT 127.0.0.1:" + taken.getLocalPort() + ": " + inUse);
        }
    }

    @Test
    void aClosedListenerReleasesItsPort() throws IOException {
        NetworkFixture.wait(network.listener.close());

        // Vert.x reports a server that shares its socket with others as closed before the kernel has closed the socket.
        await().untilAsserted(
                        () -> Assertions.assertThatThrownBy(network::connect).isInstanceOf(ConnectException.class));
        Listener again = network.listener(NetworkFixture.SOCKETS, network.port);
        assertThat(NetworkFixture.wait(again.start())).isEqualTo(network.port);
        NetworkFixture.wait(again.close());
    }

    @Test
    void connectingDuringTheCloseIsNotLogged() throws Exception {
        try (LogLines netty = new LogLines(ServerBootstrap.class.getName())) {
            for (int i = 0; i < 10; i++) {
                Listener closing = network.listener(NetworkFixture.SOCKETS, 0);
                int port = NetworkFixture.wait(closing.start());
                try (WireClient first = new WireClient(port)) {
                    first.call(1, new ApiVersionsRequestData(), 0);
                }
                CountDownLatch connected = new CountDownLatch(1);
                FutureTask<Void> others = new FutureTask<>(() -> connectUntilRefused(port, connected), null);
                new Thread(others).start();
                assertThat(connected.await(10, TimeUnit.SECONDS)).isTrue();

                NetworkFixture.wait(closing.close());

                others.get(10, TimeUnit.SECONDS);
            }
            assertThat(netty.lines()).isEmpty();
        }
    }

    private static void connectUntilRefused(int port, CountDownLatch connected) {
        try {
            while (true) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    assert socket.isConnected();
                    connected.countDown();
                }
            }
        } catch (IOException refused) {
            connected.countDown();
        }
    }

    @Test
    void onlyTheConnectionAboveTheLimitIsRefused() throws IOException {
        network.connections.update(perAddress(2, Map.of()));
        WireClient first = network.connect();
        WireClient second = network.connect();
        first.call(1, new ApiVersionsRequestData(), 0);
        second.call(1, new ApiVersionsRequestData(), 0);

        assertThat(network.connect().isClosedByServer()).isTrue();
        assertThat(network.connect().isClosedByServer()).isTrue();

        assertThat(log.lines()).singleElement().asString().contains("max.connections.per.ip=2", "127.0.0.1");
        first.call(2, new ApiVersionsRequestData(), 0);
        second.call(2, new ApiVersionsRequestData(), 0);
        assertThat(network.connections.open()).isEqualTo(2);
    }

    @Test
    void connectionsToTheControllerCountApartFromThoseOfTheirAddressToTheBroker() throws IOException {
        int any = Integer.MAX_VALUE;
        ConnectionLimits limits = network.connections;
        limits.update(new ConnectionLimits.Limits(
                any, any, 1, Map.of("CONTROLLER", new ConnectionLimits.OfListener(any, any, true, true)), 1, Map.of()));
        ConnectionLimits.Origin own = limits.origin(InetAddress.getLoopbackAddress(), "CONTROLLER");
        assertThat(limits.opened(own)).isNull();

        network.connect().call(1, new ApiVersionsRequestData(), 0);

        assertThat(network.connect().isClosedByServer()).isTrue();
        assertThat(limits.opened(own)).contains("max.connections.per.ip=1");
    }

    @Test
    void aClosedConnectionNoLongerCounts() throws IOException {
        network.connections.update(perAddress(1, Map.of()));
        WireClient first = network.connect();
        first.call(1, new ApiVersionsRequestData(), 0);
        assertThat(network.connect().isClosedByServer()).isTrue();

        first.close();
        await().until(() -> network.connections.open() == 0);

        network.connect().call(1, new ApiVersionsRequestData(), 0);
    }

    @Test
    void anAddressCanHaveItsOwnLimit() throws IOException {
        network.connections.update(perAddress(0, Map.of(InetAddress.getLoopbackAddress(), 1)));

        network.connect().call(1, new ApiVersionsRequestData(), 0);

        assertThat(network.connect().isClosedByServer()).isTrue();
    }

    @Test
    void aConnectionAboveTheLimitWaitsUntilAnotherCloses() throws IOException {
        network.connections.update(
                new ConnectionLimits.Limits(1, Integer.MAX_VALUE, 1, Map.of(), Integer.MAX_VALUE, Map.of()));
        WireClient first = network.connect();
        first.call(1, new ApiVersionsRequestData(), 0);
        List<WireClient> others = new ArrayList<>();
        for (int i = 0; i < 2; i++) {
            WireClient other = network.connect();
            other.send(1, new ApiVersionsRequestData(), 0);
            assertThat(other.isSilent()).isTrue();
            others.add(other);
        }

        first.close();

        for (WireClient other : others) {
            other.receive(1, ApiKeys.API_VERSIONS, 0);
            other.close();
        }
    }

    @Test
    void anAddressThatConnectsTooFastIsClosedLater() throws IOException {
        network.connections
                .addressRates()
                .follow(Quotas.of(Map.of(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.IP, "127.0.0.1")),
                        Map.of("connection_creation_rate", 0.01))));
        network.connect().call(1, new ApiVersionsRequestData(), 0);

        WireClient second = network.connect();

        second.send(1, new ApiVersionsRequestData(), 0);

        network.clock.awaitTimer(1_000);
        network.clock.skip(1_000);
        Assertions.assertThatThrownBy(second::receiveRaw).isInstanceOfAny(EOFException.class, SocketException.class);
    }

    @Test
    void aConnectionIsServedAfterItsDelayIfTheQuotaHasRoomThen() throws IOException {
        network.connections
                .addressRates()
                .follow(Quotas.of(Map.of(
                        new ClientQuotaEntity(Map.of(ClientQuotaEntity.IP, "127.0.0.1")),
                        Map.of("connection_creation_rate", 0.01))));
        network.connect().call(1, new ApiVersionsRequestData(), 0);
        WireClient second = network.connect();
        network.clock.awaitTimer(1_000);

        network.clock.skip(100_000);

        assertThat(second.call(1, new ApiVersionsRequestData(), 0)).isNotNull();
    }

    private static ConnectionLimits.Limits perAddress(int max, Map<InetAddress, Integer> overrides) {
        return new ConnectionLimits.Limits(Integer.MAX_VALUE, Integer.MAX_VALUE, 1, Map.of(), max, overrides);
    }
}
