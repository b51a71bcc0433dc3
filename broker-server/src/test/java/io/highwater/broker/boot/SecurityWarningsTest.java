package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.security.TestCertificates;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SecurityWarningsTest {
    private static final String AUTHORIZER = "org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    private final Instant now = Instant.now();

    private static BrokerConfig config(String host, String protocol, Map<String, String> more) {
        Map<String, String> settings = new HashMap<>(Map.of(
                "process.roles", "broker,controller",
                "node.id", "1",
                "controller.listener.names", "CONTROLLER",
                "listeners", "MAIN://" + host + ":9092,CONTROLLER://127.0.0.1:9093",
                "listener.security.protocol.map", "MAIN:" + protocol + ",CONTROLLER:PLAINTEXT",
                "inter.broker.listener.name", "MAIN",
                "controller.quorum.voters", "1@127.0.0.1:9093"));
        settings.putAll(more);
        return BrokerConfig.of(settings);
    }

    @Test
    void aBrokerForThisMachineOnlyIsLeftAlone() {
        assertThat(SecurityWarnings.of(config("127.0.0.1", "PLAINTEXT", Map.of()), now))
                .isEmpty();
        assertThat(SecurityWarnings.of(config("localhost", "PLAINTEXT", Map.of()), now))
                .isEmpty();
    }

    @Test
    void httpForOthersNeedsATokenOrAnAuthorizer() {
        Map<String, String> open = Map.of("highwater.http.host", "0.0.0.0");

        assertThat(SecurityWarnings.of(config("127.0.0.1", "PLAINTEXT", open), now))
                .singleElement()
                .asString()
                .contains("highwater.http.token");
    }

    @Test
    void plaintextForOthersAndNoAuthorizerAreNamedWithTheirRemedy() {
        assertThat(SecurityWarnings.of(config("", "PLAINTEXT", Map.of()), now))
                .satisfiesExactly(
                        plain -> assertThat(plain)
                                .contains("MAIN://:9092", "listener.security.protocol.map")
                                .doesNotContain("CONTROLLER"),
                        rights -> assertThat(rights).contains("authorizer.class.name=" + AUTHORIZER, "super.users"));
    }

    @Test
    void theCertificateOfHttpIsNamedToo(@TempDir Path directory) {
        String pem =
                new TestCertificates(directory).endingIn("broker", 20).pem().toString();
        Map<String, String> settings = Map.of(
                "highwater.http.host",
                "0.0.0.0",
                "highwater.http.token",
                "secret",
                "highwater.http.tls.certificate",
                pem,
                "highwater.http.tls.key",
                pem);

        assertThat(SecurityWarnings.of(config("127.0.0.1", "PLAINTEXT", settings), now))
                .singleElement()
                .asString()
                .contains("HTTP (CN=broker) ends on");
    }

    @Test
    void aCertificateIsNamedThirtyDaysBeforeItEnds(@TempDir Path directory) {
        TestCertificates certificates = new TestCertificates(directory);
        Map<String, String> settings =
                new HashMap<>(certificates.endingIn("broker", 40).pemSettings());
        settings.put("authorizer.class.name", AUTHORIZER);
        BrokerConfig config = config("", "SSL", settings);

        assertThat(SecurityWarnings.of(config, now)).isEmpty();
        assertThat(SecurityWarnings.of(config, now.plus(11, ChronoUnit.DAYS)))
                .singleElement()
                .asString()
                .contains("listener MAIN (CN=broker) ends on", "needs no restart");
    }

    @Test
    void weakProtocolsAreFoundOnTheListenerThatHasThem(@TempDir Path directory) {
        Map<String, String> settings =
                new HashMap<>(new TestCertificates(directory).issue("broker").pemSettings());
        settings.put("authorizer.class.name", AUTHORIZER);
        settings.put("listener.name.main.ssl.enabled.protocols", "TLSv1.1,TLSv1.2");
        assertThat(SecurityWarnings.of(config("", "SSL", settings), now))
                .singleElement()
                .asString()
                .contains("TLSv1.1 on MAIN://:9092");

        settings.put("ssl.enabled.protocols", "TLSv1.1,TLSv1.2");
        settings.put("listener.name.main.ssl.enabled.protocols", "TLSv1.2");
        assertThat(SecurityWarnings.of(config("", "SSL", settings), now)).isEmpty();
    }

    @Test
    void tokensThatNobodyChecksAreNamed() {
        Map<String, String> settings = new HashMap<>(Map.of(
                "authorizer.class.name", AUTHORIZER, "listener.name.main.sasl.enabled.mechanisms", "OAUTHBEARER"));
        settings.put("highwater.http.token", "secret");
        String validator = "listener.name.main.oauthbearer.sasl.server.callback.handler.class";
        assertThat(SecurityWarnings.of(config("", "SASL_PLAINTEXT", settings), now))
                .hasSize(2)
                .last()
                .asString()
                .contains("log in as any user", validator);

        settings.put(validator, "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler");
        assertThat(SecurityWarnings.of(config("", "SASL_PLAINTEXT", settings), now))
                .hasSize(1);
    }

    @Test
    void anAnonymousSuperUserIsNamedWhereClientsNeedNoLogin(@TempDir Path directory) {
        Map<String, String> settings =
                new HashMap<>(new TestCertificates(directory).issue("broker").pemSettings());
        settings.put("authorizer.class.name", AUTHORIZER);
        settings.put("super.users", "User:admin; User:ANONYMOUS");
        for (String protocol : List.of("PLAINTEXT", "SSL")) {
            assertThat(SecurityWarnings.of(config("", protocol, settings), now))
                    .last()
                    .asString()
                    .contains("MAIN://:9092", "User:ANONYMOUS");
        }

        settings.put("ssl.client.auth", "required");
        assertThat(SecurityWarnings.of(config("", "SSL", settings), now)).isEmpty();
    }
}
