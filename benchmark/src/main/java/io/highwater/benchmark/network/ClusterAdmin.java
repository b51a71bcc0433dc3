package io.highwater.benchmark.network;

import static io.highwater.benchmark.nodes.Layout.BROKERS;
import static java.util.stream.Collectors.toMap;

import io.highwater.benchmark.nodes.Poll;
import io.highwater.benchmark.nodes.RoutedCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;

/** Asks a cluster about its state with Kafka's admin client, and puts it in order between trials. */
final class ClusterAdmin {
    static final String TOPIC = "network";

    /** Each order of the three brokers, so that each leads two partitions and each pair has the same load. */
    private static final List<List<Integer>> REPLICAS = List.of(
            List.of(1, 2, 3), List.of(2, 3, 1), List.of(3, 1, 2), List.of(1, 3, 2), List.of(2, 1, 3), List.of(3, 2, 1));

    static final List<TopicPartition> PARTITIONS = IntStream.range(0, REPLICAS.size())
            .mapToObj(partition -> new TopicPartition(TOPIC, partition))
            .toList();

    /** Where the partitions end, and the sum of their leader epochs. */
    record Ends(Map<TopicPartition, Long> offsets, int leaderEpochs) {}

    private final Admin admin;
    private int groups;

    ClusterAdmin(RoutedCluster cluster) {
        // It must not stay with a node that is away.
        admin = cluster.newClients(Map.of(
                        "client.id", "admin",
                        "request.timeout.ms", 2000,
                        "default.api.timeout.ms", 5000,
                        "socket.connection.setup.timeout.ms", 500,
                        "socket.connection.setup.timeout.max.ms", 500))
                .admin();
    }

    Admin admin() {
        return admin;
    }

    void awaitBrokers() throws Exception {
        Poll.until(
                "all brokers to be unfenced",
                () -> admin.describeCluster().nodes().get().size() == BROKERS.size());
    }

    void createTopics() throws Exception {
        awaitBrokers();
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        PARTITIONS.forEach(each -> replicas.put(each.partition(), REPLICAS.get(each.partition())));
        create(new NewTopic(TOPIC, replicas));
        ask(
                "the topic of the groups",
                () -> admin.listConsumerGroupOffsets("none").all().get());
    }

    void create(NewTopic topic) throws Exception {
        ask("the topic", () -> {
            try {
                admin.createTopics(List.of(topic)).all().get();
            } catch (ExecutionException e) {
                if (!(e.getCause() instanceof TopicExistsException)) { // from an attempt that timed out
                    throw e;
                }
            }
            return true;
        });
    }

    int activeController() throws Exception {
        return ask(
                "the active controller",
                () -> admin.describeMetadataQuorum().quorumInfo().get().leaderId());
    }

    /** A new name of a group that this broker coordinates. */
    String newGroupOn(int broker) throws Exception {
        List<TopicPartitionInfo> partitions = ask("the coordinators", () -> describe(Topic.GROUP_METADATA_TOPIC_NAME));
        for (int tries = 0; tries < 100; tries++) {
            String name = "reader-" + groups++;
            TopicPartitionInfo partition = partitions.get(Utils.abs(name.hashCode()) % partitions.size());
            if (partition.replicas().get(0).id() == broker) {
                return name;
            }
        }
        throw new IllegalStateException("broker " + broker + " coordinates no groups: " + partitions);
    }

    Ends ends() throws Exception {
        Map<TopicPartition, OffsetSpec> latest =
                PARTITIONS.stream().collect(toMap(partition -> partition, partition -> OffsetSpec.latest()));
        Map<TopicPartition, ListOffsetsResultInfo> ends = ask(
                "the ends of the partitions",
                () -> admin.listOffsets(latest).all().get());
        return new Ends(
                ends.entrySet().stream()
                        .collect(toMap(Map.Entry::getKey, end -> end.getValue().offset())),
                ends.values().stream()
                        .mapToInt(end -> end.leaderEpoch().orElseThrow())
                        .sum());
    }

    void awaitInSync() throws Exception {
        Poll.until("all replicas to be in sync", () -> {
            Thread.sleep(200);
            return partitions().stream().allMatch(ClusterAdmin::isInSync);
        });
    }

    /** Returns whether all was in order before. */
    boolean restorePreferredLeaders() throws Exception {
        if (ask("the partitions", this::isInOrder)) {
            return true;
        }
        Poll.until("all replicas to be in sync, with their preferred leaders", () -> {
            awaitInSync();
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            return isInOrder();
        });
        return false;
    }

    private boolean isInOrder() throws Exception {
        return partitions().stream()
                .allMatch(each -> isInSync(each) && each.replicas().get(0).equals(each.leader()));
    }

    private static boolean isInSync(TopicPartitionInfo partition) {
        return partition.isr().size() == BROKERS.size();
    }

    private List<TopicPartitionInfo> partitions() throws Exception {
        List<TopicPartitionInfo> all = new ArrayList<>(describe(TOPIC));
        all.addAll(describe(Topic.GROUP_METADATA_TOPIC_NAME));
        return all;
    }

    List<TopicPartitionInfo> describe(String topic) throws Exception {
        return admin.describeTopics(List.of(topic))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
    }

    static <T> T ask(String what, Callable<T> question) throws Exception {
        List<T> answers = new ArrayList<>();
        Poll.until(what, () -> answers.add(question.call()));
        return answers.get(0);
    }
}
