package io.highwater.benchmark.network;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.toMap;

import io.highwater.benchmark.nodes.MeasuredTopic;
import io.highwater.benchmark.nodes.OpenClients;
import io.highwater.benchmark.nodes.Poll;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** The topic of one run of an {@link Outage}. All its partitions have the same replicas. */
final class OutageTopic {
    static final int PARTITIONS = 12;

    private final ClusterAdmin cluster;
    private final Admin admin;
    private final String name;
    private final List<TopicPartition> partitions;

    OutageTopic(ClusterAdmin cluster, String name, List<Integer> replicas) throws Exception {
        this.cluster = cluster;
        this.name = name;
        admin = cluster.admin();
        partitions = new MeasuredTopic(admin, name, PARTITIONS).partitions();
        cluster.create(
                new NewTopic(name, partitions.stream().collect(toMap(TopicPartition::partition, each -> replicas))));
    }

    String name() {
        return name;
    }

    void reassign(List<Integer> replicas) throws Exception {
        var target = Optional.of(new NewPartitionReassignment(replicas));
        Poll.until("the reassignment to " + replicas, () -> {
            admin.alterPartitionReassignments(partitions.stream().collect(toMap(each -> each, each -> target)))
                    .all()
                    .get();
            return true;
        });
        await(
                "the replicas " + replicas,
                each -> each.replicas().size() == replicas.size()
                        && each.replicas().get(0).id() == replicas.get(0));
    }

    /** The broker must be the first replica. */
    void elect(int leader) throws Exception {
        Poll.until("broker " + leader + " to lead", () -> {
            admin.electLeaders(ElectionType.PREFERRED, Set.copyOf(partitions))
                    .partitions()
                    .get();
            Thread.sleep(100);
            return isLedBy(leader);
        });
    }

    boolean isLedBy(int leader) throws Exception {
        return ClusterAdmin.ask("the leaders", () -> cluster.describe(name)).stream()
                .allMatch(each -> each.leader() != null && each.leader().id() == leader);
    }

    void awaitInSync(int replicas) throws Exception {
        await(replicas + " replicas to be in sync", each -> each.isr().size() == replicas);
    }

    /** By key, the numbers in each partition. First it commits what was written with {@code acks=1}. */
    Map<String, List<List<Integer>>> read(OpenClients clients) throws Exception {
        Producer<byte[], byte[]> producer = clients.producer(Map.of("acks", "all"));
        List<Future<RecordMetadata>> ends = partitions.stream()
                .map(each -> producer.send(new ProducerRecord<>(name, each.partition(), null, null)))
                .toList();
        Consumer<byte[], byte[]> consumer =
                clients.consumer(Map.of("fetch.max.wait.ms", 50, "max.poll.records", 50_000));
        consumer.assign(partitions);
        partitions.forEach(each -> consumer.seek(each, 0));
        Map<String, List<List<Integer>>> stored = new HashMap<>();
        for (TopicPartition partition : partitions) {
            long end = ends.get(partition.partition()).get().offset();
            Poll.until("the records of " + partition, () -> {
                if (consumer.position(partition) > end) {
                    return true;
                }
                poll(consumer, stored);
                return false;
            });
        }
        return stored;
    }

    /** Does not wait for the result, because no run uses the name again. */
    void delete() {
        var unused = admin.deleteTopics(List.of(name));
    }

    private static void poll(Consumer<byte[], byte[]> consumer, Map<String, List<List<Integer>>> stored) {
        for (var record : consumer.poll(Duration.ofMillis(100))) {
            if (record.key() != null) {
                stored.computeIfAbsent(
                                new String(record.key(), UTF_8),
                                key -> Stream.<List<Integer>>generate(ArrayList::new)
                                        .limit(PARTITIONS)
                                        .toList())
                        .get(record.partition())
                        .add(Integer.parseInt(new String(record.value(), UTF_8)));
            }
        }
    }

    private void await(String what, Predicate<TopicPartitionInfo> condition) throws Exception {
        Poll.until(what, () -> {
            Thread.sleep(100);
            return cluster.describe(name).stream().allMatch(condition);
        });
    }
}
