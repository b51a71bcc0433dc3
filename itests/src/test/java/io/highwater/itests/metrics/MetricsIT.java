package io.highwater.itests.metrics;

import static io.highwater.testkit.PartitionCondition.fullyReplicated;
import static io.highwater.testkit.PartitionCondition.inSyncReplicas;
import static io.highwater.testkit.PartitionCondition.inSyncReplicasAtLeader;
import static io.highwater.testkit.PartitionCondition.leader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.Scrape;
import io.highwater.testkit.BrokerTime;
import io.highwater.testkit.HeldRequests;
import io.highwater.testkit.HighwaterCluster;
import io.highwater.testkit.HighwaterTestCluster;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** The metrics of a cluster at {@code /metrics}. */
@HighwaterCluster(
        brokers = 5,
        config = {
            "highwater.http.port=0",
            "auto.leader.rebalance.enable=false",
            "auto.create.topics.enable=false",
            "offsets.topic.num.partitions=5"
        })
@Tag("long")
class MetricsIT {
    private static final String PARTITION = "kafka_cluster_partition_";
    private static final String MANAGER = "kafka_server_replicamanager_";

    /** The timestamp of records that a group has not read: an hour ago. */
    private final long writtenMs = System.currentTimeMillis() - 3_600_000;

    private HighwaterTestCluster cluster;

    /** Some tests have a cluster of their own. */
    @BeforeEach
    void use(HighwaterTestCluster cluster) {
        this.cluster = cluster;
    }

    @AfterEach
    void endFaultsAndStartAll() {
        cluster.endFaults();
        cluster.startAll();
    }

    /**
     * Broker 1 is always the leader: first broker 3 dies, then broker 2. With brokers 4 and 5 there is still a majority
     * of controllers.
     */
    @Test
    @Tag("portable")
    void metricsForAlertsFollowTheInSyncReplicasUnderLoad() throws Exception {
        String topic = "alarms";
        cluster.createTopic(topic, List.of(List.of(1, 2, 3), List.of(1, 3, 2)), Map.of("min.insync.replicas", "2"));
        awaitPartitionCounts(topic, 0, 0, 0);
        AtomicBoolean over = new AtomicBoolean();
        Background<Void> load = new Background<>(() -> writeTo(topic, over));

        cluster.broker(3).kill();
        awaitPartitionCounts(topic, 1, 1, 0);

        cluster.broker(2).kill();
        awaitPartitionCounts(topic, 1, 0, 1);

        cluster.broker(2).start();
        cluster.broker(3).start();
        awaitPartitionCounts(topic, 0, 0, 0);
        assertThat(scrape(2).value(MANAGER + "underreplicatedpartitions")).isZero();
        over.set(true);
        load.result();
    }

    /** With acks=1, which works with one in-sync replica. The linger sets the pace. */
    private Void writeTo(String topic, AtomicBoolean over) throws Exception {
        try (KafkaProducer<String, String> producer = Clients.producer(
                cluster.bootstrapServers(),
                Map.of(ProducerConfig.ACKS_CONFIG, "1", ProducerConfig.LINGER_MS_CONFIG, "50"))) {
            for (int i = 0; !over.get(); i++) {
                producer.send(new ProducerRecord<>(topic, i % 2, null, "a record"))
                        .get();
            }
        }
        return null;
    }

    @Test
    @Tag("portable")
    void bytesInBytesOutAndLogSizeCountTheReplicas() {
        String topic = "amplified";
        cluster.createTopic(topic, List.of(List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2)), Map.of());
        List<Scrape> before = scrapes(1, 2, 3);
        int records = 300;

