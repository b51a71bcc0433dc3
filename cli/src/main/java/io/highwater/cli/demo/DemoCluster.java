package io.highwater.cli.demo;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The topics of the demo, and the settings of its nodes and clients. */
public record DemoCluster(String bootstrapServers) {
    public static final int BROKERS = 3;

    /** Small segments bound the internal logs. {@code grafana/compose.yaml} has the same settings. */
    public static final List<String> SETTINGS = List.of(
            "offsets.topic.num.partitions=3",
            "offsets.topic.segment.bytes=1048576",
            "transaction.state.log.num.partitions=3",
            "transaction.state.log.segment.bytes=1048576",
            "metadata.log.segment.bytes=8388608",
            "metadata.max.retention.bytes=16777216");

    static final String ORDERS = "orders";
    static final String PAYMENTS = "payments";
    static final String CUSTOMERS = "customers";
    static final String PAGE_VIEWS = "page-views";

    private static final Map<String, String> ONE_HOUR = Map.of("retention.ms", "3600000", "segment.ms", "600000");
    private static final Map<String, String> COMPACTED = Map.of("cleanup.policy", "compact", "segment.ms", "300000");

    /**
     * Waits for all brokers, and creates the topics that are missing.
     *
     * @throws KafkaException if the cluster has another id, before anything is written
     */
    void prepare(String clusterId, Instant deadline) throws ExecutionException, InterruptedException {
        try (Admin admin = Admin.create(settings("demo", Map.of()))) {
            String found = admin.describeCluster().clusterId().get();
            if (!clusterId.equals(found)) {
                throw new KafkaException(
                        bootstrapServers + " is the cluster " + found + ", not the demo's " + clusterId);
            }
            long leftMs = Duration.between(Clock.SYSTEM.now(), deadline).toMillis();
            if (!Retry.every(200, leftMs, Clock.SYSTEM)
                    .until(() -> admin.describeCluster().nodes().get().size() >= BROKERS)) {
                throw new KafkaException("fewer than " + BROKERS + " brokers run");
            }
            Set<String> existing = admin.listTopics().names().get();
            List<NewTopic> missing = Stream.of(
                            topic(ORDERS, 6, ONE_HOUR),
                            topic(PAYMENTS, 3, ONE_HOUR),
                            topic(CUSTOMERS, 3, COMPACTED),
                            topic(PAGE_VIEWS, 3, ONE_HOUR))
                    .filter(topic -> !existing.contains(topic.name()))
                    .toList();
            admin.createTopics(missing).all().get();
        }
    }

    Producer<String, String> producer(String name, Map<String, String> more) {
        return new KafkaProducer<>(settings(name, more), new StringSerializer(), new StringSerializer());
    }

    /** A member that commits only when it is asked to. */
    Consumer<String, String> consumer(String group, String protocol, String topic) {
        Map<String, String> more = Map.of(
                "group.id", group,
                "group.protocol", protocol,
                "auto.offset.reset", "earliest",
                "enable.auto.commit", "false",
                "isolation.level", "read_committed");
        Consumer<String, String> consumer =
                new KafkaConsumer<>(settings(group, more), new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topic));
        return consumer;
    }

    private Map<String, Object> settings(String clientId, Map<String, String> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.put("bootstrap.servers", bootstrapServers);
        settings.put("client.id", clientId);
        return settings;
    }

    private static NewTopic topic(String name, int partitions, Map<String, String> settings) {
        return new NewTopic(name, partitions, (short) BROKERS).configs(settings);
    }
}
