package io.highwater.broker.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.config.BrokerConfig;
import io.highwater.broker.observe.http.HttpSecurity.OwnLogin;
import java.io.IOException;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpAssemblyTest {
    private static final String LISTENER = "MAIN";

    @ParameterizedTest
    @CsvSource({
        "SASL_PLAINTEXT, PLAIN, true",
        "SASL_PLAINTEXT, SCRAM-SHA-256, false",
        "SASL_PLAINTEXT, SCRAM-SHA-512, false",
        "SASL_SSL, PLAIN, false"
    })
    void onlyAPasswordThatLoginsShowIsPublic(String protocol, String mechanism, boolean isPublic) throws IOException {
        OwnLogin login = Objects.requireNonNull(HttpAssembly.ownLogin(config(protocol, mechanism), LISTENER));

        assertThat(login.header()).startsWith("Basic ");
        assertThat(login.isPublic()).isEqualTo(isPublic);
    }

    private static BrokerConfig config(String protocol, String mechanism) throws IOException {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return BrokerConfig.load(
                null,
                Map.of(
                        "listeners",
                        LISTENER + "://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                        "listener.security.protocol.map",
                        LISTENER + ":" + protocol + ",CONTROLLER:PLAINTEXT",
                        "inter.broker.listener.name",
                        LISTENER,
                        "sasl.mechanism.inter.broker.protocol",
                        mechanism,
                        "listener.name.main." + mechanism.toLowerCase(Locale.ROOT) + ".sasl.jaas.config",
                        "org.apache.kafka.common.security." + module
                                + " required username=\"broker\" password=\"x\";"));
    }
}
