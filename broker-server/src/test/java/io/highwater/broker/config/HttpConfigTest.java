package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.observe.http.HttpRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** HTTP is never more open than the listeners for clients. */
class HttpConfigTest {
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "process.roles", "broker,controller",
            "node.id", "1",
            "controller.listener.names", "CONTROLLER",
            "controller.quorum.voters", "1@localhost:9093",
            "listeners", "OUTER://:9092,INNER://localhost:9094,CONTROLLER://:9093",
            "listener.security.protocol.map", "OUTER:PLAINTEXT,INNER:PLAINTEXT,CONTROLLER:SASL_SSL",
            "inter.broker.listener.name", "INNER",
            "sasl.mechanism.inter.broker.protocol", "GSSAPI"));

    @ParameterizedTest
    @CsvSource({
        "PLAINTEXT, required, false, false",
        "SSL, none, false, false",
        "SSL, requested, false, true",
        "SSL, required, true, true",
        "SASL_PLAINTEXT, none, true, false",
        "SASL_SSL, required, true, false"
    })
    void oneListenerWithALoginClosesHttpUnlessTheUserDecides(
            String protocol, String clientAuth, boolean needsLogin, boolean takesCertificates) {
        for (String prefix : List.of("", "listener.name.outer.")) {
            settings.put(
                    "listener.security.protocol.map", "OUTER:" + protocol + ",INNER:PLAINTEXT,CONTROLLER:SASL_SSL");
            settings.put("ssl.client.auth", "none");
            settings.put(prefix + "ssl.client.auth", clientAuth);
            settings.remove(HttpConfig.LOGIN_REQUIRED);

            assertThat(http().isLoginRequired()).isEqualTo(needsLogin);
            assertThat(http().takesCertificates()).isEqualTo(takesCertificates);
            settings.put(HttpConfig.LOGIN_REQUIRED, "" + !needsLogin);
            assertThat(http().isLoginRequired()).isEqualTo(!needsLogin);
        }
        settings.put("listener.name.outer.ssl.truststore.location", "other");
        assertThat(http().takesCertificates()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1, '', false", "0.0.0.0, '', true", "127.0.0.1, any.Authorizer, true"})
    void theLoginOfBrokersCountsUnlessLocalProgramsMayDoEverythingAnyway(
            String host, String authorizer, boolean needsLogin) {
        settings.put("listener.security.protocol.map", "OUTER:PLAINTEXT,INNER:SASL_SSL,CONTROLLER:PLAINTEXT");
        settings.put(HttpConfig.HOST, host);
        settings.put("authorizer.class.name", authorizer);

        assertThat(http().isLoginRequired()).isEqualTo(needsLogin);
    }

    @Test
    void aDedicatedControllerFollowsItsOwnListener() {
        settings.putAll(Map.of("process.roles", "controller", "listeners", "CONTROLLER://localhost:9093"));

        assertThat(http().isLoginRequired()).isTrue();
        assertThat(http().hostBesideListeners()).isEqualTo("127.0.0.1");
    }

    @Test
    void aListenerThatIsAddedLaterClosesHttpUntilTheNextStart() {
        BrokerConfig atStart = http().config();
        BrokerConfig later = atStart.withDynamic(
                Map.of(),
                Map.of(
                        "listeners", settings.get("listeners") + ",NEW://:9095",
                        "listener.security.protocol.map",
                                settings.get("listener.security.protocol.map") + ",NEW:SASL_SSL"));

        assertThat(HttpRules.of(atStart).knowsUsers()).isFalse();
        assertThat(HttpRules.of(atStart).with(later).with(atStart).isLoginRequired())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "'', 0.0.0.0",
        "0.0.0.0, 0.0.0.0",
        "192.0.2.1, 0.0.0.0",
        "localhost, 127.0.0.1",
        "127.0.0.2, 127.0.0.1",
        "[::1], 127.0.0.1"
    })
    void theImageOpensHttpOnlyBesideAListenerForTheNetwork(String listener, String host) {
        settings.put("listeners", "OUTER://" + listener + ":9092,INNER://localhost:9094,CONTROLLER://:9093");

        assertThat(http().config().withHttpBesideListeners().http().host()).isEqualTo(host);
        settings.put(HttpConfig.HOST, "192.0.2.2");
        assertThat(http().config().withHttpBesideListeners().http().host()).isEqualTo("192.0.2.2");
    }

    private HttpConfig http() {
        return BrokerConfig.of(settings).http();
    }
}
