package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.harness.OwnThread;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.Program;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * All nodes flush each write and lose power under load, as in {@link PowerCutIT}. Then Kafka starts on their disks.
 *
 * <p>Kafka must have each acknowledged record and offset, and show no aborted record. It has one node, or three with
 * {@code -Dhighwater.cuts.nodes=3}.
 *
 * <p>The cut always comes within an open transaction. One that is decided and lacks markers could hang: Kafka 4.4.0 skips
 * the markers of partitions without a leader (KAFKA-20734), and they have none for a moment while it starts.
 */
@Tag("long")
class KafkaAfterPowerCutIT {
    private static final int NODES = Integer.getInteger("highwater.cuts.nodes", 1);
    private static final String TOPIC = "orders";
    private static final List<TopicPartition> PARTITIONS =
            IntStream.range(0, 4).mapToObj(i -> new TopicPartition(TOPIC, i)).toList();

    /** So large that each log rolls before the cut. */
    private static final String VALUE = "x".repeat(20_000);

    /** An even number, so the last of them commits. */
    private static final long ENDED_TRANSACTIONS = 40;

    /** The keys of the records that a consumer must get, by partition and offset. */
    private final Map<String, String> acknowledged = new ConcurrentHashMap<>();

    private final Set<String> aborted = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isLastTransactionOpen = new AtomicBoolean();

    @Test
    void kafkaHasEachAcknowledgedRecordAndOffsetAndNoAbortedRecord(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (PowerDisks disks = new PowerDisks(directory, NODES);
                SoakCluster cluster = SoakCluster.ofSize(NODES, directory, settings())) {
            Map<String, Object> client = Map.of("bootstrap.servers", cluster.servers());
            writeUntilTheCut(cluster, disks, client);

            for (NodeProcess node : cluster.nodes()) {
                node.install(Program.KAFKA);
                node.start();
            }

            try (Admin admin = Admin.create(client)) {
                cluster.awaitBrokers(admin);
                Conditions.awaitIsr(admin, TOPIC, NODES);
                Conditions.awaitLeaders(admin, TOPIC, "__consumer_offsets"); // or Kafka skips their markers
                abortOpenTransaction(client);
                Map<String, String> stored = readAll(client);
                var offsets = admin.listConsumerGroupOffsets(
                                "group", new ListConsumerGroupOffsetsOptions().requireStable(true))
                        .partitionsToOffsetAndMetadata();
                assertThat(stored).containsAllEntriesOf(acknowledged);
                assertThat(stored.values()).doesNotHaveDuplicates().doesNotContainAnyElementsOf(aborted);
                assertThat(offsets.get().values())
                        .extracting(OffsetAndMetadata::offset)
                        .containsExactly(ENDED_TRANSACTIONS);
            }
            System.out.printf("Kafka on %d nodes has all %d acknowledged records%n", NODES, acknowledged.size());
        }
    }

    private void writeUntilTheCut(SoakCluster cluster, PowerDisks disks, Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            cluster.awaitBrokers(admin);
            NewTopic topic = new NewTopic(TOPIC, PARTITIONS.size(), (short) NODES);
            admin.createTopics(List.of(topic.configs(Map.of("segment.bytes", "1048576"))))
                    .all()
                    .get();
        }
        KafkaProducer<String, String> plain = producer(client, Map.of());
        // Kafka must not abort the transaction by itself while it starts.
        KafkaProducer<String, String> transactional =
                producer(client, Map.of("transactional.id", "shop", "transaction.timeout.ms", 900_000));
        try {
            transactional.initTransactions();
            var load = OwnThread.run(() -> write(plain, transactional));
            Conditions.await("enough is acknowledged")
                    .failFast("the load has ended", load::isDone)
                    .untilTrue(isLastTransactionOpen);
            cluster.nodes().forEach(NodeProcess::pause);
            Random random = new Random();
            for (NodeProcess node : cluster.nodes()) {
                disks.syncSome(node, name -> 0.3, random);
            }
            disks.cutPower(cluster.nodes());
        } finally {
            plain.close(Duration.ZERO);
            transactional.close(Duration.ZERO);
        }
    }

    /** Aborts and commits in turn, and then stays in one transaction until a producer is closed. */
    private void write(KafkaProducer<String, String> plain, KafkaProducer<String, String> transactional) {
        for (long round = 1; round <= ENDED_TRANSACTIONS; round++) {
            transactional.beginTransaction();
            Map<String, String> written = writeRound(round, plain, transactional);
            if (round % 2 == 1) {
                aborted.addAll(written.values());
                transactional.abortTransaction();
            } else {
                transactional.commitTransaction();
                acknowledged.putAll(written);
            }
        }
        transactional.beginTransaction();
        for (long round = ENDED_TRANSACTIONS + 1; ; round++) {
            aborted.addAll(writeRound(round, plain, transactional).values());
            isLastTransactionOpen.set(true);
        }
    }

    /** Each producer writes to each partition, and the transaction gets an offset. Returns the transaction's keys. */
    @SuppressWarnings("removal") // a group without members has no metadata to ask for
    private Map<String, String> writeRound(
            long round, KafkaProducer<String, String> plain, KafkaProducer<String, String> transactional) {
        Map<String, String> written = new HashMap<>();
        for (TopicPartition partition : PARTITIONS) {
            String key = round + " to " + partition;
            var unused = plain.send(record(partition, "plain " + key), (stored, error) -> {
                if (error == null) {
                    acknowledged.put(place(stored), "plain " + key);
                }
            });
            try {
                written.put(place(transactional.send(record(partition, key)).get()), key);
            } catch (InterruptedException | ExecutionException e) {
                throw new IllegalStateException(e);
            }
        }
        transactional.sendOffsetsToTransaction(
                Map.of(PARTITIONS.get(0), new OffsetAndMetadata(round)), new ConsumerGroupMetadata("group"));
        return written;
    }

    private static void abortOpenTransaction(Map<String, Object> client) {
        try (var restarted = producer(client, Map.of("transactional.id", "shop"))) {
            restarted.initTransactions();
        }
    }

    private static Map<String, String> readAll(Map<String, Object> client) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest"));
        Map<String, String> stored = new HashMap<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
                var all = new KafkaConsumer<>(client, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(PARTITIONS);
            // Markers may still be on their way, so the last stable offsets would end too early.
            Map<TopicPartition, Long> ends = all.endOffsets(PARTITIONS);
            Conditions.await("all records are read").pollInSameThread().until(() -> {
                consumer.poll(Duration.ofMillis(100))
                        .forEach(one -> stored.put(one.partition() + "@" + one.offset(), one.key()));
                return ends.entrySet().stream().allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
            });
        }
        return stored;
    }

    private static KafkaProducer<String, String> producer(Map<String, Object> client, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(more);
        settings.put("linger.ms", 0);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private static ProducerRecord<String, String> record(TopicPartition partition, String key) {
        return new ProducerRecord<>(TOPIC, partition.partition(), key, VALUE);
    }

    private static String place(RecordMetadata stored) {
        return stored.partition() + "@" + stored.offset();
    }

    private static String settings() {
        return """
            log.flush.interval.messages=1
            min.insync.replicas=%d
            offsets.topic.num.partitions=1
            offsets.topic.replication.factor=%d
            transaction.state.log.num.partitions=1
            transaction.state.log.replication.factor=%d
            transaction.state.log.min.isr=1
            broker.session.timeout.ms=3000
            broker.heartbeat.interval.ms=500
            """.formatted(NODES / 2 + 1, NODES, NODES);
    }
}
