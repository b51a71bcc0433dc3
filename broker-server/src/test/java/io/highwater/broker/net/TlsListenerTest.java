package io.highwater.broker.net;

import static io.highwater.broker.net.NetworkFixture.DAY_MS;
import static io.highwater.broker.time.SkippingClock.HOUR_MS;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.MemoryPool;
import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.net.NetworkFixture.Call;
import io.highwater.broker.security.RefusedClientLog;
import io.highwater.broker.security.TestCertificate;
import io.highwater.broker.security.TestCertificates;
import io.highwater.wire.frame.LeasedRecords;
import io.netty.handler.ssl.SslHandler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** BoringSSL is only used without client certificates, and if its library is on the class path, as in Maven's build. */
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"SunJSSE", "BoringSSL"})
class TlsListenerTest {
    @TempDir
    static Path directory;

    private static TestCertificates certificates;
    private static TestCertificate broker;
    private static TestCertificate alice;

    private final LogLines log = new LogLines(RefusedClientLog.class.getName());
    private final Map<String, String> settings = new HashMap<>();
    private NetworkFixture network;

    TlsListenerTest(String provider) {
        settings.putAll(broker.pemSettings());

        settings.put("ssl.principal.mapping.rules", "RULE:^CN=(.*)$/$1/U");
        if (!provider.equals("BoringSSL")) {
            settings.put("ssl.provider", provider);
        }
        network = fixture();
    }

    private NetworkFixture fixture() {
        return new NetworkFixture(
                new SocketSettings(8 << 20, -1, -1, 50, DAY_MS, DAY_MS, HOUR_MS, true),
                new TestSecurity(SecurityProtocol.SSL, settings));
    }

    private void restartWith(String setting, String value) throws IOException {
        network.close();
        settings.put(setting, value);
        network = fixture();
    }

    @BeforeAll
    static void issue() {
        certificates = new TestCertificates(directory);
        broker = certificates.issue("broker");
        alice = certificates.issue("alice");
    }

    @AfterEach
    void checkThatNothingLeaked() throws IOException {
        network.close();
        log.close();
    }

    private WireClient connect(@Nullable TestCertificate of) throws IOException, GeneralSecurityException {
        return network.add(new WireClient(socket(of)));
    }

    private SSLSocket socket(@Nullable TestCertificate of) throws IOException, GeneralSecurityException {
        return socket(of, "localhost");
    }

