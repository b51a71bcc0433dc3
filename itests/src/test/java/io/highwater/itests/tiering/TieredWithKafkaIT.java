package io.highwater.itests.tiering;

import static io.highwater.itests.rig.Program.KAFKA;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.itests.rig.BrokerProcess;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.rig.StoppedLogs;
import io.highwater.tiering.store.BuiltInStorage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Highwater and Kafka share a tiered topic and its store. Kafka loads the built-in store as its plug-in. */
@Tag("long")
class TieredWithKafkaIT {
    private static final String TOPIC = "tiered";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> TOPIC_SETTINGS = Map.of(
            "remote.storage.enable", "true",
            "segment.bytes", "1048576",
            "local.retention.bytes", "1",
            "retention.ms", "-1");

    /** A segment holds about 100 records. */
    private static final String VALUE = "x".repeat(10_000);

    private static final int MAX_OFFSETS_PER_SEGMENT = 120;

    /** The keys of the records, in the order of the log. */
    private final List<String> written = new ArrayList<>();

    private final List<String> committed = new ArrayList<>();

    @Test
    void aTieredTopicGoesFromKafkaToHighwaterAndBack(@TempDir Path directory) throws Exception {
        try (BrokerProcess broker = new BrokerProcess(directory);
                InJvmNode highwater = new InJvmNode(broker.node())) {
            broker.node().addSettings(settings(directory));
            start(highwater);
            beginTheFirstSegment(broker);
            highwater.stop();

            broker.start(KAFKA);
            switchTieringOn(broker.admin());
            writeTransactions(broker.address());
            awaitOnlyOneLocalSegment(broker.address());
            broker.node().stop();

            start(highwater);
            readContinueAndRead(broker.address());
            highwater.stop();
            StoppedLogs.assertUndamaged(broker.data());

            broker.start(KAFKA);
            readContinueAndRead(broker.address());
            assertThat(Clients.readAll(broker.address(), TOPIC).stream()
                            .map(ConsumerRecord::leaderEpoch)
                            .distinct())
                    .as("one leader epoch for each start")
                    .hasSize(4);
        }
    }

    /** Each move drops the old replica, so the new leader serves with the epochs that it took from the store. */
    @Test
    @Tag("soak")
    void emptyFollowersRebuildFromALeaderOfTheOtherKind(@TempDir Path directory) throws Exception {
        List<Program> kinds = List.of(Program.HIGHWATER, Program.KAFKA, Program.HIGHWATER);
        try (MixedCluster cluster = new MixedCluster(directory, kinds, settings(directory), "min.insync.replicas=1")) {
            cluster.admin()
                    .createTopics(List.of(new NewTopic(TOPIC, Map.of(0, List.of(1))).configs(TOPIC_SETTINGS)))
                    .all()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            writeTransactions(cluster.servers());
            awaitOnlyOneLocalSegment(cluster.servers());

            for (int follower : List.of(2, 3)) {
                cluster.move(TOPIC, List.of(follower));
                readContinueAndRead(cluster.servers());
            }
        }
    }

    /** With the default wait for the store. */
    private static void start(InJvmNode highwater) {
        highwater.start(Map.of("remote.fetch.max.wait.ms", "500"));
        highwater.awaitServing();
    }

    /** So that Kafka copies a segment with two leader epochs. */
    private void beginTheFirstSegment(BrokerProcess broker) {
        broker.createTopic(TOPIC, Map.of("segment.bytes", TOPIC_SETTINGS.get("segment.bytes")));
        try (KafkaProducer<String, String> producer = Clients.producer(broker.address(), Map.of())) {
            committed.addAll(send(producer, 5));
        }
    }

    private static void switchTieringOn(Admin admin) throws Exception {
        List<AlterConfigOp> changes = TOPIC_SETTINGS.entrySet().stream()
                .map(each ->
                        new AlterConfigOp(new ConfigEntry(each.getKey(), each.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.TOPIC, TOPIC), changes))
                .all()
                .get();
    }