        try (KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(
                Map.of(
                        ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                        cluster.bootstrapServers(),
                        ProducerConfig.ACKS_CONFIG,
                        "all"),
                new ByteArraySerializer(),
                new ByteArraySerializer())) {
            for (int i = 0; i < records; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, i % 3, null, new byte[10_000]));
            }
        }

        // The producer does not wait for a follower that has lagged and left.
        IntStream.range(0, 3).forEach(partition -> cluster.await(topic, partition, fullyReplicated()));
        List<Scrape> after = scrapes(1, 2, 3);
        double in = grown("kafka_server_brokertopicmetrics_bytesin_total", before, after);
        double out = grown("kafka_server_brokertopicmetrics_replicationbytesout_total", before, after);
        double replicated = grown("kafka_server_brokertopicmetrics_replicationbytesin_total", before, after);
        double disk = IntStream.range(0, 3)
                .mapToDouble(partition -> after.stream()
                        .mapToDouble(scrape -> scrape.of("kafka_log_log_size", topic, partition))
                        .sum())
                .sum();
        assertThat(in).isGreaterThan(records * 10_000);
        assertThat(out / in).isCloseTo(2, within(0.05));
        assertThat(replicated / in).isCloseTo(2, within(0.05));
        assertThat(disk / in).isCloseTo(3, within(0.05));
    }

    @Test
    @Tag("portable")
    void theLagOfAGroupWithoutMembersIsReportedInRecordsAndTime() {
        String topic = "lagging";
        cluster.createTopic(topic, List.of(List.of(1, 2, 3), List.of(2, 3, 1)), Map.of());
        try (KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of())) {
            for (int i = 0; i < 10; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, i % 2, writtenMs, null, "a record"));
            }
        }
        commit("readers", Map.of(new TopicPartition(topic, 0), 2L, new TopicPartition(topic, 1), 9L));

        eventually().untilAsserted(() -> {
            List<Scrape> all = scrapes(1, 2, 3, 4, 5);
            assertThat(valuesOf(all, lagOf("kafka_consumergroup_lag", topic, 0)))
                    .containsExactly(3.0);
            assertThat(valuesOf(all, lagOf("kafka_consumergroup_lag", topic, 1)))
                    .containsExactly(0.0); // ahead of the end
            assertThat(valuesOf(all, "kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"" + topic + "\"}"))
                    .containsExactly(3.0);
            assertThat(valuesOf(all, "highwater_consumergroup_total_lag_records{consumergroup=\"readers\"}"))
                    .containsExactly(3.0);
            assertThat(valuesOf(all, "highwater_consumergroup_max_lag_seconds{consumergroup=\"readers\"}"))
                    .singleElement()
                    .matches(this::isAgeOfRecords);
            assertThat(valuesOf(all, "kafka_consumergroup_members{consumergroup=\"readers\"}"))
                    .containsExactly(0.0);
            assertThat(valuesOf(all, lagOf("highwater_consumergroup_lag_seconds", topic, 0)))
                    .singleElement()
                    .matches(this::isAgeOfRecords);
            assertThat(valuesOf(all, lagOf("highwater_consumergroup_lag_seconds", topic, 1)))
                    .containsExactly(0.0);
        });
    }

    /** As in {@code kafka-consumer-groups}: high watermark minus committed offset. */
    @Test
    @Tag("portable")
    void theLagOfAGroupIsThatOfKafkasTool() throws Exception {
        String topic = "reckoned";
        TopicPartition partition = new TopicPartition(topic, 0);
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 5_000, Map.of());
        commit("readers", Map.of(partition, 0L));

        long end = Clients.admin(cluster)
                .listOffsets(Map.of(partition, OffsetSpec.latest()))
                .partitionResult(partition)
                .get()
                .offset();
        long committed = Clients.admin(cluster)
                .listConsumerGroupOffsets("readers")
                .partitionsToOffsetAndMetadata()
                .get()
                .get(partition)
                .offset();

        assertThat(end - committed).isEqualTo(5_000);
        eventually()
                .untilAsserted(
                        () -> assertThat(valuesOf(scrapes(1, 2, 3, 4, 5), lagOf("kafka_consumergroup_lag", topic, 0)))
                                .containsExactly(5_000.0));
    }

    @Test
    @Tag("portable")
    @HighwaterCluster(
            brokers = 2,
            config = {"highwater.http.port=0", "replica.lag.time.max.ms=120000"})
    void aFollowerThatLeavesAndJoinsIsOneShrinkAndOneExpand() {
        BrokerTime leader = BrokerTime.of(cluster.broker(1));
        String topic = "cycled";
        cluster.createTopic(topic, List.of(List.of(1, 2)), Map.of());
        cluster.await(topic, 0, inSyncReplicasAtLeader(1, 2).and(fullyReplicated()));
        Scrape before = scrape(1);

        try (HeldRequests fetches =
                cluster.broker(1).requests("FETCH").fromBroker(2).onTopic(topic).hold()) {
            fetches.await(1);
            Clients.writeNumbered(
                    cluster.bootstrapServers(), topic, 0, 5, Map.of("acks", "1", "enable.idempotence", "false"));
            leader.skip(180_000);
            cluster.await(topic, 0, inSyncReplicasAtLeader(1));
        }
        cluster.await(topic, 0, inSyncReplicasAtLeader(1, 2));

        // The change is counted after the leader has released its lock, a little later than it is visible.
        eventually().untilAsserted(() -> {
            Scrape after = scrape(1);
            for (String change : List.of("isrshrinks_total", "isrexpands_total")) {
                assertThat(after.value(MANAGER + change) - before.value(MANAGER + change))
                        .as(change)
                        .isEqualTo(1);
            }
        });
    }

    /** Brokers 1 to 3 are a majority of the controllers. */
    @Test
    @Tag("portable")
    void aPartitionWithoutLeaderIsOfflineUntilAnUncleanElection() {
        String topic = "offline";
        String offline = "kafka_controller_kafkacontroller_offlinepartitionscount";
        String unclean = "kafka_controller_controllerstats_uncleanleaderelections_total";
        cluster.createTopic(topic, List.of(List.of(4, 5)), Map.of("unclean.leader.election.enable", "true"));
        double before = scrape(1).value(unclean);
        String outOfSync = "highwater_controller_outofsyncelections_total";
        double outOfSyncBefore = scrape(1).value(outOfSync);
        cluster.broker(5).stop();
        cluster.await(topic, 0, inSyncReplicas(4));
        Clients.writeNumbered(cluster.bootstrapServers(), topic, 0, 5, Map.of());
        eventually().untilAsserted(() -> assertThat(scrape(1).value(offline)).isZero());

        cluster.broker(4).kill();
        eventually().untilAsserted(() -> assertThat(scrape(1).value(offline)).isEqualTo(1));
        assertThat(scrape(1).value(unclean)).isEqualTo(before);

        cluster.broker(5).start();
        cluster.await(topic, 0, leader(5));
        eventually().untilAsserted(() -> {
            assertThat(scrape(1).value(offline)).isZero();
            assertThat(scrape(1).value(unclean)).isEqualTo(before + 1);
            assertThat(scrape(1).value(outOfSync)).isEqualTo(outOfSyncBefore + 1);
        });
    }

    /** The group's coordinator has at most one replica of these partitions. It asks the leaders of the others. */
    @Test
    @Tag("portable")
    void theLagOfAGroupIncludesPartitionsOfOtherBrokers() {
        String topic = "scattered";
        cluster.createTopic(topic, List.of(List.of(1), List.of(2), List.of(3)), Map.of());
        try (KafkaProducer<String, String> producer = Clients.producer(cluster.bootstrapServers(), Map.of())) {
            for (int i = 0; i < 6; i++) {
                var unused = producer.send(new ProducerRecord<>(topic, i % 3, writtenMs, null, "a record"));
            }
        }
        Map<TopicPartition, Long> committed = new HashMap<>();
        for (int partition = 0; partition < 3; partition++) {
            committed.put(
                    new TopicPartition(topic, partition),
                    partition == 2 ? 9L : 0L); // the last one is behind the log end
        }
        commit("readers", committed);

        eventually().untilAsserted(() -> {
            List<Scrape> all = scrapes(1, 2, 3, 4, 5);
            for (int partition = 0; partition < 3; partition++) {
                assertThat(valuesOf(all, lagOf("kafka_consumergroup_lag", topic, partition)))
                        .containsExactly(partition == 2 ? 0.0 : 2.0);
                assertThat(valuesOf(all, lagOf("highwater_consumergroup_lag_seconds", topic, partition)))
                        .singleElement()
                        .matches(partition == 2 ? seconds -> seconds == 0 : this::isAgeOfRecords);
            }
            assertThat(valuesOf(all, "kafka_consumergroup_lag_sum{consumergroup=\"readers\",topic=\"" + topic + "\"}"))
                    .containsExactly(4.0);
        });
    }

    private void commit(String group, Map<TopicPartition, Long> offsets) {
        Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
        offsets.forEach((partition, offset) -> committed.put(partition, new OffsetAndMetadata(offset)));
        eventually().ignoreExceptions().until(() -> {
            Clients.admin(cluster)
                    .alterConsumerGroupOffsets(group, committed)
                    .all()
                    .get();
            return true;
        });
    }

    private static String lagOf(String family, String topic, int partition) {
        return family + "{consumergroup=\"readers\",topic=\"" + topic + "\",partition=\"" + partition + "\"}";
    }

    /** The values of a series on all brokers: one of them must have it. */
    private static List<Double> valuesOf(List<Scrape> all, String series) {
        return all.stream()
                .map(scrape -> scrape.series().get(series))
                .filter(Objects::nonNull)
                .toList();
    }

    @Test
    @Tag("portable")
    void clusterWideSeriesAreReportedByOneBroker() {
        String topic = "told";
        cluster.createTopic(topic, List.of(List.of(1, 2, 3), List.of(2, 3, 1)), Map.of());
        String second = "{topic=\"" + topic + "\",partition=\"1\"}";

        eventually().untilAsserted(() -> {
            List<Scrape> all = scrapes(1, 2, 3, 4, 5);
            assertThat(valuesOf(all, "kafka_brokers")).containsExactly(5.0);
            assertThat(valuesOf(all, "kafka_topic_partitions{topic=\"" + topic + "\"}"))
                    .containsExactly(2.0);
            assertThat(valuesOf(all, "kafka_topic_partition_leader" + second)).containsExactly(2.0);
            assertThat(valuesOf(all, "kafka_topic_partition_replicas" + second)).containsExactly(3.0);
            assertThat(valuesOf(all, "kafka_controller_kafkacontroller_activecontrollercount"))
                    .containsOnly(0.0, 1.0)
                    .containsOnlyOnce(1.0);
        });
    }

    @Test
    @Tag("portable")
    @HighwaterCluster(brokers = 1, config = "highwater.http.port=0")
    void aRestartedControllerShowsTheStateOfBrokersThatRegisteredBefore() {
        cluster.broker(1).restart();

        assertThat(scrape(1).series())
                .containsKey("kafka_controller_kafkacontroller_brokerregistrationstate{broker=\"1\"}");
    }

    /** Promtool's warnings about names of Kafka and libraries are ignored, because dashboards need these names. */
    @Test
    void promtoolWarnsOnlyAboutNamesOfOthers() throws Exception {
        Assumptions.assumeTrue(Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                .anyMatch(each -> Files.isExecutable(Path.of(each, "promtool"))));
        String topic = "read";
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        commit("promtool", Map.of(new TopicPartition(topic, 0), 0L));

        for (Scrape scrape : scrapes(1, 2, 3, 4, 5)) {
            assertThat(scrape.promtoolWarnings())
                    .filteredOn(line -> line.startsWith("highwater_")
                            || (line.startsWith("kafka_")
                                    && !line.contains("'snake_case' not 'camelCase'")
                                    && !line.contains("_expired_connections_killed_count ")
                                    && !line.endsWith("should not contain abbreviated units")))
                    .isEmpty();
        }
    }

    /** {@code -Dhighwater.metrics.write=true} updates the document. */
    @Test
    @Tag("portable")
    @EnabledOnOs(value = OS.LINUX, disabledReason = "some series come from /proc")
    void everySeriesIsDocumented() throws Exception {
        String topic = "documented";
        cluster.createTopic(topic, List.of(List.of(1, 2, 3)), Map.of());
        limit(topic);
        Clients.write(
                cluster.bootstrapServers(),
                List.of(new ProducerRecord<>(topic, "a record")),
                Map.of(ProducerConfig.CLIENT_ID_CONFIG, topic));
        try (KafkaConsumer<String, String> consumer =
                Clients.consumer(cluster.bootstrapServers(), Map.of(ConsumerConfig.CLIENT_ID_CONFIG, topic))) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            eventually().until(() -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
        }
        commit("documented", Map.of(new TopicPartition(topic, 0), 0L));
        Path document = Path.of("../docs/reference/metrics.md");
        String begin = "| --- | --- | --- | --- |\n";

        eventually().untilAsserted(() -> {
            String table = new MetricFamilies(scrapes(1, 2, 3, 4, 5)).markdown();
            String text = Files.readString(document);
            int from = text.indexOf(begin) + begin.length();
            if (Boolean.getBoolean("highwater.metrics.write")) {
                Files.writeString(document, text.substring(0, from) + table);
            } else {
                assertThat(text.substring(from)).isEqualTo(table);
            }
        });
    }

    private void limit(String clientId) throws Exception {
        ClientQuotaEntity client = new ClientQuotaEntity(Map.of(ClientQuotaEntity.CLIENT_ID, clientId));
        Clients.admin(cluster)
                .alterClientQuotas(List.of(new ClientQuotaAlteration(
                        client,
                        Stream.of("producer_byte_rate", "consumer_byte_rate", "request_percentage")
                                .map(name -> new ClientQuotaAlteration.Op(name, 1e6))
                                .toList())))
                .all()
                .get();
        cluster.awaitSameMetadata();
    }

    /** A long timeout, because five nodes share the machine. */
    private static ConditionFactory eventually() {
        return Awaitility.await().atMost(Duration.ofMinutes(1));
    }

    private static double grown(String series, List<Scrape> before, List<Scrape> after) {
        return sum(series, after) - sum(series, before);
    }

    private static double sum(String series, List<Scrape> scrapes) {
        return scrapes.stream().mapToDouble(scrape -> scrape.value(series)).sum();
    }

    private List<Scrape> scrapes(int... brokers) {
        return IntStream.of(brokers).mapToObj(this::scrape).toList();
    }

    private void awaitPartitionCounts(String topic, int underReplicated, int atMin, int underMin) {
        eventually().untilAsserted(() -> {
            Scrape leader = scrape(1);
            for (int partition = 0; partition < 2; partition++) {
                assertThat(leader.of(PARTITION + "underreplicated", topic, partition))
                        .isEqualTo(underReplicated);
                assertThat(leader.of(PARTITION + "atminisr", topic, partition)).isEqualTo(atMin);
                assertThat(leader.of(PARTITION + "underminisr", topic, partition))
                        .isEqualTo(underMin);
            }
            assertThat(leader.value(MANAGER + "underreplicatedpartitions"))
                    .isEqualTo(leader.sum(PARTITION + "underreplicated"));
            assertThat(leader.value(MANAGER + "atminisrpartitioncount")).isEqualTo(leader.sum(PARTITION + "atminisr"));
            assertThat(leader.value(MANAGER + "underminisrpartitioncount"))
                    .isEqualTo(leader.sum(PARTITION + "underminisr"));
        });
    }

    private Scrape scrape(int broker) {
        return Scrape.of(cluster.broker(broker));
    }

    private boolean isAgeOfRecords(double seconds) {
        return seconds >= 3_600 && seconds <= (System.currentTimeMillis() - writtenMs) / 1000.0;
    }
}
