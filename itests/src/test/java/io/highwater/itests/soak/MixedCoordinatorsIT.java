package io.highwater.itests.soak;

import static io.highwater.itests.rig.Program.HIGHWATER;
import static io.highwater.itests.rig.Program.KAFKA;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.share.ShareTrial;
import io.highwater.itests.streams.CountingGroup;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.StreamsGroupDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Highwater and Kafka brokers serve the same clients, while their coordinators move between the two kinds. */
@Tag("long")
@NullUnmarked
class MixedCoordinatorsIT {
    private static final String LED_BY_KAFKA = "led-by-kafka";
    private static final String LED_BY_HIGHWATER = "led-by-highwater";
    private static final List<Integer> TO_KAFKA = List.of(2, 3, 1);
    private static final List<Integer> TO_HIGHWATER = List.of(3, 2, 1);

    private static MixedCluster cluster;

    @BeforeAll
    static void start(@TempDir Path directory) {
        List<String> settings = new ArrayList<>(List.of("default.replication.factor=3"));
        CountingGroup.SETTINGS.forEach((name, value) -> settings.add(name + "=" + value));
        cluster = new MixedCluster(directory, List.of(HIGHWATER, KAFKA, HIGHWATER), settings.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void aTransactionGoesOn() throws Exception {
        cluster.createTopic(LED_BY_KAFKA, TO_KAFKA);
        cluster.createTopic(LED_BY_HIGHWATER, TO_HIGHWATER);
        TopicPartition read = new TopicPartition(LED_BY_KAFKA, 0);
        List<String> committed = new ArrayList<>();
        try (KafkaProducer<String, String> producer =
                        Clients.producer(cluster.servers(), Map.of("transactional.id", "mixed"));
                KafkaConsumer<String, String> consumer =
                        Clients.consumer(cluster.servers(), Map.of("group.id", "mixed"))) {
            producer.initTransactions();
            for (List<Integer> coordinators : List.of(TO_KAFKA, TO_HIGHWATER, List.of(2, 1, 3))) {
                producer.beginTransaction();
                committed.add(send(producer, "before " + coordinators));
                cluster.move("__transaction_state", coordinators);
                committed.add(send(producer, "after " + coordinators));
                producer.sendOffsetsToTransaction(
                        Map.of(read, new OffsetAndMetadata(committed.size())), consumer.groupMetadata());
                producer.commitTransaction();

                producer.beginTransaction();
                send(producer, "aborted");
                producer.abortTransaction();
            }

            assertThat(consumer.committed(Set.of(read)).get(read).offset()).isEqualTo(committed.size());
        }
        assertThat(Clients.readCommittedValues(cluster.servers(), LED_BY_KAFKA)).isEqualTo(committed);
        assertThat(Clients.readCommittedValues(cluster.servers(), LED_BY_HIGHWATER))
                .isEqualTo(committed);
        cluster.awaitEqualReplicas(LED_BY_KAFKA);
        cluster.awaitEqualReplicas(LED_BY_HIGHWATER);
    }

    @Test
    @Tag("soak")
    void aShareGroupFinishesEachRecordWhileItsLeaderMovesToo() throws Exception {
        cluster.createTopic(ShareTrial.TOPIC, TO_KAFKA);

        ShareTrial.run(cluster.servers(), cluster.admin(), round -> {
            switch (round % 6) {
                case 0 -> {
                    cluster.move("__share_group_state", TO_HIGHWATER);
                    cluster.move("__consumer_offsets", TO_KAFKA);
                }
                case 1 -> {
                    cluster.move(ShareTrial.TOPIC, TO_HIGHWATER);
                    cluster.move("__share_group_state", TO_KAFKA);
                }
                case 2 -> {
                    cluster.move("__consumer_offsets", TO_HIGHWATER);
                    cluster.move(ShareTrial.TOPIC, TO_KAFKA);
                }
                case 4 -> {
                    cluster.move(ShareTrial.TOPIC, TO_HIGHWATER);
                    cluster.move("__share_group_state", TO_HIGHWATER);
                }
                default -> {
                    int victim = cluster.leader(ShareTrial.TOPIC);
                    cluster.node(victim).kill();
                    cluster.awaitLeaderOtherThan(ShareTrial.TOPIC, victim);
                    cluster.node(victim).start();
                    ShareTrial.awaitAllInSync(cluster.admin());
                }
            }
        });
    }

    @Test
    @Tag("soak")
    void aStreamsGroupKeepsItsMemberAndCountsEachRecordOnce(@TempDir Path state) throws Exception {
        cluster.createTopic("in", TO_HIGHWATER);
        cluster.createTopic("out", TO_KAFKA);
        try (CountingGroup group = new CountingGroup(cluster.servers(), cluster.admin(), state)) {
            group.writeAndAwaitCounts();
            StreamsGroupDescription before = group.stable();
            boolean isAtKafka = before.coordinator().id() == TO_KAFKA.get(0);

            for (List<Integer> coordinators :
                    isAtKafka ? List.of(TO_HIGHWATER, TO_KAFKA) : List.of(TO_KAFKA, TO_HIGHWATER)) {
                cluster.move("__consumer_offsets", coordinators);
                group.writeAndAwaitCounts();

                StreamsGroupDescription after = group.stable();
                assertThat(after.coordinator().id()).isEqualTo(coordinators.get(0));
                assertThat(after.groupEpoch()).isEqualTo(before.groupEpoch());
                assertThat(after.subtopologies()).containsExactlyInAnyOrderElementsOf(before.subtopologies());
                assertThat(membersOf(after)).isEqualTo(membersOf(before));
            }
        }
    }

    private static List<String> membersOf(StreamsGroupDescription group) {
        return group.members().stream()
                .map(member -> member.memberId() + " " + member.memberEpoch() + " "
                        + member.assignment().activeTasks().size())
                .toList();
    }

    /** Sends a record to both topics, and returns when they are in the logs. */
    private static String send(KafkaProducer<String, String> producer, String value) {
        for (String topic : List.of(LED_BY_KAFKA, LED_BY_HIGHWATER)) {
            var unused = producer.send(new ProducerRecord<>(topic, value));
        }
        producer.flush();
        return value;
    }
}
