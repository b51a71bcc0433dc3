package io.highwater.itests.storage;

import io.highwater.itests.rig.Clients;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Updates random keys of a topic with one partition, and remembers the newest value of each. */
final class KeyUpdates implements AutoCloseable {
    private static final int MAX_IN_FLIGHT = 20_000;
    private static final String PADDING = "x".repeat(100);

    private final String topic;
    private final int keys;
    private final Random random = new Random(1);
    private final KafkaProducer<String, String> producer;
    private final Semaphore room = new Semaphore(MAX_IN_FLIGHT);
    private final Map<String, Update> newest = new ConcurrentHashMap<>();
    private final Queue<Exception> failures = new ConcurrentLinkedQueue<>();
    private volatile int acknowledged;

    /** A value and where it is. */
    record Update(long offset, String value) {
        static Update of(ConsumerRecord<String, String> record) {
            return new Update(record.offset(), record.value());
        }
    }

    KeyUpdates(String servers, String topic, int keys) {
        this.topic = topic;
        this.keys = keys;
        this.producer = Clients.producer(
                servers, Map.of("delivery.timeout.ms", "180000", "max.block.ms", "180000", "linger.ms", "5"));
    }

    /** Returns when all are acknowledged. */
    void write(int updates) {
        for (int i = 0; i < updates; i++) {
            room.acquireUninterruptibly();
            String key = Integer.toString(random.nextInt(keys));
            String value = i + PADDING;
            var unused = producer.send(new ProducerRecord<>(topic, key, value), (metadata, failure) -> {
                acknowledged(key, value, metadata, failure);
                room.release();
            });
        }
        producer.flush();
        if (!failures.isEmpty()) {
            throw new AssertionError("could not write", failures.peek());
        }
    }

    private void acknowledged(String key, String value, RecordMetadata metadata, Exception failure) {
        if (failure != null) {
            failures.add(failure);
        } else {
            newest.put(key, new Update(metadata.offset(), value)); // they are acknowledged in order
            int more = acknowledged + 1; // by one thread
            acknowledged = more;
        }
    }

    int acknowledged() {
        return acknowledged;
    }

    Map<String, Update> newest() {
        return newest;
    }

    @Override
    public void close() {
        producer.close();
    }
}
