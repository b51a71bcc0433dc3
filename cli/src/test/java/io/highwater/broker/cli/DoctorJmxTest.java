package io.highwater.broker.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DoctorJmxTest {
    @Test
    void aPortWithoutOptionsIsOpen() {
        assertThat(DoctorCommand.opensJmxWithoutLogin(Map.of("JMX_PORT", "9999")))
                .isTrue();
        assertThat(DoctorCommand.opensJmxWithoutLogin(Map.of("KAFKA_JMX_PORT", "9999")))
                .isTrue();
    }

    @Test
    void ownOptionsAndTheAddressOfAKubernetesServiceAreNot() {
        assertThat(DoctorCommand.opensJmxWithoutLogin(Map.of("JMX_PORT", "9999", "KAFKA_JMX_OPTS", "-Dx")))
                .isFalse();
        assertThat(DoctorCommand.opensJmxWithoutLogin(Map.of("KAFKA_JMX_PORT", "tcp://10.0.0.1:9999")))
                .isFalse();
    }
}
