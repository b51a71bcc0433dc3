package io.highwater.broker.replicas.fetcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.SampleRequests;
import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.LiveConfig;
import io.highwater.broker.net.LogLines;
import io.highwater.broker.peer.PeerConnector;
import io.highwater.broker.peer.PeerRequest;
import io.highwater.broker.peer.PeerRequests;
import io.highwater.broker.peer.ScriptedLeader;
import io.highwater.broker.security.Certificates;
import io.highwater.broker.security.SaslExchange;
import io.highwater.broker.security.SaslLogins;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.broker.time.SkippingClock;
import io.highwater.controlplane.BrokerView;
import io.highwater.controlplane.ClusterImage;
import io.highwater.controlplane.ImageBuilder;
import io.highwater.controlplane.PeerAddresses;
import io.highwater.controlplane.access.ErrorAnswers;
import io.highwater.scheduling.Clock;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnResponseData;
import org.apache.kafka.common.message.ApiMessageType.ListenerType;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.security.authenticator.CredentialCache;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** The test plays another broker whose inter-broker listener is encrypted, or wants a login. */
@SuppressWarnings("NullAway.Init") // each test starts the other broker as it needs it
class SecuredPeerTest {
    private static final int OTHER = 2;
    private static final String JAAS = "org.apache.kafka.common.security.plain.PlainLoginModule required "
            + "username=\"broker\" password=\"%s\" user_broker=\"secret\";";

    private static TestCertificates certificates;
    private static TestCertificate own;
    private static TestCertificate theirs;

    private final Vertx vertx = Vertx.vertx();
    private final SkippingClock clock = new SkippingClock();
    private Certificates renewals;
    private ScriptedLeader other;
    private PeerConnector peers;
    private PeerRequests requests;

    @BeforeAll
    static void makeAuthority(@TempDir Path directory) {
        certificates = new TestCertificates(directory);
        own = certificates.issue("this");
        theirs = certificates.issue("other");
    }

    @AfterEach
    void stop() throws IOException {
        requests.close();
        peers.close();
        renewals.close();
        other.close();
        vertx.close().await();
    }

    @Test
    void itShowsItsOwnCertificate() throws Exception {
        SSLServerSocket server = tls(theirs);
        String[] client = new String[1];
        start(
                "SSL",
                own.pemSettings(),
                server,
                accepted -> client[0] = ((X509Certificate)
                                ((SSLSocket) accepted).getSession().getPeerCertificates()[0])
                        .getSubjectX500Principal()
                        .getName());

        Future<ApiMessage> asked = ask();
        answer(7);

        await().until(asked::isComplete);
        assertThat(((AddPartitionsToTxnResponseData) asked.result()).errorCode())
                .isEqualTo((short) 7);
        assertThat(client[0]).isEqualTo("CN=this");
    }

    @Test
    void aNewCertificateIsUsedForTheNextConnection() throws Exception {
        SSLServerSocket server = tls(theirs);
        TestCertificate renewed = certificates.issue("renewed");
        List<Object> seen = new ArrayList<>();
        start(
                "SSL",
                renewed.pemSettings(),
                server,
                accepted -> seen.add(((SSLSocket) accepted).getSession().getPeerCertificates()[0]));
        Future<ApiMessage> first = ask();
        answer(1);
        await().until(first::succeeded);

        certificates.issue("renewed");
        lookAtTheFiles();
        other.disconnect();
        await().until(() -> {
            Future<ApiMessage> next = ask();
            return next.failed() || answered(next);
        });

        assertThat(seen).hasSize(2).doesNotHaveDuplicates();
    }

    @Test
    void aChangeOfAuthorityIsFollowedWithoutAnyConnection(@TempDir Path directory) throws Exception {
        TestCertificates old = new TestCertificates(Files.createDirectory(directory.resolve("old")));
        TestCertificate mine = old.issue("this");
        start("SSL", mine.pemSettings(), tls(theirs), accepted -> {});

        Files.writeString(mine.trusted(), Files.readString(certificates.authority()), StandardOpenOption.APPEND);
        Files.setLastModifiedTime(mine.trusted(), FileTime.fromMillis(1));
        lookAtTheFiles();
        Files.copy(own.pem(), mine.pem(), StandardCopyOption.REPLACE_EXISTING);
        Files.setLastModifiedTime(mine.pem(), FileTime.fromMillis(1));
        lookAtTheFiles();

        assertThat(answered(ask())).isTrue();
    }

    /** Twice, because the first look may have begun before the call. */
    private void lookAtTheFiles() {
        clock.skip(60_000);
        clock.skip(60_000);
    }

