package io.highwater.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListenerChangesTest {
    @ParameterizedTest
    @CsvSource({"PLAIN, false", "'PLAIN,GSSAPI', true"})
    void aSettingOfKerberosChangesOnlyAListenerThatHasIt(String mechanisms, boolean isChange) throws Exception {
        Map<String, String> settings = new HashMap<>(Map.of(
                "listener.security.protocol.map", "PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
                "sasl.enabled.mechanisms", mechanisms,
                "sasl.mechanism.inter.broker.protocol", "PLAIN",
                "sasl.mechanism.controller.protocol", "PLAIN"));
        BrokerConfig before = BrokerConfig.load(null, settings);
        settings.put("sasl.kerberos.min.time.before.relogin", "58000");
        BrokerConfig after = BrokerConfig.load(null, settings);

        assertThat(before.listeners())
                .extracting(listener -> ListenerChanges.needsReopening(listener, before, after))
                .containsExactly(isChange, isChange);
    }
}
