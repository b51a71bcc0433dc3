package io.highwater.itests.kafka;

import static io.highwater.itests.rig.MixedCluster.eventually;
import static io.highwater.itests.rig.Program.HIGHWATER;
import static io.highwater.itests.rig.Program.KAFKA;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.cli.CommandRun;
import io.highwater.itests.groups.Member;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.Program;
import io.highwater.storage.dir.AsideFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.consumer.GroupProtocol;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Highwater and Kafka brokers replicate from each other, with either kind of controller. Under Kafka's,
 * the same cluster also has a drain and an election of the most complete log.
 */
@Tag("long")
class MixedClusterIT {
    private static final String LED_BY_KAFKA = "led-by-kafka";
    private static final String LED_BY_HIGHWATER = "led-by-highwater";
    private static final String CUT = "cut";
    private static final int KAFKA_LEADER = 2;
    private static final int HIGHWATER_LEADER = 3;
    private static final List<String> CODECS = List.of("none", "gzip", "snappy", "lz4", "zstd");
    private static final String LOST = "never acknowledged by all ";

    private final Map<String, List<String>> acknowledged =
            Map.of(LED_BY_KAFKA, new ArrayList<>(), LED_BY_HIGHWATER, new ArrayList<>());

    @ParameterizedTest
    @EnumSource
    void noAcknowledgedRecordIsLostWithEitherKindOfLeader(Program controller, @TempDir Path directory)
            throws Exception {
        boolean ours = controller == HIGHWATER;
        List<Program> kinds = List.of(controller, KAFKA, HIGHWATER, ours ? KAFKA : HIGHWATER);
        try (MixedCluster cluster = new MixedCluster(
                        directory,
                        kinds,
                        "highwater.balance.disk.max.percent=100",
                        "highwater.election.max.wait.ms=600000",
                        "highwater.link.watch.enable=false", // or a leader without followers would hold acks=1
                        "log.cleaner.dedupe.buffer.size=4194304");
                InJvmNode returned = new InJvmNode(cluster.node(HIGHWATER_LEADER))) {
            if (!ours) {
                drainKafkasBroker(cluster);
                writeWhatHighwaterWillLose(cluster);
            }
            cluster.createTopic(LED_BY_KAFKA, ours ? List.of(2, 1, 3) : List.of(2, 3, 4));
            cluster.createTopic(LED_BY_HIGHWATER, ours ? List.of(3, 2, 4) : List.of(3, 1, 2));
            writeInEveryCodec(cluster, 40);
            awaitAllInSync(cluster);

            killLeaderWithUnreplicatedRecords(cluster, LED_BY_KAFKA);
            if (!ours) {
                eventually().until(() -> cluster.described(CUT).isr().size() == 1);
            }
            killLeaderWithUnreplicatedRecords(cluster, LED_BY_HIGHWATER);
            if (ours) {
                startBothLeaders(cluster, returned);
            } else {
                kafkasBrokerIsElectedIfItHasMore(cluster, returned, directory);
            }
            writeInEveryCodec(cluster, 10);
            awaitAllInSync(cluster);

            moveGroupsBetweenBrokers(cluster, ours ? List.of(2, 3, 1) : List.of(2, 4, 1));
            if (ours) {
                stopLeaderUnderLoad(cluster, LED_BY_KAFKA, cluster.node(KAFKA_LEADER)::stop);
            } else {
                stopLeaderUnderLoad(cluster, LED_BY_HIGHWATER, returned::stop);
            }
            assertAllAcknowledgedRecordsAreRead(cluster);
        }
    }

    private static void drainKafkasBroker(MixedCluster cluster) throws Exception {
        String topic = "drained";
        cluster.createTopic(topic, List.of(KAFKA_LEADER, 1));
        List<String> written = Clients.writeNumbered(cluster.servers(), topic, 0, 100, Map.of());

        CommandRun run = CommandRun.of("drain", "2", "--bootstrap-server", cluster.address(1));

        assertThat(run.out()).contains("Broker 2 is empty, but does not cordon itself");
        cluster.awaitEqualReplicas(topic);
        assertThat(cluster.replicas(topic)).isIn(List.of(3, 1), List.of(4, 1));
        assertThat(Clients.readValues(cluster.servers(), topic)).isEqualTo(written);
        CommandRun cancel = CommandRun.of("drain", "2", "--cancel", "--bootstrap-server", cluster.address(1));
        assertThat(cancel.exitCode()).as("%s", cancel).isZero();
    }

    private static void writeWhatHighwaterWillLose(MixedCluster cluster) throws Exception {
        Map<String, String> smallBatches = Map.of("batch.size", "100");
        cluster.createTopic(CUT, List.of(KAFKA_LEADER, HIGHWATER_LEADER));
        Clients.writeNumbered(cluster.servers(), CUT, 0, 2, smallBatches);
        cluster.move(CUT, List.of(HIGHWATER_LEADER, KAFKA_LEADER));
        Clients.writeNumbered(cluster.servers(), CUT, 2, 40, smallBatches);
    }

    /**
     * Highwater was the last in sync, and loses the end of its log. Kafka also starts with files that are kept aside in
     * its directory.
     */
    private static void kafkasBrokerIsElectedIfItHasMore(MixedCluster cluster, InJvmNode returned, Path directory)
            throws IOException {
        String segment = "0".repeat(20) + ".log";
        Path kept = new AsideFiles(cluster.data(KAFKA_LEADER), () -> new AsideFiles.Limits(100, 100), () -> 0)
                .keep(
                        new TopicIdPartition(Uuid.randomUuid(), 0, CUT),
                        "a test",
                        Files.writeString(directory.resolve(segment), "damaged"));
        try (FileChannel file = FileChannel.open(
                cluster.data(HIGHWATER_LEADER).resolve(CUT + "-0").resolve(segment), StandardOpenOption.WRITE)) {
            file.truncate(file.size() / 2);
        }

        startBothLeaders(cluster, returned);

        cluster.awaitEqualReplicas(CUT);
        assertThat(Clients.readValues(cluster.servers(), CUT)).hasSize(40);
        assertThat(kept).isDirectoryContaining("glob:**.log");
    }

