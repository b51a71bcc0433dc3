package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.Poll;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.LogDirDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartitionInfo;

/**
 * A topic with three replicas is on brokers 1 to 3, and is spread over four with each product's own tool, while it gets
 * 1,000 records/s. The measurement begins when the tool has returned, because its start takes CPU from the brokers.
 */
public final class AddBrokerLoad implements MeasuredLoad {
    private static final int PARTITIONS = 12;
    private static final int RECORDS = 240_000;
    private static final int PER_SECOND = 1_000;
    private static final long THROTTLE = 20_000_000;
    private static final long POLL_MS = 200;

    /** Clients find the new leaders in this time. */
    private static final long AFTERWARDS_MS = 2_000;

    private final MeasuredCluster cluster;

    public AddBrokerLoad(MeasuredCluster cluster) {
        this.cluster = cluster;
    }

    /** The same throttle as Kafka's tool is given. */
    public static Map<String, Object> nodeSettings() {
        return Map.of("highwater.balance.bytes.per.second", THROTTLE, "highwater.balance.disk.max.percent", 100);
    }

    @Override
    public Turn turn() throws Exception {
        Map<Integer, List<Integer>> before = new HashMap<>();
        for (int index = 0; index < PARTITIONS; index++) {
            before.put(index, List.of(1 + index % 3, 1 + (index + 1) % 3, 1 + (index + 2) % 3));
        }
        MeasuredTopic topic = cluster.createTopic(
                PARTITIONS, name -> new NewTopic(name, before).configs(Map.of("min.insync.replicas", "2")));
        var writer = new CountingWriter(topic, List.of(cluster.clients().producer(Map.of())), CountingWriter.KIB);
        for (int record = 0; record < RECORDS; record++) {
            writer.send(record % PARTITIONS, () -> {});
        }
        writer.flush();

        startMoves(topic);
        Stopwatch watch = cluster.stopwatch();
        Histogram micros;
        double seconds;
        try (PacedWrites writes = new PacedWrites(writer, PER_SECOND)) {
            awaitMoves(topic);
            seconds = watch.seconds();
            Thread.sleep(AFTERWARDS_MS);
            micros = writes.finish();
        }
        Turn turn = Turn.warm(watch.stop())
                .value("copied, MB", copiedBytes(topic, before) / 1e6)
                .percentile("p99 of writes, ms", micros, 99)
                .value("time, s", seconds);
        writer.verify();
        cluster.clear();
        return turn;
    }

    /** Each turn has counted its records. */
    @Override
    public void verify() {}

    private void startMoves(MeasuredTopic topic) throws Exception {
        if (!cluster.isKafka()) {
            cluster.runTool("balance", "--no-wait");
            return;
        }
        String tool = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand";
        Path topics = Files.writeString(
                cluster.scratch().resolve("topics.json"),
                "{\"version\":1,\"topics\":[{\"topic\":\"" + topic.name() + "\"}]}");
        List<String> plans = cluster
                .runTool(
                        tool, "--generate", "--topics-to-move-json-file", topics.toString(), "--broker-list", "1,2,3,4")
                .stream()
                .filter(line -> line.startsWith("{"))
                .toList();
        Path plan = Files.writeString(cluster.scratch().resolve("plan.json"), plans.get(plans.size() - 1));
        cluster.runTool(
                tool, "--execute", "--reassignment-json-file", plan.toString(), "--throttle", Long.toString(THROTTLE));
    }

    /** Until nothing moves, each broker has its share, and the preferred replicas lead. Kafka's tool elects none. */
    private void awaitMoves(MeasuredTopic topic) throws Exception {
        Poll.until("the moves of " + topic.name(), () -> {
            Thread.sleep(POLL_MS); // more frequent questions would load the brokers
            if (!admin().listPartitionReassignments().reassignments().get().isEmpty()) {
                return false;
            }
            List<TopicPartitionInfo> partitions = describe(topic);
            if (cluster.isKafka()) {
                var unused = admin().electLeaders(ElectionType.PREFERRED, Set.copyOf(topic.partitions()))
                        .partitions()
                        .get();
            } else if (!isEven(partitions)) {
                return false;
            }
            return partitions.stream().allMatch(each -> each.replicas().get(0).equals(each.leader()));
        });
    }

    private static boolean isEven(List<TopicPartitionInfo> partitions) {
        Map<Integer, Long> replicas = partitions.stream()
                .flatMap(each -> each.replicas().stream())
                .collect(Collectors.groupingBy(node -> node.id(), Collectors.counting()));
        Map<Integer, Long> leaders = partitions.stream()
                .collect(Collectors.groupingBy(each -> each.replicas().get(0).id(), Collectors.counting()));
        return replicas.values().stream().allMatch(count -> count == 3 * PARTITIONS / 4)
                && leaders.values().stream().allMatch(count -> count == PARTITIONS / 4);
    }

    /** The size of the logs that are on a broker where they were not before. */
    private double copiedBytes(MeasuredTopic topic, Map<Integer, List<Integer>> before) throws Exception {
        long bytes = 0;
        for (var broker : admin().describeLogDirs(List.of(1, 2, 3, 4))
                .allDescriptions()
                .get()
                .entrySet()) {
            for (LogDirDescription directory : broker.getValue().values()) {
                for (var log : directory.replicaInfos().entrySet()) {
                    List<Integer> old = before.getOrDefault(log.getKey().partition(), List.of());
                    if (log.getKey().topic().equals(topic.name()) && !old.contains(broker.getKey())) {
                        bytes += log.getValue().size();
                    }
                }
            }
        }
        return (double) bytes;
    }

    private List<TopicPartitionInfo> describe(MeasuredTopic topic) throws Exception {
        return admin().describeTopics(List.of(topic.name()))
                .allTopicNames()
                .get()
                .values()
                .iterator()
                .next()
                .partitions();
    }

    /** A new one after each turn. */
    private Admin admin() {
        return cluster.clients().admin();
    }
}
