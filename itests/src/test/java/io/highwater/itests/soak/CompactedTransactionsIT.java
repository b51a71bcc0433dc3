package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.soak.CommittedKeys.Entry;
import io.highwater.itests.soak.CommittedKeys.Read;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three nodes with the threads of 16 cores serve transactions on a compacted topic with small segments, while leaders
 * are elected and killed. Java and librdkafka read it from the start again and again, and {@link CommittedKeys} checks
 * each read. {@code -Dhighwater.compacted.minutes} sets the duration, by default 20. Needs kcat. A failure leaves the
 * nodes' files.
 */
@Tag("long")
@Tag("soak")
class CompactedTransactionsIT {
    private static final String TOPIC = "balances";
    private static final String SERVES = "serves after";
    private static final int PARTITIONS = 3;
    private static final int PRODUCERS = 3;
    private static final int KEYS_PER_PRODUCER = 500;
    private static final int RECORDS_PER_TRANSACTION = 10;
    private static final int ELECTIONS_PER_KILL = 15;

    // These pauses keep the load at about half a core.
    private static final long WRITE_PAUSE_MS = 250;
    private static final long READ_PAUSE_MS = 800;
    private static final long ELECTION_PAUSE_MS = 3_000;

    /** Longer than any read or outage, so that no commit fails and no reader misses a marker. */
    private static final String LONG_MS = Long.toString(2 * CommittedReads.TIMEOUT.toMillis());

    private final CommittedKeys committed = new CommittedKeys();
    private final Map<String, Long> counts = new ConcurrentSkipListMap<>();
    private final CountDownLatch end = new CountDownLatch(1);
    private final List<Background<Void>> workers = new ArrayList<>();