    private static void startBothLeaders(MixedCluster cluster, InJvmNode returned) {
        cluster.node(KAFKA_LEADER).start();
        returned.start();
    }

    private void writeInEveryCodec(MixedCluster cluster, int records) {
        acknowledged.forEach((topic, values) -> {
            for (String codec : CODECS) {
                values.addAll(Clients.writeNumbered(
                        cluster.servers(),
                        topic,
                        values.size(),
                        values.size() + records,
                        Map.of("compression.type", codec, "batch.size", "300")));
            }
        });
    }

    private void awaitAllInSync(MixedCluster cluster) {
        acknowledged.keySet().forEach(cluster::awaitEqualReplicas);
        assertAllAcknowledgedRecordsAreRead(cluster);
    }

    private void assertAllAcknowledgedRecordsAreRead(MixedCluster cluster) {
        acknowledged.forEach((topic, values) -> assertThat(Clients.readValues(cluster.servers(), topic))
                .doesNotContain(LOST + 2)
                .filteredOn(value -> !value.startsWith(LOST))
                .isEqualTo(values));
    }

    /** Kills the leader while only it has the last records. A follower takes over without them. */
    private static void killLeaderWithUnreplicatedRecords(MixedCluster cluster, String topic) throws Exception {
        int leader = cluster.leader(topic);
        List<NodeProcess> followers = cluster.replicas(topic).stream()
                .filter(id -> id != leader)
                .map(cluster::node)
                .filter(NodeProcess::isRunning)
                .toList();

        try (KafkaProducer<String, String> producer =
                Clients.producer(cluster.address(leader), Map.of("acks", "1", "enable.idempotence", "false"))) {
            producer.partitionsFor(topic);
            followers.forEach(NodeProcess::pause);
            // A fetch that is in flight may copy the first of them, but not the last.
            for (int i = 0; i < 3; i++) {
                producer.send(new ProducerRecord<>(topic, LOST + i)).get();
            }
        }
        cluster.node(leader).kill();
        followers.forEach(NodeProcess::resume);
        cluster.awaitLeaderOtherThan(topic, leader);
    }

    /** A controlled shutdown of the preferred leader while a producer writes, without an error for the producer. */
    private void stopLeaderUnderLoad(MixedCluster cluster, String topic, Runnable stop) throws Exception {
        cluster.electPreferredLeader(topic);
        int leader = cluster.leader(topic);
        AtomicBoolean done = new AtomicBoolean();
        List<String> values = acknowledged.get(topic);
        Background<List<String>> written = new Background<>(() -> writeUntil(cluster, topic, values.size(), done));
        stop.run();
        cluster.awaitLeaderOtherThan(topic, leader);
        done.set(true);
        values.addAll(written.result());
    }

    private static List<String> writeUntil(MixedCluster cluster, String topic, int from, AtomicBoolean done) {
        List<String> written = new ArrayList<>();
        while (!done.get()) {
            int next = from + written.size();
            written.addAll(Clients.writeNumbered(cluster.servers(), topic, next, next + 20, Map.of("linger.ms", "50")));
        }
        return written;
    }

    /**
     * Groups of both protocols keep their members and offsets while their offsets partition moves between the two kinds
     * of brokers.
     */
    private static void moveGroupsBetweenBrokers(MixedCluster cluster, List<Integer> coordinators) throws Exception {
        String topic = "groups";
        cluster.createTopic(topic, List.of(2, 3, 1));
        try (Member classic = new Member(cluster.servers(), GroupProtocol.CLASSIC, "classic", topic);
                Member modern = new Member(cluster.servers(), GroupProtocol.CONSUMER, "consumer", topic)) {
            List<String> written = new ArrayList<>();
            Set<String> members = Set.of();
            for (int coordinator : coordinators) {
                if (!members.isEmpty()) {
                    List<Integer> there = new ArrayList<>(List.of(coordinator));
                    coordinators.stream().filter(id -> id != coordinator).forEach(there::add);
                    cluster.move("__consumer_offsets", there);
                }

                written.addAll(
                        Clients.writeNumbered(cluster.servers(), topic, written.size(), written.size() + 10, Map.of()));

                eventually().untilAsserted(() -> {
                    assertThat(classic.values()).isEqualTo(written);
                    assertThat(modern.values()).isEqualTo(written);
                });
                Set<String> now = members(cluster);
                assertThat(now).hasSize(2);
                if (!members.isEmpty()) {
                    assertThat(now).isEqualTo(members);
                }
                members = now;
            }
        }
    }

    private static Set<String> members(MixedCluster cluster) throws ExecutionException, InterruptedException {
        return cluster.admin().describeConsumerGroups(List.of("classic", "consumer")).all().get().values().stream()
                .map(MixedClusterIT::inWords)
                .collect(Collectors.toSet());
    }

    private static String inWords(ConsumerGroupDescription group) {
        return group.groupId() + " in epoch " + group.groupEpoch() + " with "
                + group.members().stream()
                        .map(member -> member.consumerId() + " " + member.memberEpoch() + " "
                                + member.assignment().topicPartitions())
                        .toList();
    }
}