    private boolean answered(Future<ApiMessage> next) throws IOException {
        answer(2);
        await().until(next::isComplete);
        return next.succeeded();
    }

    @Test
    void whatIsWrongWithACertificateIsSaidWithItsRemedy() throws Exception {
        assertThat(failure(own.pemSettings(), certificates.forHost("other", "elsewhere.example")))
                .contains("certificate of 127.0.0.1 is not valid for this host name", "alternative names");
        assertThat(failure(own.pemSettings(), certificates.foreign("other")))
                .contains("authority that this broker does not trust", "listener.name.inside.ssl.truststore.location");
        assertThat(failure(own.pemSettings(), certificates.expired("other")))
                .contains("certificate of 127.0.0.1 has ended");
        assertThat(failure(certificates.foreign("this").pemSettings(), theirs))
                .contains("127.0.0.1 refuses the certificate of this broker", "ssl.keystore.location");
    }

    private String failure(Map<String, String> own, TestCertificate others) throws Exception {
        start("SSL", own, tls(others), accepted -> ((SSLSocket) accepted).startHandshake());
        Future<ApiMessage> asked = ask();
        Thread server = new Thread(() -> {
            try {
                other.next(ApiKeys.ADD_PARTITIONS_TO_TXN);
            } catch (IOException expected) {
                // The handshake fails.
            }
        });
        server.start();
        await().until(asked::failed);
        server.join();
        requests.close();
        peers.close();
        other.close();
        return String.valueOf(asked.cause().getMessage());
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void itLogsInAndAgainBeforeTheSessionEnds() throws Exception {
        SaslExchange[] login = new SaslExchange[1];
        BrokerConfig settings = config("SASL_PLAINTEXT", plain("secret", "connections.max.reauth.ms", "1500"));
        start("SASL_PLAINTEXT", plain("secret"), plaintext(), accepted -> login[0] = logIn(settings, accepted));
        Future<ApiMessage> first = ask();
        answer(1);
        await().until(first::succeeded);
        // The session that the client knows of began later than the one of the server.
        long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1_500);

        await().until(() -> System.nanoTime() - endNanos >= 0);
        Future<ApiMessage> second = ask();
        Socket socket = other.socket();
        converse(login[0], socket, login[0].receiveAgain(frame(socket)));
        answer(2);

        await().until(second::succeeded);
        assertThat(other.connections).isEqualTo(1);
        assertThat(login[0].principal().getName()).isEqualTo("broker");
    }

    @Test
    void aWrongPasswordNamesTheSetting() throws Exception {
        BrokerConfig settings = config("SASL_PLAINTEXT", plain("secret"));
        start("SASL_PLAINTEXT", plain("guessed"), plaintext(), accepted -> {
            SaslExchange login = exchange(settings);
            try {
                converse(login, accepted, new byte[0]);
            } catch (AuthenticationException expected) {
                accepted.getOutputStream().write(login.failure());
                throw new IOException("not logged in");
            }
        });

        Future<ApiMessage> asked = ask();
        try {
            answer(1);
        } catch (IOException expected) {
            // It does not get that far.
        }

        await().until(asked::failed);
        assertThat(asked.cause())
                .hasMessageContaining("Invalid username or password")
                .hasMessageContaining("listener.name.inside.plain.sasl.jaas.config");
    }

    @ParameterizedTest
    @MethodSource("denials")
    void aDeniedRequestIsLoggedOnceWithItsRight(ApiMessage request, ApiMessage denial, String right) throws Exception {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        start("PLAINTEXT", Map.of(), plaintext(), accepted -> {});
        try (LogLines log = new LogLines("io.highwater.broker.peer.RefusingBroker")) {
            for (int i = 0; i < 2; i++) {
                Future<ApiMessage> asked = requests.send(OTHER, PeerRequest.of(request, ApiMessage.class));
                other.next(api);
                other.answer(denial);
                await().until(asked::succeeded);
            }

            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .contains("broker 2 refuses " + api.name, "lacks " + right);
        }
    }

    static List<Arguments> denials() {
        return List.of(
                denial(ApiKeys.ADD_PARTITIONS_TO_TXN, Errors.CLUSTER_AUTHORIZATION_FAILED, "CLUSTER_ACTION"),
                denial(ApiKeys.WRITE_TXN_MARKERS, Errors.CLUSTER_AUTHORIZATION_FAILED, "CLUSTER_ACTION"),
                denial(ApiKeys.FETCH, Errors.TOPIC_AUTHORIZATION_FAILED, "READ"),
                denial(ApiKeys.LIST_OFFSETS, Errors.TOPIC_AUTHORIZATION_FAILED, "DESCRIBE"));
    }

