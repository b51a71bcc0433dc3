package io.highwater.itests.kafka;

import static io.highwater.itests.rig.MixedCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.boot.HighwaterMain;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.KafkaReference;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Highwater takes the place of older Kafka nodes and gives it back. A transaction is open during each change. */
@Tag("older-kafka")
class OlderKafkaIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition FIRST = new TopicPartition(TOPIC, 0);
    private static final String GROUP = "readers";

    @TempDir
    Path directory;

    private final List<String> committed = new ArrayList<>();
    private ProcessCluster cluster;
    private List<NodeProcess> nodes;
    private String kafka;
    private String servers;
    private Admin admin;
    private KafkaProducer<String, String> producer;

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.9", "4.1"})
    void aDirectoryGoesBackAndForthAfterAStopAndAfterAKill(String version) throws Exception {
        begin(version, 1);
        var features = admin.describeFeatures().featureMetadata().get().finalizedFeatures();

        for (Runnable end : List.<Runnable>of(nodes.get(0)::stop, nodes.get(0)::kill)) {
            replace(0, end, this::startHighwater);
            replace(0, end, this::startKafka);
        }

        assertThat(admin.describeFeatures().featureMetadata().get().finalizedFeatures())
                .isEqualTo(features);
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.9", "4.1"})
    void aClusterIsReplacedNodeByNodeAndGivenBack(String version) throws Exception {
        begin(version, 3);
        assertThat(highwater("doctor")).contains("brokers 3", "can take this cluster over");

        for (IntConsumer start : List.<IntConsumer>of(this::startHighwater, this::startKafka)) {
            for (int id = 0; id < nodes.size(); id++) {
                replace(id, nodes.get(id)::stop, start);
            }
        }
    }

    /** Kafka 3.9 cannot list the settings of groups either, but has none. */
    @ParameterizedTest
    @ValueSource(strings = {"3.9", "4.1"})
    void anExportIsWholeAndMatchesItsCluster(String version) throws Exception {
        begin(version, 1);
        Path file = Files.writeString(directory.resolve("cluster.yaml"), highwater("export"));

        assertThat(file).content().contains("whole: true", TOPIC);
        assertThat(highwater("apply", "--dry-run", file.toString())).contains("No differences.");
    }

    private String highwater(String... arguments) {
        return KafkaReference.toolOf(
                Program.HIGHWATER.classPath(),
                HighwaterMain.class.getName(),
                Stream.concat(Stream.of(arguments), Stream.of("--bootstrap-server", servers))
                        .toArray(String[]::new));
    }

    private void replace(int id, Runnable end, IntConsumer start) throws Exception {
        producer.beginTransaction();
        committed.addAll(write("before"));
        end.run();
        start.accept(id);
        eventually()
                .failFast(() -> assertThat(nodes.get(id).isRunning())
                        .as(nodes.get(id)::console)
                        .isTrue())
                .ignoreExceptions()
                .until(this::eachNodeLeadsAndFollows);

        committed.addAll(write("after"));
        long offset = committedOffset() + 1;
        try (KafkaConsumer<String, String> member = Clients.consumer(servers, Map.of("group.id", GROUP))) {
            producer.sendOffsetsToTransaction(Map.of(FIRST, new OffsetAndMetadata(offset)), member.groupMetadata());
        }
        producer.commitTransaction();
        producer.beginTransaction();
        write("aborted");
        producer.abortTransaction();

        eventually().untilAsserted(() -> {
            assertThat(Clients.readCommittedValues(servers, TOPIC)).containsExactlyInAnyOrderElementsOf(committed);
            assertThat(committedOffset())
                    .as("one for each transaction")
                    .isEqualTo(committed.size() / (2 * nodes.size()));
        });
    }

    private boolean eachNodeLeadsAndFollows() throws Exception {
        admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(each -> each.isr().size() == nodes.size()
                        && each.replicas().get(0).equals(each.leader()));
    }

    private long committedOffset() throws Exception {
        OffsetAndMetadata offset = admin.listConsumerGroupOffsets(GROUP)
                .partitionsToOffsetAndMetadata()
                .get()
                .get(FIRST);
        return offset == null ? 0 : offset.offset();
    }

    private List<String> write(String label) throws Exception {
        List<String> values = new ArrayList<>();
        for (int partition = 0; partition < nodes.size(); partition++) {
            String value = label + "-" + committed.size() + "-" + partition;
            producer.send(new ProducerRecord<>(TOPIC, partition, null, value)).get();
            values.add(value);
        }
        return values;
    }

    private void begin(String version, int count) throws Exception {
        kafka = KafkaReference.classPath(version);
        cluster = ProcessCluster.in(directory)
                .nodes(count, Program.KAFKA)
                .release(kafka)
                .firstId(0)
                .timeout(Duration.ofMinutes(5))
                .settings(
                        "min.insync.replicas=" + (count / 2 + 1),
                        "offsets.topic.num.partitions=1",
                        "offsets.topic.replication.factor=" + count,
                        "transaction.state.log.num.partitions=1",
                        "transaction.state.log.replication.factor=" + count,
                        "transaction.state.log.min.isr=" + (count / 2 + 1),
                        "log.cleaner.dedupe.buffer.size=4194304")
                .build();
        cluster.start();
        nodes = cluster.nodes();
        servers = cluster.servers();
        admin = cluster.admin();
        producer = Clients.producer(servers, Map.of("transactional.id", "writer", "transaction.timeout.ms", "600000"));
        admin.createTopics(List.of(new NewTopic(TOPIC, count, (short) count)))
                .all()
                .get();
        producer.initTransactions();
        admin.alterConsumerGroupOffsets(GROUP, Map.of(FIRST, new OffsetAndMetadata(0)))
                .all()
                .get();
    }

    private void startKafka(int id) {
        nodes.get(id).install(Program.KAFKA, kafka);
        nodes.get(id).start();
    }

    private void startHighwater(int id) {
        nodes.get(id).install(Program.HIGHWATER);
        nodes.get(id).start();
    }
}
