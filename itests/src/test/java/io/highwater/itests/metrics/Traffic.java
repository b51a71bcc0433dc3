package io.highwater.itests.metrics;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;

/**
 * Runs a producer, consumer groups of both protocols, and a request that fails, so that every kind of series has
 * values. Runs until it is closed.
 */
final class Traffic implements AutoCloseable {
    private static final Duration PAUSE = Duration.ofMillis(50);

    private final Background<Void> writing;
    private final List<Background<Void>> reading = new ArrayList<>();
    private final Set<String> groupsReading = ConcurrentHashMap.newKeySet();
    private volatile boolean over;

    Traffic(HighwaterTestCluster cluster, String topic) throws InterruptedException {
        this(cluster.bootstrapServers(), Clients.admin(cluster), topic);
    }

    Traffic(String servers, Admin admin, String topic) throws InterruptedException {
        causeError(admin);
        writing = new Background<>(() -> {
            try (KafkaProducer<String, String> producer = Clients.producer(servers, Map.of("acks", "all"))) {
                while (!over) {
                    var unused = producer.send(new ProducerRecord<>(topic, "a record"));
                    producer.flush();
                    LockSupport.parkNanos(PAUSE.toNanos());
                }
            }
            return null;
        });
        for (String protocol : List.of("classic", "consumer")) {
            Map<String, String> settings = Map.of(
                    "group.id", protocol + "-readers", "group.protocol", protocol, "auto.commit.interval.ms", "500");
            reading.add(new Background<>(() -> {
                try (KafkaConsumer<String, String> consumer = Clients.consumer(servers, settings)) {
                    consumer.subscribe(List.of(topic));
                    while (!over) {
                        if (!consumer.poll(Duration.ofMillis(100)).isEmpty()) {
                            groupsReading.add(protocol);
                        }
                    }
                }
                return null;
            }));
        }
    }

    private static void causeError(Admin admin) throws InterruptedException {
        try {
            admin.describeTopics(List.of("there-is-none")).allTopicNames().get();
            throw new AssertionError("the topic exists");
        } catch (ExecutionException expected) {
            // expected: the error is counted in the metrics
        }
    }

    /** Waits until both groups have read a record. */
    void awaitReading() {
        Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> groupsReading.size() == reading.size());
    }

    @Override
    public void close() {
        over = true;
        try {
            writing.result();
            for (Background<Void> each : reading) {
                each.result();
            }
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError("the traffic has failed", e);
        }
    }
}