    /** The second read comes after this broker has had rounds of copies and deletions. */
    private void readContinueAndRead(String servers) {
        assertWhole(servers);
        writeTransactions(servers);
        awaitOnlyOneLocalSegment(servers);
        assertWhole(servers);
    }

    private void assertWhole(String servers) {
        assertThat(Clients.readCommitted(servers, TOPIC))
                .allMatch(record -> record.value().equals(VALUE))
                .extracting(ConsumerRecord::key)
                .isEqualTo(committed);
        assertThat(Clients.readAll(servers, TOPIC))
                .extracting(ConsumerRecord::key)
                .isEqualTo(written);
    }

    /** Short transactions that commit and abort, inside one that spans segments and is aborted. */
    private void writeTransactions(String servers) {
        try (KafkaProducer<String, String> spanning = transactional(servers, "spanning");
                KafkaProducer<String, String> brief = transactional(servers, "brief")) {
            spanning.beginTransaction();
            for (int round = 0; round < 7; round++) {
                send(spanning, 5);
                brief.beginTransaction();
                List<String> keys = send(brief, 50);
                if (round % 3 == 1) {
                    brief.abortTransaction();
                } else {
                    brief.commitTransaction();
                    committed.addAll(keys);
                }
            }
            spanning.abortTransaction();
            // Its first write waits for the abort's marker. Then it pushes that marker out of the active segment.
            spanning.beginTransaction();
            committed.addAll(send(spanning, MAX_OFFSETS_PER_SEGMENT));
            spanning.commitTransaction();
        }
    }

    private List<String> send(KafkaProducer<String, String> producer, int count) {
        List<String> keys = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String key = Integer.toString(written.size() + i);
            keys.add(key);
            var unused = producer.send(new ProducerRecord<>(TOPIC, key, VALUE));
        }
        producer.flush();
        written.addAll(keys);
        return keys;
    }

    private static KafkaProducer<String, String> transactional(String servers, String id) {
        KafkaProducer<String, String> producer = Clients.producer(
                servers, Map.of("transactional.id", id, "transaction.timeout.ms", "600000", "retry.backoff.ms", "20"));
        producer.initTransactions();
        return producer;
    }

    /** Also waits for the last marker. */
    private static void awaitOnlyOneLocalSegment(String servers) {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", servers))) {
            await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50)).untilAsserted(() -> {
                assertThat(admin.describeProducers(List.of(PARTITION))
                                .partitionResult(PARTITION)
                                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                                .activeProducers())
                        .allMatch(producer ->
                                producer.currentTransactionStartOffset().isEmpty());
                assertThat(offset(admin, OffsetSpec.earliestLocal()))
                        .as("local start")
                        .isGreaterThan(offset(admin, OffsetSpec.latest()) - MAX_OFFSETS_PER_SEGMENT);
            });
        }
    }

    private static long offset(Admin admin, OffsetSpec which) throws Exception {
        return admin.listOffsets(Map.of(PARTITION, which))
                .partitionResult(PARTITION)
                .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .offset();
    }

    /** The same for both brokers. */
    private static String settings(Path directory) throws Exception {
        Path plugin = Path.of(BuiltInStorage.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return """
            remote.log.storage.system.enable=true
            remote.log.storage.manager.class.name=%s
            remote.log.storage.manager.class.path=%s
            rsm.config.address=file:%s
            remote.log.metadata.manager.listener.name=PLAINTEXT
            rlmm.config.remote.log.metadata.topic.num.partitions=3
            rlmm.config.remote.log.metadata.topic.replication.factor=1
            rlmm.config.remote.log.metadata.topic.min.isr=1
            remote.log.manager.task.interval.ms=200
            remote.fetch.max.wait.ms=10000
            log.retention.check.interval.ms=200
            log.initial.task.delay.ms=100
            """.formatted(BuiltInStorage.class.getName(), plugin, Files.createDirectory(directory.resolve("store")));
    }
}
