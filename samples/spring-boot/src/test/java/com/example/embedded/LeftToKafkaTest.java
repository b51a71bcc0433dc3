package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

class LeftToKafkaTest {
    @Test
    void aBrokerPropertyGivesOneTestKafkasOwnServer() {
        var broker = new EmbeddedKafkaKraftBroker(1, 1);
        broker.brokerProperty("highwater.spring.enabled", "false");

        broker.afterPropertiesSet();

        try {
            assertThat(broker.getCluster().controllers()).hasSize(1);
        } finally {
            broker.destroy();
        }
    }
}
