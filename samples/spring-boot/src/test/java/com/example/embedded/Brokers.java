package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.utils.KafkaTestUtils;

/** Looks at an embedded broker as a client. */
final class Brokers {
    private Brokers() {}

    static Admin admin(String servers) {
        return Admin.create(Map.of("bootstrap.servers", servers));
    }

    /** Those of broker 0. Also checks who serves, because some of these tests run on Kafka too. */
    static Map<String, String> settings(String servers) throws Exception {
        Map<String, String> settings = new HashMap<>();
        var first = new ConfigResource(ConfigResource.Type.BROKER, "0");
        try (Admin admin = admin(servers)) {
            admin.describeConfigs(List.of(first))
                    .all()
                    .get()
                    .get(first)
                    .entries()
                    .forEach(entry -> settings.put(entry.name(), entry.value()));
        }
        assertThat(settings.get("log.dirs") + settings.get("log.dir"))
                .as("the directory of the expected broker")
                .matches(path ->
                        path.contains("highwater-") != "false".equals(System.getProperty("highwater.spring.enabled")));
        return settings;
    }

    /** The topic must be empty. */
    @SuppressWarnings("removal") // Spring Boot 3 and 4 have no other consumerProps in common
    static void assertDelivers(EmbeddedKafkaBroker broker, String topic) throws Exception {
        var settings = KafkaTestUtils.consumerProps(broker.getBrokersAsString(), topic, "false");
        settings.put("fetch.max.wait.ms", 10);
        try (var producer = new KafkaProducer<Object, String>(KafkaTestUtils.producerProps(broker));
                var consumer = new KafkaConsumer<Object, String>(settings)) {
            producer.send(new ProducerRecord<>(topic, "a book")).get();
            broker.consumeFromAnEmbeddedTopic(consumer, topic);

            assertThat(consumer.assignment()).hasSize(broker.getPartitionsPerTopic());
            assertThat(KafkaTestUtils.getSingleRecord(consumer, topic).value()).isEqualTo("a book");
        }
    }
}
