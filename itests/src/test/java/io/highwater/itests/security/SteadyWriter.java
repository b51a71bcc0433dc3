package io.highwater.itests.security;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;

/** A producer that writes one record after the other with {@code acks=all}, and ends at its first error. */
final class SteadyWriter implements AutoCloseable {
    private final List<String> acknowledged = new CopyOnWriteArrayList<>();
    private final KafkaProducer<String, String> producer;
    private final Background<Void> running;
    private volatile boolean writing = true;

    /** Each value begins with the name. */
    SteadyWriter(String servers, String topic, String name, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        all.putAll(Map.of("acks", "all", "linger.ms", "100")); // which limits the rate
        producer = Clients.producer(servers, all);
        running = new Background<>(() -> {
            while (writing) {
                String value = name + "-" + acknowledged.size();
                producer.send(new ProducerRecord<>(topic, value, value)).get();
                acknowledged.add(value);
            }
            return null;
        });
    }

    /** Waits until another write is acknowledged, or throws the producer's error. */
    void awaitProgress() throws ExecutionException, InterruptedException {
        int before = acknowledged.size();
        SecuredCluster.eventually().until(() -> acknowledged.size() > before || running.isDone());
        if (running.isDone()) {
            running.result();
        }
    }

    /** Returns the acknowledged values, or throws the producer's error. */
    List<String> end() throws ExecutionException, InterruptedException {
        writing = false;
        running.result();
        close();
        return acknowledged;
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
