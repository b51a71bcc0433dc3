package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.cli.CommandRun;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.metadata.PartitionChangeRecord;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real processes under transactional load, with a consumer group: brokers come, go and die, and no client notices. */
@Tag("long")
@Tag("soak")
@NullUnmarked
class ResizedClusterIT {
    private static final String TOPIC = "accounts";
    private static final int PARTITIONS = 8;
    private static final int TELLERS = 2;

    /** Slow enough for a kill in the middle. */
    private static final String SETTINGS = """
            min.insync.replicas=2
            offsets.topic.num.partitions=4
            transaction.state.log.num.partitions=4
            highwater.balance.max.moves=2
            highwater.balance.bytes.per.second=2000000
            highwater.balance.disk.max.percent=100
            highwater.balance.dead.after.ms=10000
            leader.imbalance.check.interval.seconds=1
            group.initial.rebalance.delay.ms=0
            """;

    private final CyclicBarrier pause = new CyclicBarrier(TELLERS + 1);
    private final List<Teller> tellers = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final AtomicLong consumed = new AtomicLong();
    private volatile boolean ends;
    private String servers;

    @AfterEach
    void stopClients() {
        ends = true;
        tellers.forEach(Teller::stop);
        pause.reset();
        threads.shutdownNow();
    }

    @Test
    void fromThreeBrokersToFourAndBackAndADeadOneIsReplacedUnasked(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory, SETTINGS);
                Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.servers()))) {
            servers = cluster.servers();
            cluster.awaitBrokers(admin);
            admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS, (short) 3), new NewTopic("bulk", 4, (short) 3)))
                    .all()
                    .get();
            Clients.write(
                    servers,
                    IntStream.range(0, 40)
                            .mapToObj(i -> new ProducerRecord<>("bulk", i % 4, "", "x".repeat(200_000)))
                            .toList(),
                    Map.of());
            List<Future<?>> clients = startClients();

            NodeProcess fourth = cluster.startBroker();
            awaitBrokers(admin, 4);
            runAndKillTheController(cluster, admin, "balance");
            assertThat(replicas(admin)).isEqualTo(Map.of(1, 15L, 2, 15L, 3, 15L, 4, 15L));

            runAndKillTheController(cluster, admin, "drain", "4", "--unregister");
            assertThat(replicas(admin)).isEqualTo(Map.of(1, 20L, 2, 20L, 3, 20L));
            assertThat(highwater("can-stop", "4").exitCode()).isZero();
            fourth.stop();
            await().atMost(Conditions.TIMEOUT)
                    .until(() -> highwater("can-stop", "4").err().contains("There is no broker or voter 4"));

            cluster.node(3).kill();
            cluster.startBrokerInPlaceOf(cluster.node(3));
            admin.incrementalAlterConfigs(Map.of(
                            new ConfigResource(ConfigResource.Type.BROKER, ""),
                            List.of(
                                    new AlterConfigOp(
                                            new ConfigEntry("highwater.balance.auto.enable", "true"),
                                            AlterConfigOp.OpType.SET),
                                    new AlterConfigOp(
                                            new ConfigEntry("highwater.balance.dead.after.ms", "3000"),
                                            AlterConfigOp.OpType.SET))))
                    .all()
                    .get();
            await().atMost(Conditions.TIMEOUT)
                    .untilAsserted(() -> assertThat(replicas(admin)).isEqualTo(Map.of(1, 20L, 2, 20L, 5, 20L)));

            checkClients(admin, clients);
            assertThat(MetadataLog.records(cluster.node(1), PartitionChangeRecord.class))
                    .filteredOn(change -> change.isr() != null)
                    .as("all changes of an ISR")
                    .isNotEmpty()
                    .allMatch(change -> change.isr().size() >= 2);
        }
    }

    private List<Future<?>> startClients() {
        List<Future<?>> clients = new ArrayList<>();
        for (int number = 0; number < TELLERS; number++) {
            tellers.add(new Teller(servers, TOPIC, PARTITIONS, 1_000, number, pause).pacedBy(Duration.ofMillis(200)));
            clients.add(threads.submit(tellers.get(number)));
        }
        clients.add(threads.submit(this::consume));
        await().atMost(Conditions.TIMEOUT).until(() -> consumed.get() > 0);

        return clients;
    }

    private void checkClients(Admin admin, List<Future<?>> clients) throws Exception {
        tellers.forEach(Teller::pause);
        pause.await(Conditions.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        try (Audit audit = new Audit(admin, servers, TOPIC, PARTITIONS)) {
            audit.check(tellers);
        }
        long committed =
                tellers.stream().mapToLong(teller -> teller.committed.size()).sum();
        await().atMost(Conditions.TIMEOUT).until(() -> consumed.get() >= 2 * committed);
        assertThat(clients).noneMatch(Future::isDone);
        assertThat(tellers).allSatisfy(teller -> assertThat(teller.failures).isEmpty());

        assertThat(Clients.readValues(servers, "bulk")).hasSize(40);
        System.out.println("transfers committed while the cluster changed: " + committed);
    }

    private void runAndKillTheController(SoakCluster cluster, Admin admin, String... command) throws Exception {
        Future<CommandRun> run = threads.submit(() -> highwater(command));
        await().atMost(Conditions.TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> run.isDone()
                        || !admin.listPartitionReassignments()
                                .reassignments()
                                .get()
                                .isEmpty());
        NodeProcess controller = cluster.nodes()
                .get(admin.describeMetadataQuorum().quorumInfo().get().leaderId() - 1);
        controller.kill();
        assertThat(run).as("the command when the controller dies").isNotDone();
        controller.start();

        CommandRun ended = run.get(2 * Conditions.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertThat(ended.exitCode()).as(ended.toString()).isZero();
        awaitBrokers(admin, 4);
        // The restarted broker leads again.
        await().atMost(Conditions.TIMEOUT)
                .ignoreExceptions()
                .until(() -> partitions(admin).values().stream()
                        .allMatch(each ->
                                each.isr().size() == 3 && each.replicas().get(0).equals(each.leader())));
    }

    private void consume() {
        try (var consumer = Clients.consumer(
                servers,
                Map.of("group.id", "audit", "isolation.level", "read_committed", "auto.commit.interval.ms", "200"))) {
            consumer.subscribe(List.of(TOPIC));
            while (!ends) {
                consumed.addAndGet(consumer.poll(Duration.ofMillis(100)).count());
            }
        }
    }

    private CommandRun highwater(String... words) {
        return CommandRun.of(Stream.concat(Stream.of(words), Stream.of("--bootstrap-server", servers))
                .toArray(String[]::new));
    }

    private static void awaitBrokers(Admin admin, int count) {
        await().atMost(Conditions.TIMEOUT)
                .ignoreExceptions()
                .until(() -> admin.describeCluster().nodes().get().size() == count);
    }

    private static Map<Integer, Long> replicas(Admin admin) throws Exception {
        return partitions(admin).values().stream()
                .flatMap(partition -> partition.replicas().stream())
                .collect(Collectors.groupingBy(Node::id, Collectors.counting()));
    }

    private static Map<String, TopicPartitionInfo> partitions(Admin admin) throws Exception {
        Map<String, TopicPartitionInfo> all = new HashMap<>();
        admin.describeTopics(List.of(TOPIC, "bulk", "__consumer_offsets", "__transaction_state"))
                .allTopicNames()
                .get()
                .forEach((name, topic) ->
                        topic.partitions().forEach(each -> all.put(name + "-" + each.partition(), each)));
        return all;
    }
}
