package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.ConnectException;
import java.net.Socket;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.EmbeddedKafkaZKBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** What only Spring Boot 3 has; {@code samples/run} adds it there. It passes on Kafka too. */
@EmbeddedKafka(
        kraft = false,
        zookeeperPort = 14525,
        zkConnectionTimeout = 30_000,
        zkSessionTimeout = 30_000,
        topics = "orders",
        ports = 14524,
        brokerProperties = {"listeners=PLAINTEXT://localhost:14524", "port=14524"})
class ZooKeeperTest {
    @Test
    void hasItsAddressAndSettings(EmbeddedKafkaBroker broker) throws Exception {
        assertThat(broker.getBrokersAsString()).isEqualTo("127.0.0.1:14524");
        assertThat(Brokers.settings("localhost:14524")).containsEntry("controlled.shutdown.enable", "false");
        assertThat(System.getProperty("spring.embedded.zookeeper.connect")).isNotEmpty();
    }

    @Test
    void canBeStoppedAndStarted(EmbeddedKafkaBroker given) throws Exception {
        var broker = (EmbeddedKafkaZKBroker) given;

        broker.getKafkaServers().forEach(server -> server.shutdown());
        broker.getKafkaServer(0).awaitShutdown();
        assertThatThrownBy(
                        () -> new Socket("127.0.0.1", broker.getBrokerAddress(0).getPort()).close())
                .isInstanceOf(ConnectException.class);

        broker.restart(0);
        Brokers.assertDelivers(broker, "orders");
    }
}
