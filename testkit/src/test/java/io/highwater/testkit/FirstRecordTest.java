package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Measures the time from the start of three brokers until a record is acknowledged and consumed, with default clients.
 * Prints the time of each phase, in ms from the start. The first line is for a cold JVM only if no other test has run
 * in it.
 */
class FirstRecordTest {
    private static final int WARM = 5;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Much more than expected, for busy machines, but less than a timeout that is waited for. */
    private static final long WARM_LIMIT_MS = 5_000;

    @Test
    void defaultClientsWriteAndReadAsSoonAsAClusterHasStarted() throws Exception {
        StartPhases unused = phases(); // asserts what is read
    }

    @Test
    @Tag("measure")
    void theFirstRecordOfAClusterIsConsumedSoon() throws Exception {
        System.out.printf("first record of a cluster, cold: %s%n", phases());
        long best = Long.MAX_VALUE;
        for (int i = 0; i < Integer.getInteger("warm", WARM); i++) {
            StartPhases warm = phases();
            System.out.printf("first record of a cluster, warm: %s%n", warm);
            best = Math.min(best, warm.ms("consumed"));
        }

        assertThat(best).isLessThan(WARM_LIMIT_MS);
    }

    private static StartPhases phases() throws Exception {
        try (StartPhases phases = new StartPhases();
                HighwaterTestCluster cluster =
                        HighwaterTestCluster.builder().brokers(3).start()) {
            phases.reached("started");
            cluster.createTopic("orders", 1, 3);
            phases.reached("topic");
            try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of("acks", "all"))) {
                producer.send(new ProducerRecord<>("orders", "first")).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                phases.reached("acknowledged");
            }
            readFirst(cluster, phases);
            return phases;
        }
    }

    /** Records the time before the consumer is closed, because closing waits for its last fetch. */
    private static void readFirst(HighwaterTestCluster cluster, StartPhases phases) {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrapServers());
        try (KafkaConsumer<String, String> consumer =
                new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            TopicPartition orders = new TopicPartition("orders", 0);
            consumer.assign(List.of(orders));
            consumer.seekToBeginning(List.of(orders));
            ConsumerRecords<String, String> records = consumer.poll(TIMEOUT);
            phases.reached("consumed");
            assertThat(records).extracting(ConsumerRecord::value).containsExactly("first");
        }
    }
}
