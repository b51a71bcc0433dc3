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
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** Makes Kafka's clients for one cluster, and closes them together. */
public final class OpenClients {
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
        var producer = new KafkaProducer<>(with(settings), new ByteArraySerializer(), new ByteArraySerializer());
        // With zero it would not wait for its thread, which could create a deleted topic again.
        closers.add(() -> producer.close(Duration.ofMillis(1)));
        return producer;
    }

    public Consumer<byte[], byte[]> consumer(Map<String, Object> settings) {
        var consumer = new KafkaConsumer<>(with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        // A member of a group would wait 30 s for nodes that are gone.
        closers.add(() -> consumer.close(CloseOptions.timeout(Duration.ofSeconds(2))));
        return consumer;
    }

    public ShareConsumer<byte[], byte[]> shareConsumer(Map<String, Object> settings) {
        var consumer =
                new KafkaShareConsumer<>(with(settings), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        closers.add(consumer::close);
        return consumer;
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
