package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** What Kafka 4 refuses; {@code samples/run} adds it to Spring Boot 3. It passes on Kafka too. */
@EmbeddedKafka(topics = "orders")
class Kafka3Test {
    @Test
    void takesARecordOfTomorrow(EmbeddedKafkaBroker broker) throws Exception {
        long tomorrow = Instant.now().plus(Duration.ofDays(1)).toEpochMilli();

        try (var producer = new KafkaProducer<Integer, String>(KafkaTestUtils.producerProps(broker))) {
            var stored = producer.send(new ProducerRecord<>("orders", 0, tomorrow, 1, "a book"));

            assertThat(stored.get().timestamp()).isEqualTo(tomorrow);
        }
    }

    @Test
    void takesSmallSegmentsAndRemovedSettings(EmbeddedKafkaBroker broker) throws Exception {
        broker.addTopics(new NewTopic("audit", 2, (short) 1)
                .configs(Map.of("segment.bytes", "1000", "message.downconversion.enable", "false")));

        Brokers.assertDelivers(broker, "audit");
    }
}
