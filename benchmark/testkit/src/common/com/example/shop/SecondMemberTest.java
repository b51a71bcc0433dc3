package com.example.shop;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.context.EmbeddedKafka;

/** A second member joins a second after the first has got both partitions, and has to get one of them. */
@EmbeddedKafka(topics = "orders", partitions = 2)
class SecondMemberTest {
    private static final Duration POLL = Duration.ofMillis(10);

    /** Not a parameterized test, to which Spring does not give its broker. */
    @Test
    void getsAPartition(EmbeddedKafkaBroker cluster) {
        measure("classic", cluster);
        measure("consumer", cluster);
    }

    private static void measure(String protocol, EmbeddedKafkaBroker cluster) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", cluster.getBrokersAsString(), "group.id", protocol, "group.protocol", protocol);
        try (var first = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var second = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            first.subscribe(List.of("orders"));
            while (first.assignment().isEmpty()) {
                first.poll(POLL);
            }
            first.poll(Duration.ofSeconds(1));

            long startMs = Timing.nowMs();
            second.subscribe(List.of("orders"));
            while (second.assignment().isEmpty()) {
                first.poll(POLL);
                second.poll(POLL);
            }
            Timing.print("group.protocol=" + protocol + ", s", (Timing.nowMs() - startMs) / 1000.0);
        }
    }
}