    private static Arguments denial(ApiKeys api, Errors error, String right) {
        ApiMessage request = SampleRequests.of(api, api.latestVersion(), Map.of("orders", Uuid.randomUuid()));
        return Arguments.of(request, ErrorAnswers.of(api, api.latestVersion(), request, error.exception()), right);
    }

    private static Map<String, String> plain(String password, String... more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "sasl.enabled.mechanisms", "PLAIN",
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "listener.name.inside.plain.sasl.jaas.config", JAAS.formatted(password)));
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return settings;
    }

    private static SaslExchange logIn(BrokerConfig config, Socket socket) throws IOException {
        SaslExchange login = exchange(config);
        converse(login, socket, new byte[0]);
        return login;
    }

    private static SaslExchange exchange(BrokerConfig config) {
        InetSocketAddress here = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1);
        return SaslLogins.server(
                        config,
                        config.listeners().get(0),
                        new CredentialCache(),
                        new DelegationTokenCache(ScramMechanism.mechanismNames()),
                        (version, software) -> versions())
                .exchange("other", here, here);
    }

    private static ApiVersionsResponse versions() {
        ApiVersionsResponseData data = new ApiVersionsResponseData();
        for (ApiKeys api : ApiKeys.apisForListener(ListenerType.BROKER)) {
            data.apiKeys()
                    .add(new ApiVersionsResponseData.ApiVersion()
                            .setApiKey(api.id)
                            .setMinVersion(api.oldestVersion())
                            .setMaxVersion(api.latestVersion()));
        }
        return new ApiVersionsResponse(data);
    }

    private static void converse(SaslExchange login, Socket socket, byte[] first) throws IOException {
        socket.getOutputStream().write(first);
        while (!login.isComplete()) {
            socket.getOutputStream().write(login.receive(frame(socket)));
        }
    }

    private static ByteBuffer frame(Socket socket) throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        return ByteBuffer.wrap(in.readNBytes(in.readInt()));
    }

    private void start(String protocol, Map<String, String> settings, ServerSocket server, ScriptedLeader.Login login)
            throws IOException {
        other = new ScriptedLeader(ApiKeys.FETCH.latestVersion(), server, login);
        BrokerConfig config = config(protocol, settings);
        Endpoint endpoint = new Endpoint("INSIDE", config.listenerProtocols().get("INSIDE"), "127.0.0.1", other.port());
        ClusterImage image = new ImageBuilder()
                .broker(new BrokerView(
                        OTHER, 1, Uuid.randomUuid(), false, false, null, Map.of("INSIDE", endpoint), List.of()))
                .build();
        renewals = new Certificates(config, clock);
        peers = new PeerConnector(
                vertx, new LiveConfig(config, Clock.SYSTEM), renewals, () -> image, PeerAddresses.NONE, Clock.SYSTEM);
        requests = new PeerRequests("test", vertx, config, peers);
    }

    private static BrokerConfig config(String protocol, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "INSIDE://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "listener.security.protocol.map", "INSIDE:" + protocol + ",CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name", "INSIDE",
                "controller.quorum.bootstrap.servers", "127.0.0.1:9093"));
        more.forEach(
                (name, value) -> settings.put(name.startsWith("ssl.") ? "listener.name.inside." + name : name, value));
        return BrokerConfig.of(settings);
    }

    private static ServerSocket plaintext() throws IOException {
        return new ServerSocket(0, 10, InetAddress.getLoopbackAddress());
    }

    /** Wants a certificate of the authority. */
    private static SSLServerSocket tls(TestCertificate certificate) throws Exception {
        KeyStore keys = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(certificate.pkcs12())) {
            keys.load(in, TestCertificates.PASSWORD.toCharArray());
        }
        KeyManagerFactory own = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        own.init(keys, TestCertificates.PASSWORD.toCharArray());
        KeyStore trusted = KeyStore.getInstance("PKCS12");
        trusted.load(null, null);
        try (InputStream in = Files.newInputStream(certificates.authority())) {
            trusted.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own.getKeyManagers(), trust.getTrustManagers(), null);
        SSLServerSocket server = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 10, InetAddress.getLoopbackAddress());
        server.setNeedClientAuth(true);
        return server;
    }

    private Future<ApiMessage> ask() {
        return requests.send(OTHER, PeerRequest.of(new AddPartitionsToTxnRequestData(), ApiMessage.class));
    }

    private void answer(int errorCode) throws IOException {
        other.next(ApiKeys.ADD_PARTITIONS_TO_TXN);
        other.answer(new AddPartitionsToTxnResponseData().setErrorCode((short) errorCode));
    }
}
