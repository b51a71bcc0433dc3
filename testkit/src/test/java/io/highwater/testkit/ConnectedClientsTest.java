package io.highwater.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer, and each kind of consumer, polling or idle, stay connected while a test takes the cluster back. */
@Tag("long")
class ConnectedClientsTest {
    /** The records of each round: then fewer than a consumer has read, as many, and more. */
    private static final List<Integer> ROUNDS = List.of(3, 2, 2, 3);

    private static final String ORDERS = "orders";

    @ParameterizedTest
    @CsvSource({"1, true", "1, false", "3, true", "3, false"})
    void aDeletedTopicIsReadFromItsStart(int brokers, boolean autoCreates) throws Exception {
        try (HighwaterTestCluster cluster = builder(brokers)
                .config("auto.create.topics.enable", Boolean.toString(autoCreates))
                .start()) {
            cluster.createTopic(ORDERS, 1, brokers);

            // Such a member can read the new topic before it gives the old one up, which it may do without a commit.
            inRounds(cluster, kind -> kind != ConnectedConsumer.Kind.CONSUMER, round -> {
                if (round == 2) {
                    cluster.broker(1).restart();
                }
                cluster.reset();
                cluster.createTopic(ORDERS, 1, brokers);
            });

            assertThat(cluster.records(ORDERS)).extracting(TestRecord::offset).containsExactly(0L, 1L, 2L);
        }
    }

    @Test
    @Tag("portable")
    void aDeclaredTopicIsOnlyEmptied() throws Exception {
        try (HighwaterTestCluster cluster = builder(1).topic(ORDERS, 1).start()) {
            inRounds(cluster, kind -> true, round -> cluster.reset());

            assertThat(cluster.records(ORDERS)).extracting(TestRecord::offset).containsExactly(7L, 8L, 9L);
        }
    }

    /** With three brokers, the clients see leader epochs that the snapshot has not reached. */
    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void nothingIsSkippedAfterARestore(int brokers) throws Exception {
        try (HighwaterTestCluster cluster = builder(brokers).topic(ORDERS, 1).start()) {
            ClusterSnapshot empty = cluster.snapshot();

            inRounds(cluster, kind -> false, round -> {
                cluster.restore(empty);
                for (int moves = 0; brokers > 1 && round == 2 && moves < 3; moves++) {
                    cluster.moveLeader(ORDERS, 0);
                }
            });
        }
    }

    @Test
    @Tag("portable")
    @HighwaterCluster
    void aNewConsumerWithTheIdOfAClosedOneMaySeek(HighwaterTestCluster cluster) {
        for (int round = 0; round < 2; round++) {
            cluster.reset();
            cluster.createTopic(ORDERS, 1);
            TestClients.write(cluster, ORDERS, "a", "b", "c", "d".repeat(round + 1), "e");
            Map<String, Object> settings = Map.of(
                    "bootstrap.servers",
                    cluster.bootstrapServers(),
                    "client.id",
                    "shop",
                    "auto.offset.reset",
                    "none",
                    "fetch.max.wait.ms",
                    10);
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                TopicPartition partition = new TopicPartition(ORDERS, 0);
                consumer.assign(List.of(partition));
                consumer.seek(partition, 3 + 2 * round);
                TestClients.write(cluster, ORDERS, "f");

                assertThat(consumer.poll(Duration.ofSeconds(30))
                                .iterator()
                                .next()
                                .offset())
                        .isEqualTo(3 + 2 * round);
            }
        }
    }

    /** A member repeats a failed commit until its rebalance times out, and does not look for the topic's new id. */
    @ParameterizedTest
    @Tag("portable")
    @ValueSource(booleans = {true, false})
    void aCommitFailsOnlyForATopicThatTheTestHasDeletedItself(boolean byTheKit) throws Exception {
        try (HighwaterTestCluster cluster = builder(1).start();
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()));
                var consumer = new KafkaConsumer<>(
                        Map.of(
                                "bootstrap.servers",
                                cluster.bootstrapServers(),
                                "group.id",
                                "shop",
                                "group.protocol",
                                "consumer",
                                "enable.auto.commit",
                                false,
                                "allow.auto.create.topics",
                                false),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            cluster.createTopic(ORDERS, 1);
            cluster.reset();
            admin.createTopics(List.of(new NewTopic(ORDERS, 1, (short) 1)))
                    .all()
                    .get();
            TopicPartition partition = new TopicPartition(ORDERS, 0);
            consumer.assign(List.of(partition));
            Map<TopicPartition, OffsetAndMetadata> offsets =
                    Map.of(partition, new OffsetAndMetadata(consumer.position(partition)));
            consumer.commitSync(offsets);

            if (byTheKit) {
                cluster.createTopic(ORDERS, 1); // replaces it
            } else {
                admin.deleteTopics(List.of(ORDERS)).all().get();
            }
            cluster.awaitSameMetadata();

            List<Boolean> succeeded = new ArrayList<>();
            consumer.commitAsync(offsets, (same, failure) -> succeeded.add(failure == null));
            consumer.commitSync(Map.of());
            assertThat(succeeded).containsExactly(byTheKit);
        }
    }

    private static HighwaterTestCluster.Builder builder(int brokers) {
        return HighwaterTestCluster.builder()
                .brokers(brokers)
                .config("offsets.topic.num.partitions", "1")
                .config("group.consumer.min.heartbeat.interval.ms", "100")
                .config("group.consumer.heartbeat.interval.ms", "100");
    }

    /** @param onlyOnce the consumers that get no record twice; a group that the cluster has forgotten begins anew */
    private static void inRounds(
            HighwaterTestCluster cluster, Predicate<ConnectedConsumer.Kind> onlyOnce, IntConsumer takeBack)
            throws Exception {
        List<ConnectedConsumer> consumers = new ArrayList<>();
        try (KafkaProducer<String, String> producer = TestClients.producer(cluster, Map.of())) {
            for (ConnectedConsumer.Kind kind : ConnectedConsumer.Kind.values()) {
                consumers.add(new ConnectedConsumer(cluster, ORDERS, kind, true));
                consumers.add(new ConnectedConsumer(cluster, ORDERS, kind, false));
            }
            for (int round = 0; round < ROUNDS.size(); round++) {
                if (round > 0) {
                    takeBack.accept(round);
                }
                List<String> values =
                        List.of(round + "a", round + "b", round + "c").subList(0, ROUNDS.get(round));
                for (String value : values) {
                    producer.send(new ProducerRecord<>(ORDERS, value)).get();
                }
                if (round % 2 == 1 && cluster.brokers().size() > 1) {
                    cluster.moveLeader(ORDERS, 0); // consumers ask a new leader where their epoch has ended
                }
                for (ConnectedConsumer consumer : consumers) {
                    List<String> read = consumer.readUntil(values.get(values.size() - 1));
                    if (onlyOnce.test(consumer.kind())) {
                        assertThat(read).as(consumer.toString()).isEqualTo(values);
                    } else {
                        assertThat(read).as(consumer.toString()).containsSequence(values);
                    }
                }
            }
        } finally {
            consumers.forEach(ConnectedConsumer::close);
        }
    }
}
