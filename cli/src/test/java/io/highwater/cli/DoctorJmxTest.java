package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class DoctorJmxTest {
    @Test
    void aPortWithoutOptionsIsOpen() {
        assertThat(NodeDoctor.opensJmxWithoutLogin(Map.of("JMX_PORT", "9999"))).isTrue();
        assertThat(NodeDoctor.opensJmxWithoutLogin(Map.of("KAFKA_JMX_PORT", "9999")))
                .isTrue();
    }

    @Test
    void ownOptionsAndTheAddressOfAKubernetesServiceAreNot() {
        assertThat(NodeDoctor.opensJmxWithoutLogin(Map.of("JMX_PORT", "9999", "KAFKA_JMX_OPTS", "-Dx")))
                .isFalse();
        assertThat(NodeDoctor.opensJmxWithoutLogin(Map.of("KAFKA_JMX_PORT", "tcp://10.0.0.1:9999")))
                .isFalse();
    }
}
