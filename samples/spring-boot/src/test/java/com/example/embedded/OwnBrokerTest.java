package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.ConnectException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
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
        assertThatThrownBy(broker.getCluster()::controllers).hasMessageContaining("-Dhighwater.spring.enabled=false");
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
    void aWrongSettingIsLeftToKafka(CapturedOutput output) {
        broker.brokerProperty("message.max.bytes", "many");

        assertThatThrownBy(broker::afterPropertiesSet).hasStackTraceContaining("message.max.bytes");
        assertThat(output.getErr()).containsPattern("WARNING: Apache Kafka serves.*message.max.bytes");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void allBrokersCanStopAndStartOneAfterTheOther(int count) throws Exception {
        var several = new EmbeddedKafkaKraftBroker(count, 1, "orders");
        several.afterPropertiesSet();
        try {
            var servers = several.getCluster().brokers();
            for (int id = 0; id < count; id++) {
                servers.get(id).shutdown();
                servers.get(id).awaitShutdown();
            }
            URI first = URI.create("tcp://" + several.getBrokersAsString().split(",")[0]);
            assertThatThrownBy(() -> new Socket(first.getHost(), first.getPort()).close())
                    .isInstanceOf(ConnectException.class);

            for (int id = 0; id < count; id++) {
                servers.get(id).startup();
            }

            Brokers.assertDelivers(several, "orders");
        } finally {
            several.destroy();
        }
    }

    /** The members run in this JVM, and their broker in another. Neither would send a heartbeat during the test. */
    @Test
    void aSecondMemberNeedNotWaitForAHeartbeatOfTheFirst() {
        broker.afterPropertiesSet();
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", broker.getBrokersAsString(),
                "group.id", "shop",
                "enable.auto.commit", false,
                "heartbeat.interval.ms", 600_000,
                "session.timeout.ms", 1_800_000);
        broker.addTopics("payments");
        try (var one = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var other = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            one.subscribe(List.of("orders"));
            other.subscribe(List.of("payments"));
            for (var members : List.of(List.of(one), List.of(one, other))) {
                await().pollInSameThread().atMost(Duration.ofMinutes(1)).until(() -> {
                    members.forEach(member -> member.poll(Duration.ofMillis(10)));
                    return members.stream().noneMatch(member -> member.assignment().isEmpty());
                });
            }
        }
    }
}
