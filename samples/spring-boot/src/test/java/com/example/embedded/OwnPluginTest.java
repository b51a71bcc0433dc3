package com.example.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.kafka.test.EmbeddedKafkaKraftBroker;

@ExtendWith(OutputCaptureExtension.class)
class OwnPluginTest {
    private static final List<String> SEEN = new CopyOnWriteArrayList<>();

    public static class Policy implements CreateTopicPolicy {
        @Override
        public void validate(RequestMetadata request) {
            SEEN.add(request.topic());
        }

        @Override
        public void configure(Map<String, ?> settings) {}

        @Override
        public void close() {}
    }

    @Test
    void kafkaRunsItAndAWarningSaysSo(CapturedOutput output) {
        var broker = new EmbeddedKafkaKraftBroker(1, 1, "orders");
        broker.brokerProperty("create.topic.policy.class.name", Policy.class.getName());

        broker.afterPropertiesSet();
        broker.destroy();

        assertThat(SEEN).contains("orders");
        assertThat(output.getErr()).contains("WARNING: Apache Kafka serves", Policy.class.getName());
    }
}
