package io.highwater.benchmark.nodes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Makes Kafka's clients for one cluster, and closes them together. */
public final class OpenClients {
    /** A variable, because the processes that run in namespaces of their own inherit it. */
    public static final String PRODUCER_VARIABLE = "BENCHMARK_PRODUCER";

    private final Map<String, Object> connection;
    private final List<Runnable> closers = new ArrayList<>();
    private @Nullable Admin admin;

    OpenClients(Map<String, Object> connection) {
        this.connection = connection;
    }

    public Admin admin() {
        if (admin == null) {
            admin = newAdmin(Map.of("retry.backoff.ms", 20, "retry.backoff.max.ms", 100));
        }
        return admin;
    }

    public Admin newAdmin(Map<String, Object> settings) {
        Admin created = Admin.create(with(settings));
        closers.add(() -> created.close(Duration.ZERO));
        return created;
    }

    public Producer<byte[], byte[]> producer(Map<String, Object> settings) {
        Map<String, Object> all = with(settings);
        all.putAll(producerSettings(System.getenv()));
        var producer = new KafkaProducer<>(all, new ByteArraySerializer(), new ByteArraySerializer());
        // With zero it would not wait for its thread, which could create a deleted topic again.
        closers.add(() -> producer.close(Duration.ofMillis(1)));
        return producer;
    }

    /** What the user has set for all producers. Throws {@link IllegalArgumentException} with a message for the user. */
    public static Map<String, String> producerSettings(Map<String, String> environment) {
        Map<String, String> settings = new HashMap<>();
        for (String word : environment.getOrDefault(PRODUCER_VARIABLE, "").split("\\s+", -1)) {
            String[] parts = word.split("=", 2);
            if (parts.length == 2 && ProducerConfig.configNames().contains(parts[0])) {
                settings.put(parts[0], parts[1]);
            } else if (!word.isEmpty()) {
                throw new IllegalArgumentException(
                        PRODUCER_VARIABLE + " takes settings of a producer as NAME=VALUE, not '" + word + "'");
            }
        }
        return settings;
    }

    public Consumer<byte[], byte[]> consumer(Map<String, Object> settings) {
        var consumer = new KafkaConsumer<>(with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        // A member of a group would wait 30 s for nodes that are gone.
        closers.add(() -> consumer.close(CloseOptions.timeout(Duration.ofSeconds(2))));
        return consumer;
    }

    public String servers() {
        return String.valueOf(connection.get("bootstrap.servers"));
    }

    /** For a client that is not Java's. */
    public void alsoClose(Runnable closer) {
        closers.add(closer);
    }

    public void closeAll() {
        closers.forEach(Runnable::run);
        closers.clear();
        admin = null;
    }

    private Map<String, Object> with(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(connection);
        all.putAll(settings);
        return all;
    }
}
