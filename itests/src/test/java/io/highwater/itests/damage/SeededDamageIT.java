package io.highwater.itests.damage;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.MixedCluster;
import io.highwater.itests.rig.Program;
import io.highwater.storage.damage.KnownDamage;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Damages one or two of three replicas of each log under load, again and again. {@code -Dhighwater.damages=500} and
 * {@code -Dseed=N} choose how often and where.
 */
@Tag("long")
class SeededDamageIT {
    private static final int DAMAGES = Integer.getInteger("highwater.damages", 30);
    private static final List<Integer> BROKERS = List.of(1, 2, 3);
    private static final List<String> PLAIN =
            IntStream.range(0, 9).mapToObj(i -> "plain" + i).toList();
    private static final String COMPACTED = "compacted";
    private static final List<String> WRITTEN =
            Stream.concat(PLAIN.stream(), Stream.of(COMPACTED)).toList();
    private static final List<String> ALL = Stream.concat(
                    WRITTEN.stream(), Stream.of("__consumer_offsets", "__transaction_state"))
            .toList();
    private static final TopicPartition CONSUMED = new TopicPartition(COMPACTED, 0);
    private static final String PADDING = " ".repeat(1_000);
    private static final int KEYS = 50;
    private static final int KILL_EVERY_ROUNDS = 8;

    private final Random random = new Random(Long.getLong("seed", 1));
    private final List<Integer> committed = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> seeded = new TreeMap<>();
    private final CountDownLatch ended = new CountDownLatch(1);

    /** Highwater's nodes, until their first kill. They return as processes. */
    private final Map<Integer, InJvmNode> inJvm = new HashMap<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void allIsRepairedAndNothingIsLost() throws Exception {
        run(Program.HIGHWATER);
    }

    @Test
    void kafkaBrokersServeAsTheHealthyPeers() throws Exception {
        run(Program.KAFKA);
    }

    private void run(Program peers) throws Exception {
        List<Integer> ours = peers == Program.HIGHWATER ? BROKERS : List.of(1);
        try (MixedCluster cluster = MixedCluster.withOnlyKafkaStarted(
                directory,
                List.of(Program.HIGHWATER, peers, peers),
                "log.roll.ms=5000",
                "log.cleaner.backoff.ms=5000",
                "log.cleaner.dedupe.buffer.size=4194304",
                "replica.fetch.backoff.ms=100",
                "highwater.scrub.interval.ms=2000",
                "highwater.scrub.bytes.per.second=1000000000")) {
            ours.forEach(id -> inJvm.put(id, new InJvmNode(cluster.node(id))));
            inJvm.values().forEach(InJvmNode::start);
            inJvm.values().forEach(InJvmNode::awaitServing);
            MixedCluster.eventually()
                    .until(() -> cluster.admin().describeCluster().nodes().get().size() == BROKERS.size());
            createTopics(cluster);
            Background<Void> load = new Background<>(() -> write(cluster.servers()));
            try {
                MixedCluster.eventually()
                        .until(() -> (committed.size() > 1
                                && SeededDamage.segments(replica(cluster, 1, "__consumer_offsets"))
                                                .size()
                                        > 2));
                for (int round = 1, count = 0; count < DAMAGES; round++) {
                    count += damageAndAwaitRepair(cluster, ours, round % KILL_EVERY_ROUNDS == 0);
                    System.out.println(count + " damages repaired, " + committed.size() + " transactions committed");
                }
            } finally {
                ended.countDown();
            }
            load.result();

            PLAIN.forEach(cluster::awaitEqualReplicas);
            for (int id : ours) {
                assertServesAll(cluster, id);
            }
            System.out.println("Peers " + peers + ": " + seeded);
        } finally {
            inJvm.values().forEach(InJvmNode::close);
        }
    }

    private static void createTopics(MixedCluster cluster) throws Exception {
        cluster.admin()
                .createTopics(WRITTEN.stream()
                        .map(topic -> new NewTopic(topic, Map.of(0, ledBy(1 + WRITTEN.indexOf(topic) % 3)))
                                .configs(Map.of("cleanup.policy", topic.equals(COMPACTED) ? "compact" : "delete")))
                        .toList())
                .all()
                .get();
    }

