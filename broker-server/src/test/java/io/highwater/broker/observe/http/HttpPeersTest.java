package io.highwater.broker.observe.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.inspection.InspectionRequest;
import io.highwater.broker.inspection.InspectionResponse;
import io.highwater.broker.inspection.PartitionName;
import io.highwater.broker.inspection.journal.IsrHistory;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.broker.limits.memory.MemoryBudget;
import io.highwater.broker.metrics.Metrics;
import io.highwater.broker.metrics.TestMetrics;
import io.highwater.broker.net.Loopback;
import io.highwater.broker.observe.status.BrokerStatus;
import io.highwater.controlplane.BrokerView;
import io.highwater.scheduling.Clock;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpServerRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Broker 1 asks broker 2 of the cluster "one". */
class HttpPeersTest {
    /** The first request of a process loads many classes. */
    private static final int NO_HURRY_MS = 60_000;

    private static final InspectionRequest REQUEST =
            InspectionRequest.replicas(List.of(new PartitionName("orders", 0)));

    private static final HttpSecurity.OwnLogin HIDDEN = new HttpSecurity.OwnLogin("Basic hidden", false);
    private static final HttpSecurity.OwnLogin PUBLIC = new HttpSecurity.OwnLogin("Basic public", true);

    /** What the second broker has received as Authorization. */
    private final List<String> received = new CopyOnWriteArrayList<>();

    private final Vertx vertx = Vertx.vertx();
    private final AnswerThread thread = new AnswerThread(Clock.SYSTEM);
    private final HttpPeers peers = new HttpPeers(vertx.getOrCreateContext(), HttpSecurity.NONE, thread, "one");
    private final HttpEndpoint second = new HttpEndpoint(
            vertx,
            new Metrics(1, TestMetrics.USUAL),
            () -> null,
            HttpSecurity.NONE,
            null,
            List.of(
                    new HttpRoutes() {
                        @Override
                        public List<Route> routes() {
                            return List.of();
                        }

                        @Override
                        public void screen(HttpServerRequest request) {
                            received.add(String.valueOf(request.getHeader("Authorization")));
                        }
                    },
                    new WrongNode("one", 2),
                    new LocalRoute(
                            new BrokerStatus(2, "one", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM),
                            thread)),
            MemoryBudget.ofProcess(Clock.SYSTEM));
    private final int port = wait(second.start(vertx.getOrCreateContext(), "127.0.0.1", 0));

    @AfterEach
    void close() {
        wait(peers.close());
        wait(second.close());
        thread.close();
        wait(vertx.close());
    }

    @Test
    void aBrokerAnswersWhatItKnows() {
        InspectionResponse answer = Objects.requireNonNull(ask(2));

        assertThat(answer.replicas())
                .containsExactly(new InspectionResponse.ReplicaAnswer(null, "BROKER_NOT_AVAILABLE"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBrokerIsAskedAtAnIpv6Address(boolean isEncrypted, @TempDir Path directory) throws Exception {
        Loopback.assume("::1");
        HttpSecurity security = isEncrypted ? certificateFor("::1", directory) : HttpSecurity.NONE;
        HttpEndpoint other = new HttpEndpoint(
                vertx,
                new Metrics(2, TestMetrics.USUAL),
                () -> null,
                security,
                null,
                local(),
                MemoryBudget.ofProcess(Clock.SYSTEM));
        HttpPeers caller = new HttpPeers(vertx.getOrCreateContext(), security, thread, "one");
        SecurityProtocol protocol = isEncrypted ? SecurityProtocol.SSL : SecurityProtocol.PLAINTEXT;

        Endpoint http = new Endpoint(
                BrokerConfig.HTTP_LISTENER, protocol, "::1", wait(other.start(vertx.getOrCreateContext(), "::1", 0)));

        assertThat(ask(caller, 2, http)).isNotNull();
    }

    private static HttpSecurity certificateFor(String address, Path directory) throws Exception {
        X509Bundle own = new CertificateBuilder()
                .subject("CN=nodes")
                .addSanIpAddress(address)
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        Path certificate = Files.writeString(directory.resolve("certificate.pem"), own.getCertificatePEM());
        Path key = Files.writeString(directory.resolve("key.pem"), own.getPrivateKeyPEM());
        return new HttpSecurity(null, certificate.toString(), key.toString(), null, Set.of());
    }

    private List<HttpRoutes> local() {
        BrokerStatus status = new BrokerStatus(2, "one", new Journal(() -> 5), new IsrHistory(() -> 5), Clock.SYSTEM);
        return List.of(new LocalRoute(status, thread));
    }

    @Test
    void anotherBrokerAtItsAddressDoesNotAnswerForIt() {
        assertThat(ask(3)).isNull();
    }

    @Test
    void aBrokerIsLateAndNotSilentWhileItsAnswerMayStillCome() throws IOException {
        try (ServerSocket slow = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            BrokerView broker = broker(2, 1, false, plain(slow.getLocalPort()));

            assertThat(peers.ask(broker, REQUEST).toCompletableFuture().join()).isNull();

            assertThat(peers.whySilent(broker)).isNull();
        }
    }

    @Test
    void aFailureMakesABrokerSilentUntilItRegistersAgain() {
        assertThat(ask(3)).isNull();

        assertThat(peers.whySilent(broker(3, 1, true, plain(port))))
                .asString()
                .contains("it answers 4", "isTimeout=false");
        assertThat(peers.whySilent(broker(3, 2, true, plain(port)))).isNull();
    }

    @Test
    void aFencedBrokerThatWasLateIsStillAskedForTheCause() throws IOException {
        try (ServerSocket slow = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            BrokerView late = broker(2, 1, true, plain(slow.getLocalPort()));
            assertThat(peers.inspect(late, REQUEST, 1).toCompletableFuture().join())
                    .isNull();

            assertThat(peers.askPatiently(broker(2, 1, true, plain(port)), REQUEST)
                            .toCompletableFuture()
                            .join())
                    .isNotNull();
        }
    }

    /** While HTTPS is rolled out node by node, this node may have it and the other not. */
    @Test
    void aPasswordThatLoginsHideIsNotSentOverPlainHttp() {
        askAs(HIDDEN);
        askAs(PUBLIC);

        assertThat(received).containsExactly("null", "Basic public");
    }

    private void askAs(HttpSecurity.OwnLogin login) {
        HttpPeers caller = new HttpPeers(
                vertx.getOrCreateContext(),
                new HttpSecurity(null, null, null, null, Set.of(), null, login),
                thread,
                "one");
        assertThat(ask(caller, 2)).isNotNull();
        wait(caller.close());
    }

    private @Nullable InspectionResponse ask(int id) {
        return ask(peers, id);
    }

    private @Nullable InspectionResponse ask(HttpPeers peers, int id) {
        return ask(peers, id, plain(port));
    }

    private static Endpoint plain(int port) {
        return new Endpoint(BrokerConfig.HTTP_LISTENER, SecurityProtocol.PLAINTEXT, "127.0.0.1", port);
    }

    private static @Nullable InspectionResponse ask(HttpPeers peers, int id, Endpoint http) {
        return peers.inspect(broker(id, 1, false, http), REQUEST, NO_HURRY_MS)
                .toCompletableFuture()
                .join();
    }

    private static BrokerView broker(int id, long epoch, boolean isFenced, Endpoint http) {
        return new BrokerView(
                id,
                epoch,
                Uuid.randomUuid(),
                isFenced,
                false,
                null,
                Map.of(BrokerConfig.HTTP_LISTENER, http),
                List.of(Uuid.randomUuid()));
    }

    private static <T> T wait(Future<T> future) {
        return future.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }
}