    private SSLSocket socket(@Nullable TestCertificate of, String host) throws IOException, GeneralSecurityException {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), network.port);
        return (SSLSocket) context(certificates, of).getSocketFactory().createSocket(plain, host, network.port, true);
    }

    static SSLContext context(TestCertificates certificates, @Nullable TestCertificate own)
            throws IOException, GeneralSecurityException {
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        KeyStore authorities = KeyStore.getInstance("PKCS12");
        authorities.load(null, null);
        try (InputStream in = Files.newInputStream(certificates.authority())) {
            authorities.setCertificateEntry(
                    "authority", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        trust.init(authorities);
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        if (own != null) {
            KeyStore store = KeyStore.getInstance("PKCS12");
            try (InputStream in = Files.newInputStream(own.pkcs12())) {
                store.load(in, TestCertificates.PASSWORD.toCharArray());
            }
            keys.init(store, TestCertificates.PASSWORD.toCharArray());
        }
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(own == null ? null : keys.getKeyManagers(), trust.getTrustManagers(), null);
        return context;
    }

    private KafkaPrincipal principal(WireClient client) throws Exception {
        client.send(9, Messages.metadataRequest(), Messages.METADATA);
        Call call = network.nextCall();
        call.promise().complete(Messages.metadata("here"));
        client.receive(9, ApiKeys.METADATA, Messages.METADATA);
        return call.request().caller().principal();
    }

    @Test
    void theCertificateGivesThePrincipal() throws Exception {
        restartWith("ssl.client.auth", "requested");

        assertThat(principal(connect(alice))).isEqualTo(new KafkaPrincipal("User", "ALICE"));
        assertThat(principal(connect(null))).isEqualTo(KafkaPrincipal.ANONYMOUS);
        assertThat(log.lines()).isEmpty();
    }

    @Test
    void theNameThatTheClientHasAskedForIsAdvertised() throws Exception {
        for (String host : List.of("kafka.example.com", "localhost")) {
            WireClient client = network.add(new WireClient(socket(null, host)));
            client.send(9, Messages.metadataRequest(), Messages.METADATA);
            Call call = network.nextCall();

            Node advertised = call.request().client().advertisedAddress().apply(new Node(1, "registered", 1));

            assertThat(advertised).isEqualTo(new Node(1, host, network.port));
        }
    }

    public static final class EnginePlugin extends DefaultSslEngineFactory {
        static volatile String lastThread = "";

        @Override
        public SSLEngine createServerSslEngine(String host, int port) {
            lastThread = Thread.currentThread().getName();
            return super.createServerSslEngine(host, port);
        }
    }

    @Test
    void aPluginDoesNotMakeItsEnginesOnAnEventLoop() throws Exception {
        restartWith("ssl.engine.factory.class", EnginePlugin.class.getName());

        assertThat(principal(connect(null))).isEqualTo(KafkaPrincipal.ANONYMOUS);

        assertThat(EnginePlugin.lastThread).startsWith("highwater-logins");
    }

    @Test
    void largeRequestsAndResponsesPass() throws Exception {
        WireClient client = connect(alice);
        byte[] records = new byte[2 * (int) NetworkFixture.LIMIT_BYTES];
        new Random(7).nextBytes(records);

        client.send(1, Messages.produce(records), Messages.PRODUCE);
        Call produce = network.nextCall();
        assertThat(Messages.records((ProduceRequestData) produce.request().body()))
                .isEqualTo(records);
        produce.promise().complete(null);

        AtomicInteger released = new AtomicInteger();
        client.send(2, new FetchRequestData(), Messages.FETCH);
        network.nextCall()
                .promise()
                .complete(Messages.fetch(LeasedRecords.mapped(Messages.direct(records), released::incrementAndGet)));
        assertThat(Messages.records(client.receive(2, ApiKeys.FETCH, Messages.FETCH)))
                .containsExactly(records);
        await().until(() -> released.get() == 1);
    }

    @Test
    void aResponseIsEncryptedInPortions() throws Exception {
        WireClient slow = connect(alice);
        AtomicInteger released = new AtomicInteger();
        slow.send(1, new FetchRequestData(), Messages.FETCH);

        network.nextCall()
                .promise()
                .complete(Messages.fetch(
                        LeasedRecords.mapped(Messages.direct(new byte[50_000_000]), released::incrementAndGet)));

        // The client reads nothing, so most of the records must still be where they are stored.
        assertThat(principal(connect(null))).isEqualTo(KafkaPrincipal.ANONYMOUS);
        assertThat(released).hasValue(0);
        slow.close();
        await().until(() -> released.get() == 1);
    }

    @Test
    void aResponseWhoseRecordsAreTruncatedIsNotCompleted() throws Exception {
        PayloadTest.truncateWhileSending(
                network,
                connect(alice),
                release -> LeasedRecords.mapped(Messages.direct(new byte[50_000_000]), release));
    }

    @Test
    void encryptedPortionsCountAndShrinkWithManyReaders() throws Exception {
        ByteBuffer records = Messages.direct(new byte[50_000_000]);
        network.responses.setMaxBytes(256 << 20);
        long portionBytes = EncryptionWindow.MAX_PORTION_BYTES;
        MemoryPool.Holding others = network.responses.open("others");
        for (long expectedBytes :
                List.of(portionBytes, portionBytes + (64 << 20) + EncryptionWindow.MIN_PORTION_BYTES)) {
            connect(null).send(1, new FetchRequestData(), Messages.FETCH);
            network.nextCall().promise().complete(Messages.fetch(LeasedRecords.mapped(records.duplicate(), () -> {})));

            await().untilAsserted(() ->
                    assertThat(network.responses.usedBytes()).isBetween(expectedBytes, expectedBytes + 4_000));
            others.add(64 << 20);
        }
        others.releaseAll();
    }

    @Test
    void aReaderThatHasStalledIsClosedWithoutAWait() throws Exception {
        MemoryPool.Holding other = network.responses.open("other");
        try (LogLines ofNetty = new LogLines(SslHandler.class.getName())) {
            connect(null).send(1, new FetchRequestData(), Messages.FETCH);
            network.nextCall()
                    .promise()
                    .complete(Messages.fetch(LeasedRecords.mapped(Messages.direct(new byte[50_000_000]), () -> {})));
            await().until(() -> network.responses.usedBytes() > 0);
            other.takeOrWait(NetworkFixture.LIMIT_BYTES, other::releaseAll);

            network.clock.skipUntil(NetworkFixture.DAY_MS, () -> network.connections.open() == 0);

            assertThat(network.log.lines().toString()).contains("its responses");
            assertThat(ofNetty.lines()).as("a wait for the client when closing").isEmpty();
        }
    }

    @Test
    void aHandshakeCountsOnlyUntilItEnds() throws Exception {
        MemoryPool pool = network.memory.pool(Pool.CONNECTIONS);
        assertThat(principal(connect(null))).isNotNull();
        await().until(() -> pool.usedBytes() == AcceptedConnection.TLS_BYTES);

        network.connect();

        await().until(() -> pool.usedBytes() == 2 * AcceptedConnection.TLS_BYTES + AcceptedConnection.HANDSHAKE_BYTES);
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.2, 1", "TLSv1.2, 20", "TLSv1.3, 1", "TLSv1.3, 20"})
    void requestsThatWaitAreHandledAfterTheirClientHasClosed(String protocol, int requestsInOneWrite) throws Exception {
        SSLSocket socket = socket(null);
        socket.setEnabledProtocols(new String[] {protocol});
        try (WireClient client = network.add(new WireClient(socket))) {
            assertThat(principal(client)).isNotNull();
            ByteArrayOutputStream frames = new ByteArrayOutputStream();
            for (int i = 0; i < 20; i++) {
                frames.writeBytes(WireClient.frame(i, Messages.produce(new byte[10]), Messages.PRODUCE));
                if ((i + 1) % requestsInOneWrite == 0) {
                    client.sendRaw(frames.toByteArray());
                    frames.reset();
                }
            }
            // With a timeout, the JDK's close would wait for the broker.
            socket.setSoTimeout(0);
        }

        for (int i = 0; i < 20; i++) {
            Call call = network.nextCall();
            assertThat(call.correlationId()).isEqualTo(i);
            call.promise().complete(null);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
    void writesWithoutIdempotenceAreDroppedAfterTheirClientHasClosed(String protocol) throws Exception {
        SSLSocket socket = socket(null);
        socket.setEnabledProtocols(new String[] {protocol});
        Call first;
        try (WireClient client = network.add(new WireClient(socket))) {
            for (int i = 0; i < 20; i++) {
                client.send(i, Messages.write(1, false), Messages.PRODUCE);
            }
            first = network.nextCall();
            socket.setSoTimeout(0);
        }

        network.answerAtOnce = ProduceResponseData::new;
        first.promise().complete(new ProduceResponseData());

        await().until(() -> network.connections.open() == 0);
        assertThat(network.calls).hasSizeLessThanOrEqualTo(1);
        assertThat(network.log.lines()).isEmpty();
    }

    @Test
    void badCertificatesAreRefusedWithOneLogLine() throws Exception {
        restartWith("ssl.client.auth", "requested");

        for (TestCertificate bad : Arrays.asList(certificates.expired("eve"), certificates.foreign("eve"))) {
            WireClient client = connect(bad);
            assertThatThrownBy(() -> client.call(1, new ApiVersionsRequestData(), 0))
                    .isInstanceOf(IOException.class);
        }

        await().until(() -> log.lines().size() == 2);
        assertThat(log.lines()).allMatch(line -> line.contains("127.0.0.1:") && line.contains("TLS handshake failed"));
        assertThat(principal(connect(alice))).isEqualTo(new KafkaPrincipal("User", "ALICE"));
    }

    @Test
    void aClientWithoutTlsIsDisconnected() throws Exception {
        WireClient client = network.connect();

        client.send(1, new ApiVersionsRequestData(), 0);

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(log.lines()).singleElement().asString().contains(client.address(), "does not speak TLS");
    }

    @Test
    void halfAHandshakeIsNotWaitedForLong() throws Exception {

        WireClient client = network.connect();

        client.sendRaw(new byte[] {0x16, 3, 1, 2, 0, 1, 0, 1, (byte) 0xfc, 3, 3});
        network.clock.awaitTimer(HOUR_MS);
        network.clock.skip(HOUR_MS);

        assertThat(client.isClosedByServer()).isTrue();
        assertThat(log.lines()).singleElement().asString().contains(client.address(), "has not logged in");
    }

    @Test
    void aClientCannotHaveTheHandshakeRepeated() throws Exception {
        SSLSocket socket = socket(alice);
        socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        WireClient client = network.add(new WireClient(socket));
        assertThat(principal(client)).isNotNull();

        assertThatThrownBy(() -> {
                    socket.startHandshake();
                    client.call(2, new ApiVersionsRequestData(), 0);
                })
                .isInstanceOf(IOException.class);

        await().until(() -> network.log.lines().size() == 1);
    }

    @Test
    void bytesThatAreNotEncryptedCloseTheConnection() throws Exception {
        Socket plain = new Socket(InetAddress.getLoopbackAddress(), network.port);
        SSLSocket socket = (SSLSocket)
                context(certificates, alice).getSocketFactory().createSocket(plain, "localhost", network.port, true);
        WireClient client = network.add(new WireClient(socket));
        assertThat(principal(client)).isNotNull();

        plain.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(US_ASCII));

        assertThatThrownBy(() -> client.call(2, new ApiVersionsRequestData(), 0))
                .isInstanceOfAny(SSLException.class, IOException.class);
        await().until(() -> network.log.lines().size() == 1);
    }
}
