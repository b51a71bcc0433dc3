package io.highwater.itests.rig;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.awaitility.core.ConditionFactory;

/**
 * A cluster of Highwater and Kafka brokers, which it starts as processes. Ids begin at 1; broker 1 is also the controller.
 */
public final class MixedCluster extends ProcessCluster {
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    /** Starts the brokers and returns when all are unfenced. */
    public MixedCluster(Path directory, List<Program> programs, String... moreSettings) {
        this(directory, programs, List.of(moreSettings));
        start();
    }

    /** Starts only Kafka's nodes, none of which may be the controller, and does not wait for them. */
    public static MixedCluster withOnlyKafkaStarted(Path directory, List<Program> programs, String... moreSettings) {
        MixedCluster cluster = new MixedCluster(directory, programs, List.of(moreSettings));
        for (NodeProcess node : cluster.nodes()) {
            if (node.program() == Program.KAFKA) {
                node.formatAsBroker();
                node.start();
            }
        }
        return cluster;
    }

    private MixedCluster(Path directory, List<Program> programs, List<String> moreSettings) {
        super(in(directory)
                .nodes(programs, 1)
                .dynamicQuorum(true)
                .timeout(TIMEOUT)
                .settings(
                        "min.insync.replicas=2",
                        "offsets.topic.num.partitions=1",
                        "offsets.topic.replication.factor=3",
                        "transaction.state.log.num.partitions=1",
                        "share.coordinator.state.topic.num.partitions=1",
                        "group.share.min.heartbeat.interval.ms=200",
                        "group.share.heartbeat.interval.ms=200",
                        "group.initial.rebalance.delay.ms=0",
                        "group.consumer.min.heartbeat.interval.ms=200",
                        "group.consumer.heartbeat.interval.ms=200",
                        "auto.leader.rebalance.enable=false",
                        "broker.heartbeat.interval.ms=500",
                        "broker.session.timeout.ms=6000",
                        "initial.broker.registration.timeout.ms=" + TIMEOUT.toMillis(),
                        "replica.high.watermark.checkpoint.interval.ms=200",
                        "highwater.cluster.id=" + CLUSTER_ID)
                .settings(moreSettings.toArray(String[]::new)));
    }

    /** Creates a topic with one partition; its first replica is the leader. */
    public void createTopic(String name, List<Integer> replicas) throws ExecutionException, InterruptedException {
        admin().createTopics(List.of(new NewTopic(name, Map.of(0, replicas))))
                .all()
                .get();
    }

    public TopicPartitionInfo described(String topic) {
        return Clients.described(admin(), topic).get(0);
    }

    /** Moves the partition to these replicas, the first of which becomes leader. */
    public void move(String topic, List<Integer> replicas) throws ExecutionException, InterruptedException {
        admin().alterPartitionReassignments(
                        Map.of(partition(topic), Optional.of(new NewPartitionReassignment(replicas))))
                .all()
                .get();
        eventually()
                .until(() -> admin().listPartitionReassignments()
                        .reassignments()
                        .get()
                        .isEmpty());
        awaitAllInSync(topic);
        electPreferredLeader(topic);
    }

    /** Makes the first replica leader. */
    public void electPreferredLeader(String topic) throws ExecutionException, InterruptedException {
        int preferred = replicas(topic).get(0);
        if (leader(topic) != preferred) {
            admin().electLeaders(ElectionType.PREFERRED, Set.of(partition(topic)))
                    .all()
                    .get();
        }
        eventually().until(() -> leader(topic) == preferred);
    }

    public int leader(String topic) {
        Node leader = described(topic).leader();
        return leader == null ? Node.noNode().id() : leader.id();
    }

    public List<Integer> replicas(String topic) {
        return described(topic).replicas().stream().map(Node::id).toList();
    }

    public void awaitAllInSync(String topic) {
        eventually()
                .until(() -> described(topic).isr().size()
                        == described(topic).replicas().size());
    }

    public void awaitLeaderOtherThan(String topic, int id) {
        eventually().until(() -> leader(topic) >= 0 && leader(topic) != id);
    }

    /** Waits until all replicas are in sync, have the same bytes and the same high watermark. */
    public void awaitEqualReplicas(String topic) {
        awaitAllInSync(topic);
        eventually().untilAsserted(() -> {
            long committed = committed(topic);
            byte[] first = log(replicas(topic).get(0), topic);
            for (int id : replicas(topic)) {
                assertThat(log(id, topic))
                        .as("bytes of %s at %d", topic, id)
                        .hasSize(first.length)
                        .isEqualTo(first);
                assertThat(highWatermark(id, topic))
                        .as("high watermark of %s at %d", topic, id)
                        .isEqualTo(committed);
            }
        });
    }

    public static ConditionFactory eventually() {
        return await().atMost(TIMEOUT);
    }

    private long committed(String topic) throws ExecutionException, InterruptedException {
        return admin().listOffsets(Map.of(partition(topic), OffsetSpec.latest()))
                .partitionResult(partition(topic))
                .get()
                .offset();
    }

    private byte[] log(int id, String topic) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Stream<Path> files = Files.list(data(id).resolve(topic + "-0"))) {
            for (Path file : files.filter(each -> each.toString().endsWith(".log"))
                    .sorted()
                    .toList()) {
                bytes.writeBytes(Files.readAllBytes(file));
            }
        }
        return bytes.toByteArray();
    }

    /** The checkpointed high watermark; -1 if there is none. */
    private long highWatermark(int id, String topic) throws IOException {
        return Files.readAllLines(data(id).resolve("replication-offset-checkpoint")).stream()
                .filter(line -> line.startsWith(topic + " 0 "))
                .mapToLong(line -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1)))
                .findFirst()
                .orElse(-1);
    }

    private static TopicPartition partition(String topic) {
        return new TopicPartition(topic, 0);
    }
}