    private interface Work {
        void run() throws Exception;
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.DAYS)
    void consumersGetTheLastCommittedValueOfEachKeyAndNothingAborted(
            @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                .nodes(3, Program.HIGHWATER)
                .timeout(CommittedReads.TIMEOUT)
                .javaOptions("-XX:ActiveProcessorCount=16", "-ea:io.highwater...", "-Dhighwater.log.level=INFO")
                .settings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID, """
                        min.insync.replicas=2
                        auto.leader.rebalance.enable=false
                        transaction.state.log.num.partitions=3
                        log.cleaner.backoff.ms=200
                        log.cleaner.dedupe.buffer.size=4194304
                        """)
                .build()) {
            cluster.nodes().forEach(NodeProcess::format);
            cluster.start();
            createTopic(cluster.admin());
            CommittedReads reads = new CommittedReads(cluster.servers(), TOPIC, PARTITIONS, directory);
            Map<String, Callable<Read>> clients = Map.of("Java", reads::withJava, "librdkafka", reads::withLibrdkafka);

            for (int i = 0; i < PRODUCERS; i++) {
                String id = "producer" + i;
                start(() -> write(cluster.servers(), id));
            }
            clients.forEach((name, client) -> start(() -> read(name, client)));
            start(() -> changeLeaders(cluster));
            runFor(Duration.ofMinutes(Long.getLong("highwater.compacted.minutes", 20)));

            clients.forEach(this::readAllKeys);
            cluster.nodes().forEach(this::countCompactions);
            assertThat(counts).containsKeys("commits", "aborts", "leaders elected", "leaders killed");
            assertThat(counts).containsKeys("Java: reads", "librdkafka: reads").doesNotContainValue(0L);
        } finally {
            counts.forEach((name, count) -> System.out.println(name + ": " + count));
        }
    }

    private static void createTopic(Admin admin) throws Exception {
        Map<String, String> settings = Map.of(
                "cleanup.policy", "compact",
                "internal.segment.bytes", "8192",
                "segment.index.bytes", "4096",
                "min.cleanable.dirty.ratio", "0.001",
                "file.delete.delay.ms", "0",
                "delete.retention.ms", LONG_MS);
        admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3).configs(settings)))
                .all()
                .get();
        awaitInSync(admin);
    }

    /** The first failure ends the run. */
    private void start(Work work) {
        workers.add(new Background<>(() -> {
            try {
                work.run();
                return null;
            } finally {
                end.countDown();
            }
        }));
    }

    private void runFor(Duration duration) throws InterruptedException {
        if (goesOnAfter(duration.toMillis())) {
            end.countDown();
        }
        assertAll(workers.stream().map(worker -> worker::result));
    }

    private boolean goesOnAfter(long pauseMs) throws InterruptedException {
        return !end.await(pauseMs, TimeUnit.MILLISECONDS);
    }

    /** The pause is inside the transaction, so that those of the producers overlap, and span rolls and elections. */
    private void write(String servers, String id) throws Exception {
        try (var producer = Clients.producer(
                servers,
                Map.of(
                        "transactional.id", id,
                        "transaction.timeout.ms", LONG_MS,
                        "delivery.timeout.ms", LONG_MS,
                        "max.block.ms", LONG_MS))) {
            producer.initTransactions();
            boolean goesOn = true;
            for (long number = 0; goesOn; number++) {
                boolean commits = ThreadLocalRandom.current().nextInt(3) > 0;
                producer.beginTransaction();
                List<Entry> entries = send(producer, id, (commits ? "committed-" : "aborted-") + number);
                goesOn = goesOnAfter(ThreadLocalRandom.current().nextLong(2 * WRITE_PAUSE_MS));
                if (commits) {
                    committed.beforeCommit(entries);
                    producer.commitTransaction();
                } else {
                    producer.abortTransaction();
                }
                count(commits ? "commits" : "aborts", 1);
            }
        }
    }

    private static List<Entry> send(KafkaProducer<String, String> producer, String id, String value) throws Exception {
        List<String> keys = Stream.generate(
                        () -> id + "-" + ThreadLocalRandom.current().nextInt(KEYS_PER_PRODUCER))
                .limit(RECORDS_PER_TRANSACTION)
                .toList();
        var sent = keys.stream()
                .map(key -> producer.send(new ProducerRecord<>(TOPIC, key, value)))
                .toList();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            RecordMetadata stored = sent.get(i).get();
            entries.add(new Entry(stored.partition(), stored.offset(), keys.get(i), value));
        }
        return entries;
    }

    private void read(String name, Callable<Read> client) throws Exception {
        while (goesOnAfter(READ_PAUSE_MS)) {
            count(name + ": last values checked", committed.check(name, client.call()));
            count(name + ": reads", 1);
        }
    }

    /** A commit returns before its markers are written, so the first read may end too soon. A wrong one fails. */
    private void readAllKeys(String name, Callable<Read> client) {
        Read last = await(name + " reads all keys")
                .until(client, read -> committed.check(name, read) == committed.keyCount());
        count(name + ": keys of the last read", committed.keyCount());
        count(
                name + ": committed records compacted away",
                committed.recordCount() - last.entries().size());
    }

    private void changeLeaders(ProcessCluster cluster) throws Exception {
        Admin admin = cluster.admin();
        for (int step = 0; goesOnAfter(ELECTION_PAUSE_MS); step++) {
            awaitInSync(admin);
            TopicPartition partition = new TopicPartition(TOPIC, step % PARTITIONS);
            int leader = await("a leader")
                    .until(
                            () -> Clients.described(admin, TOPIC)
                                    .get(partition.partition())
                                    .leader(),
                            Objects::nonNull)
                    .id();
            if (step % (ELECTIONS_PER_KILL + 1) == 2) {
                cluster.node(leader).kill();
                count("leaders killed", 1);
                cluster.node(leader).start();
                await("the restart").until(cluster.node(leader)::consoleSinceStart, log -> log.contains(SERVES));
            } else {
                electNext(admin, partition, leader);
            }
        }
    }

    /** On a busy machine, the controller can refuse because that replica has just left the ISR. */
    private void electNext(Admin admin, TopicPartition partition, int leader) throws InterruptedException {
        List<Integer> replicas = new ArrayList<>(List.of(1, 2, 3));
        Collections.rotate(replicas, -leader);
        try {
            admin.alterPartitionReassignments(Map.of(partition, Optional.of(new NewPartitionReassignment(replicas))))
                    .all()
                    .get();
            admin.electLeaders(ElectionType.PREFERRED, Set.of(partition)).all().get();
            count("leaders elected", 1);
        } catch (ExecutionException e) {
            assertThat(e).hasCauseInstanceOf(RetriableException.class);
            count("elections refused with " + e.getCause().getClass().getSimpleName(), 1);
        }
    }

    private static void awaitInSync(Admin admin) {
        await("all replicas are in sync").ignoreExceptions().until(() -> {
            Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .get();
            return topics.contains(TOPIC)
                    && topics.stream()
                            .flatMap(topic -> Clients.described(admin, topic).stream())
                            .allMatch(
                                    each -> each.isr().size() == each.replicas().size());
        });
    }

    private void countCompactions(NodeProcess node) {
        String log = node.console();
        assertThat(node.isRunning()).as("node %d runs", node.id()).isTrue();
        assertThat(log.lines().filter(line -> line.contains("AssertionError"))).isEmpty();
        count(
                "compactions",
                log.lines()
                        .filter(line -> line.contains(TOPIC) && line.contains("compacted up to"))
                        .count());
    }

    private static ConditionFactory await(String what) {
        return Conditions.await(what).atMost(CommittedReads.TIMEOUT).pollInSameThread();
    }

    private void count(String name, long more) {
        counts.merge(name, more, Long::sum);
    }
}
