package io.highwater.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.config.ListenerEndpoint;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslEngine;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import io.netty.pkitesting.X509Bundle;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Handshakes in memory: whichever engine encrypts, the settings hold, and the keys that the JDK accepts work. */
class TlsEnginesTest {
    private static final String PASSWORD = TestCertificates.PASSWORD;

    @TempDir
    Path directory;

    private final X509Bundle authority;

    TlsEnginesTest() throws Exception {
        authority = new CertificateBuilder()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    private X509Bundle issue(Algorithm key) throws Exception {
        return new CertificateBuilder()
                .algorithm(key)
                .subject("CN=broker")
                .addSanDnsName("localhost")
                .buildIssuedBy(authority);
    }

    /** @param more names and values in turn */
    private BrokerConfig config(Algorithm key, String... more) throws Exception {
        Path store = Files.createTempFile(directory, "key", ".p12");
        try (OutputStream out = Files.newOutputStream(store)) {
            issue(key).toKeyStore(PASSWORD.toCharArray()).store(out, PASSWORD.toCharArray());
        }
        return config(
                Map.of(
                        "ssl.keystore.type",
                        "PKCS12",
                        "ssl.keystore.location",
                        store.toString(),
                        "ssl.keystore.password",
                        PASSWORD),
                more);
    }

    private BrokerConfig config(Map<String, String> store, String... more) throws IOException {
        Map<String, String> settings = new HashMap<>(store);
        settings.put("listeners", "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0,SSL://127.0.0.1:0");
        settings.put("listener.security.protocol.map", "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SSL:SSL");
        settings.put("ssl.truststore.type", "PEM");
        settings.put("ssl.truststore.certificates", authority.getCertificatePEM());
        for (int i = 0; i < more.length; i += 2) {
            settings.put(more[i], more[i + 1]);
        }
        return BrokerConfig.load(null, settings);
    }

    private BrokerConfig pem(String text, String... more) throws IOException {
        Path file = Files.writeString(directory.resolve("broker.pem"), text);
        return config(Map.of("ssl.keystore.type", "PEM", "ssl.keystore.location", file.toString()), more);
    }

    private static TlsEngines server(BrokerConfig config) {
        return TlsEngines.server(config, new ListenerEndpoint("SSL", SecurityProtocol.SSL, "", 0));
    }

    private static SslHandler handler(TlsEngines engines) {
        return engines.handler("localhost", 1, ImmediateExecutor.INSTANCE);
    }

    private SslContextBuilder client() {
        return SslContextBuilder.forClient().sslProvider(SslProvider.JDK).trustManager(authority.getCertificate());
    }

    private static boolean connects(SslContextBuilder client, TlsEngines server) throws SSLException {
        return connects(client.build().newHandler(ByteBufAllocator.DEFAULT, "localhost", 1), server);
    }

    private static boolean connects(SslHandler client, TlsEngines server) {
        SslHandler accepting = handler(server);
        EmbeddedChannel one = new EmbeddedChannel(client);
        EmbeddedChannel other = new EmbeddedChannel(accepting);
        while (!one.outboundMessages().isEmpty()) {
            deliver(one, other);
            deliver(other, one);
        }
        return client.handshakeFuture().isSuccess()
                && accepting.handshakeFuture().isSuccess();
    }

    private static void deliver(EmbeddedChannel from, EmbeddedChannel to) {
        for (Object bytes = from.readOutbound(); bytes != null; bytes = from.readOutbound()) {
            to.pipeline().fireChannelRead(bytes).fireChannelReadComplete();
        }
    }

    @ParameterizedTest
    @CsvSource({"ecp256, TLSv1.2", "ecp256, TLSv1.3", "rsa2048, TLSv1.2", "rsa2048, TLSv1.3"})
    void usualSettingsGetBoringSsl(Algorithm key, String protocol) throws Exception {
        TlsEngines server = server(config(key));

        assertThat(handler(server).engine() instanceof OpenSslEngine).isEqualTo(OpenSsl.isAvailable());
        assertThat(connects(client().protocols(protocol), server)).isTrue();
    }

    @Test
    void onlyTheListedSuitesAreAccepted() throws Exception {
        TlsEngines server = server(config(Algorithm.ecp256, "ssl.cipher.suites", "TLS_AES_256_GCM_SHA384"));

        assertThat(connects(client(), server)).isTrue();
        assertThat(connects(client().ciphers(List.of("TLS_AES_128_GCM_SHA256")), server))
                .isFalse();
        assertThat(connects(client().protocols("TLSv1.2"), server)).isFalse();
    }

    @Test
    void boringSslOffersNoSuiteThatTheJdkHasDisabled() throws Exception {
        assumeTrue(OpenSsl.isAvailable(), "needs BoringSSL, which is only bundled for Linux");
        String left = "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384";
        SSLEngine jdk = SSLContext.getDefault().createSSLEngine();
        jdk.setEnabledCipherSuites(new String[] {"TLS_AES_256_GCM_SHA384", left});

        SslContext context = BoringSslContexts.like(jdk, ListenerStores.read(config(Algorithm.ecp256), "SSL"), true);

        assertThat(context.newEngine(ByteBufAllocator.DEFAULT).getEnabledCipherSuites())
                .filteredOn(suite -> suite.contains("_WITH_"))
                .containsExactly(left);
    }

    @Test
    void aSuiteThatOnlyTheJdkHasWorks() throws Exception {
        TlsEngines server =
                server(config(Algorithm.ecp256, "ssl.cipher.suites", "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384"));

        assertThat(connects(client().ciphers(List.of("TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA384")), server))
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.2, TLSv1.3", "TLSv1.3, TLSv1.2"})
    void onlyTheEnabledProtocolIsAccepted(String enabled, String other) throws Exception {
        TlsEngines server = server(config(Algorithm.ecp256, "ssl.enabled.protocols", enabled));

        assertThat(connects(client().protocols(enabled), server)).isTrue();
        assertThat(connects(client().protocols(other), server)).isFalse();
    }

    @Test
    void aClientMayHaveAKeyThatBoringSslRefuses() throws Exception {
        TlsEngines server = server(config(Algorithm.ecp256, "ssl.client.auth", "required"));

        assertThat(connects(client().keyManager(issue(Algorithm.ed25519).toKeyManagerFactory()), server))
                .isTrue();
        assertThat(connects(client(), server)).isFalse();
    }

    @Test
    void soMayAnotherBroker() throws Exception {
        TlsEngines client = TlsEngines.client(config(Algorithm.ecp256), "SSL");

        assertThat(connects(handler(client), server(config(Algorithm.ed25519)))).isTrue();
    }

    @Test
    void theEngineIsChosenAgainForANewCertificate() throws Exception {
        TlsEngines server = server(config(Algorithm.ecp256));

        assertThat(server.update(ListenerConfigs.of(config(Algorithm.ed25519), "SSL")))
                .isTrue();

        assertThat(connects(client().protocols("TLSv1.2"), server)).isTrue();
    }

    @Test
    void saslNeedsNoCertificateUnlessItsOwnListenerSaysSo() throws Exception {
        BrokerConfig config = config(Algorithm.ecp256, "ssl.client.auth", "required");

        TlsEngines server = TlsEngines.server(config, new ListenerEndpoint("SSL", SecurityProtocol.SASL_SSL, "", 0));

        assertThat(connects(client(), server)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PLAINTEXT", "SSL"})
    void theKeyOfAnotherCertificateIsRefusedAtTheStart(String ofBrokers) throws Exception {
        String mixed = issue(Algorithm.ecp256).getPrivateKeyPEM()
                + issue(Algorithm.ecp256).getCertificatePEM();

        assertThatThrownBy(() -> server(pem(mixed, "inter.broker.listener.name", ofBrokers)))
                .hasMessageContaining("key does not belong");
    }

    @ParameterizedTest
    @CsvSource({
        "RSA PRIVATE KEY, the key is damaged",
        "EC PRIVATE KEY, the key is damaged",
        "ENCRYPTED PRIVATE KEY, ssl.key.password",
        "PUBLIC KEY, PRIVATE KEY"
    })
    void aRefusedKeyNamesItsCause(String label, String advice) throws Exception {
        String key = "-----BEGIN " + label + "-----\nAAAA\n-----END " + label + "-----\n";

        assertThatThrownBy(() -> server(pem(key + authority.getCertificatePEM())))
                .hasMessageContainingAll("broker.pem", advice);
    }

    @Test
    void aWrongPasswordIsNamed() {
        assertThatThrownBy(() -> server(config(Algorithm.ecp256, "ssl.keystore.password", "wrong")))
                .hasMessageContaining("password was incorrect");
    }
}