    /** Each transaction writes its number to all topics, and as a group's offset. Every third is aborted. */
    @SuppressWarnings("removal") // a group without members
    private Void write(String servers) throws InterruptedException {
        try (var producer = Clients.producer(
                servers,
                Map.of("transactional.id", "writer", "max.block.ms", "300000", "transaction.timeout.ms", "300000"))) {
            producer.initTransactions();
            for (int number = 0; !ended.await(100, TimeUnit.MILLISECONDS); number++) {
                producer.beginTransaction();
                for (String topic : WRITTEN) {
                    var unused = producer.send(new ProducerRecord<>(topic, "key" + number % KEYS, number + PADDING));
                }
                producer.sendOffsetsToTransaction(
                        Map.of(CONSUMED, new OffsetAndMetadata(number)), new ConsumerGroupMetadata("readers"));
                producer.flush();
                if (number % 3 == 2) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    committed.add(number);
                }
            }
        }
        return null;
    }

    private int damageAndAwaitRepair(MixedCluster cluster, List<Integer> ours, boolean kills) throws Exception {
        cluster.admin().electLeaders(ElectionType.PREFERRED, null).partitions().get();
        List<SeededDamage> damages = new ArrayList<>();
        for (String topic : ALL) {
            List<Integer> victims = new ArrayList<>(ours);
            Collections.shuffle(victims, random);
            int leader = cluster.leader(topic);
            double place = random.nextDouble();
            for (int id : victims.subList(0, Math.min(ours.size(), 1 + random.nextInt(2)))) {
                SeededDamage damage = SeededDamage.in(
                                replica(cluster, id, topic), random.nextBoolean() ? place : random.nextDouble(), random)
                        .orElse(null);
                if (damage != null && damage.isStillValid(!PLAIN.contains(topic))) {
                    count("still valid after " + damage.sort());
                } else if (damage != null) {
                    damages.add(damage);
                    count(damage.sort(), id == leader ? "leader" : "follower", topic.replaceAll("\\d", ""));
                }
            }
        }
        if (kills && !damages.isEmpty()) {
            int id = ours.get(random.nextInt(ours.size()));
            awaitGone(damages.subList(0, 1));
            InJvmNode first = inJvm.remove(id);
            if (first == null) {
                cluster.node(id).kill();
            } else {
                first.kill();
            }
            cluster.node(id).start();
        }
        awaitGone(damages);
        for (String topic : ALL) {
            for (int id : ours) {
                MixedCluster.eventually()
                        .until(
                                () -> KnownDamage.open(replica(cluster, id, topic), List.of(KnownDamage.FILE_NAME))
                                        .list(),
                                List::isEmpty);
            }
            cluster.awaitAllInSync(topic);
        }
        return damages.size();
    }

    private void count(String... sorts) {
        Stream.of(sorts).forEach(sort -> seeded.merge(sort, 1, Integer::sum));
    }

    private static void awaitGone(List<SeededDamage> damages) {
        for (SeededDamage damage : damages) {
            MixedCluster.eventually()
                    .atMost(Duration.ofMinutes(1))
                    .alias(damage.toString())
                    .until(damage::isGone);
        }
    }

    private void assertServesAll(MixedCluster cluster, int id) throws Exception {
        leadAll(cluster, id);
        for (String topic : PLAIN) {
            assertThat(read(cluster, topic)).as("%s at broker %d", topic, id).isEqualTo(committed);
        }
        assertThat(table(read(cluster, COMPACTED))).isEqualTo(table(committed));
        assertThat(cluster.admin()
                        .listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get()
                        .get(CONSUMED)
                        .offset())
                .isEqualTo((long) committed.get(committed.size() - 1));
        assertThat(cluster.admin()
                        .describeTransactions(List.of("writer"))
                        .description("writer")
                        .get()
                        .state()
                        .toString())
                .startsWith("Complete");
    }

    private static void leadAll(MixedCluster cluster, int id) throws Exception {
        Admin admin = cluster.admin();
        admin.alterPartitionReassignments(ALL.stream()
                        .collect(Collectors.toMap(
                                topic -> new TopicPartition(topic, 0),
                                topic -> Optional.of(new NewPartitionReassignment(ledBy(id))))))
                .all()
                .get();
        MixedCluster.eventually().until(() -> {
            admin.electLeaders(ElectionType.PREFERRED, null).partitions().get();
            return admin.describeTopics(ALL).allTopicNames().get().values().stream()
                    .map(topic -> topic.partitions().get(0))
                    .allMatch(each -> each.isr().size() == BROKERS.size()
                            && each.leader() != null
                            && each.leader().id() == id);
        });
    }

    private static List<Integer> read(MixedCluster cluster, String topic) {
        return Clients.readCommittedValues(cluster.servers(), topic).stream()
                .map(value -> Integer.valueOf(value.strip()))
                .toList();
    }

    private static Map<Integer, Integer> table(List<Integer> numbers) {
        return numbers.stream()
                .collect(Collectors.toMap(number -> number % KEYS, number -> number, (older, newer) -> newer));
    }

    private static List<Integer> ledBy(int id) {
        return Stream.concat(Stream.of(id), BROKERS.stream()).distinct().toList();
    }

    private static Path replica(MixedCluster cluster, int id, String topic) {
        return cluster.data(id).resolve(topic + "-0");
    }
}
