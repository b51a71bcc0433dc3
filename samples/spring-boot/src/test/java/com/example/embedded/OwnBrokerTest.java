package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

/** Brokers that a test makes itself, and what Highwater does differently. */
@ExtendWith(OutputCaptureExtension.class)
class OwnBrokerTest {
    private final EmbeddedKafkaKraftBroker broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
    private final EmbeddedKafkaKraftBroker second = new EmbeddedKafkaKraftBroker(1, 1);

    @AfterEach
    void end() {
        broker.destroy();
        second.destroy();
    }

    @Test
    void oneLineSaysWhoServesAndWhatIsNotUsed(CapturedOutput output, @TempDir Path directory) {
        broker.kafkaPorts(14521).brokerProperty("log.dirs", directory);

        broker.afterPropertiesSet();
        broker.afterPropertiesSet();

        assertThat(output.getErr())
                .containsOnlyOnce("Highwater serves")
                .contains("at localhost:14521; it does not use the setting log.dirs");
        assertThat(directory).isEmptyDirectory();
        assertThatThrownBy(broker::getCluster).hasMessageContaining("-Dhighwater.spring.enabled=false");
    }

    @Test
    void aBusyPortIsReplacedAsInKRaftMode(CapturedOutput output) {
        broker.kafkaPorts(14521).afterPropertiesSet();

        second.brokerProperty("listeners", "PLAINTEXT://localhost:14521").afterPropertiesSet();

        assertThat(broker.getBrokersAsString()).isEqualTo("localhost:14521").isNotEqualTo(second.getBrokersAsString());
        assertThat(output.getErr()).contains("does not use the busy ports");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "listeners=PLAINTEXT://localhost:0 advertised.listeners=PLAINTEXT://localhost:0 port=0",
                "listeners=EXTERNAL://localhost:0,CONTROLLER://localhost:0 inter.broker.listener.name=EXTERNAL",
                "node.id=1 controller.quorum.voters=1@localhost:14522 listener.security.protocol.map=PLAINTEXT:PLAINTEXT"
            })
    void takesTheUsualSettings(String settings) throws Exception {
        for (String setting : settings.split(" ")) {
            broker.brokerProperty(setting.split("=")[0], setting.split("=")[1]);
        }

        broker.afterPropertiesSet();

        Brokers.assertDelivers(broker, "orders");
    }

    @Test
    void aWrongSettingIsNamed() {
        broker.brokerProperty("message.max.bytes", "many");

        assertThatThrownBy(broker::afterPropertiesSet).hasMessageContaining("message.max.bytes");
    }
}
