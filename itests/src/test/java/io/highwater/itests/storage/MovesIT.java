package io.highwater.itests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.testkit.HighwaterTestCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartitionReplica;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients do not notice that their leader's replica moves to another log directory. */
@Tag("long")
@Tag("portable")
class MovesIT {
    private static final int MOVES = 2;

    private final AtomicBoolean isMoving = new AtomicBoolean(true);

    @Test
    void producersWithoutRetriesLoseNothing(@TempDir Path temporary) throws Exception {
        List<Path> directories = List.of(temporary.resolve("a"), temporary.resolve("b"));
        try (HighwaterTestCluster cluster = HighwaterTestCluster.builder()
                .brokers(2)
                .directory(temporary)
                .config(1, "log.dirs", directories.get(0) + "," + directories.get(1))
                .start()) {
            cluster.createTopic("t", List.of(List.of(1, 2)), Map.of());
            List<Writer> writers = List.of("0", "1", "all").stream()
                    .map(acks -> new Writer(cluster.bootstrapServers(), acks))
                    .toList();

            try {
                for (int i = 0; i <= MOVES; i++) {
                    writers.forEach(Writer::awaitProgress);
                    move(Clients.admin(cluster), directories.get(i % 2));
                }
            } finally {
                isMoving.set(false);
            }

            List<String> written = new ArrayList<>();
            for (Writer writer : writers) {
                written.addAll(writer.running.result());
            }
            await().untilAsserted(() -> assertThat(Clients.readValues(cluster.bootstrapServers(), "t").stream()
                            .sorted(Comparator.comparing(value -> value.charAt(0))))
                    .as("each producer's records, in their order")
                    .containsExactlyElementsOf(written));
        }
    }

    /** Writes one record after the other, and fails at the first error. */
    private final class Writer {
        private final String acks;
        private final AtomicInteger count = new AtomicInteger();
        private final Background<List<String>> running;

        Writer(String servers, String acks) {
            this.acks = acks;
            this.running = new Background<>(() -> write(servers));
        }

        private List<String> write(String servers) throws Exception {
            Map<String, String> settings =
                    Map.of("acks", acks, "retries", "0", "enable.idempotence", "false", "linger.ms", "1");
            List<String> values = new ArrayList<>();
            try (KafkaProducer<String, String> producer = Clients.producer(servers, settings)) {
                while (isMoving.get()) {
                    String value = acks + ":" + count.getAndIncrement();
                    values.add(value);
                    producer.send(new ProducerRecord<>("t", 0, null, value)).get();
                }
            } finally {
                count.set(-1);
            }
            return values;
        }

        /** Or its end. */
        void awaitProgress() {
            int before = count.get();
            await().until(() -> count.get() < 0 || count.get() > before + 2);
        }
    }

    private static void move(Admin admin, Path to) throws Exception {
        TopicPartitionReplica replica = new TopicPartitionReplica("t", 0, 1);
        admin.alterReplicaLogDirs(Map.of(replica, to.toString())).all().get();
        await().until(() -> to.toString()
                .equals(admin.describeReplicaLogDirs(List.of(replica))
                        .all()
                        .get()
                        .get(replica)
                        .getCurrentReplicaLogDir()));
    }
}
