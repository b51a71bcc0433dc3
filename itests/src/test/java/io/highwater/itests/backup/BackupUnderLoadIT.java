package io.highwater.itests.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.backup.RestoredNodes.Quorum;
import io.highwater.itests.rig.Background;
import io.highwater.itests.rig.Clients;
import io.highwater.itests.rig.NodeProcess;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.soak.Conditions;
import io.highwater.tiering.store.SeaweedFs;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.utils.Utils;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three brokers are backed up to SeaweedFS under {@link Tellers} and {@link BalanceJob}, while leaders are killed. Then all
 * disks are deleted. {@code -Dhighwater.backups=20} makes more backups, and tries both kinds of quorum with each size.
 */
@Tag("long")
class BackupUnderLoadIT {
    private static final int FEW_BACKUPS = 3;
    private static final int BACKUPS = Integer.getInteger("highwater.backups", FEW_BACKUPS);
    private static final int BROKERS = 3;

    /** A kill comes so long after the start of a backup, at most. */
    private static final int MAX_KILL_DELAY_MS = 400;

    private static final List<String> TOPICS = List.of(
            Tellers.TOPIC, Topic.TRANSACTION_STATE_TOPIC_NAME, Topic.GROUP_METADATA_TOPIC_NAME, BalanceJob.CHANGELOG);

    /** @param committed before the backup began */
    private record Backup(String id, List<Row> committed) {}

    private static final List<Backup> backups = new ArrayList<>();
    private static SeaweedFs s3;
    private static BackupCommands commands;
    private static Set<String> aborted;

    @TempDir
    Path directory;

    @BeforeAll
    static void backUpAndDeleteAllDisks(@TempDir Path directory) throws Exception {
        s3 = SeaweedFs.startIn(directory.resolve("s3"));
        commands = BackupCommands.ofBucket(s3.address("backups"), SeaweedFs.KEY_ID, SeaweedFs.SECRET_KEY);
        Path original = directory.resolve("original");
        try (ProcessCluster cluster = original(original)) {
            cluster.nodes().forEach(node -> node.addSettings(commands.store()));
            cluster.nodes().forEach(node -> node.start("--format"));
            cluster.awaitBrokers(cluster.admin());
            cluster.admin()
                    .createTopics(Stream.of(Tellers.TOPIC, BalanceJob.OUTPUT)
                            .map(name -> new NewTopic(name, Tellers.PARTITIONS, (short) BROKERS))
                            .toList())
                    .all()
                    .get();
            try (Tellers tellers = new Tellers(cluster.servers());
                    BalanceJob job = new BalanceJob(cluster.servers(), original.resolve("state"))) {
                backUpWhileLeadersDie(cluster, tellers, job);
                aborted = tellers.aborted();
            }
        }
        Utils.delete(original.toFile());
    }

    @AfterAll
    static void stopServer() {
        s3.close();
    }

    @Test
    void eachBackupHasWholeTransfersAndAllThatWereCommittedBeforeIt() throws Exception {
        assertThat(commands.ids()).containsAll(backups.stream().map(Backup::id).toList());
        assertThat(aborted).isNotEmpty();
        for (Backup backup : backups) {
            try (RestoredNodes restored = restore(backup, backup.id(), 1, Quorum.STATIC)) {
                restored.startHighwater();

                Books books = Books.of(restored);

                System.out.printf(
                        "%s has %d entries and %d balances; %d entries were committed before it%n",
                        backup.id(),
                        books.transfers().size(),
                        books.balances().size(),
                        backup.committed().size());
                books.assertConsistent();
                books.assertHas(backup.committed());
                books.assertHasNoneOf(aborted);
            }
        }
    }

    @ParameterizedTest(name = "{0} nodes, {1}")
    @MethodSource("shapesForHighwater")
    void theApplicationGoesOnToTheRightResult(int size, Quorum quorum) throws Exception {
        try (RestoredNodes restored = restore(last(), "highwater", size, quorum)) {
            restored.startHighwater();
            restored.finish(last().id());

            List<Row> committedLater;
            try (Tellers tellers = new Tellers(restored.servers());
                    BalanceJob job = new BalanceJob(restored.servers(), directory.resolve("state"))) {
                job.awaitProgress();
                tellers.awaitCommits();
                tellers.finish();
                committedLater = tellers.committed();
                Awaitility.await().untilAsserted(() -> {
                    int balances = countCommitted(restored, BalanceJob.OUTPUT);
                    assertThat(balances).isEqualTo(countCommitted(restored, Tellers.TOPIC));
                });
            }

            Books books = Books.of(restored);
            books.assertConsistent();
            books.assertHas(last().committed());
            books.assertHas(committedLater);
            books.assertHasNoneOf(aborted);
            assertThat(books.balances().size()).isEqualTo(books.transfers().size());
            assertThat(books.state().values().stream()
                            .mapToLong(row -> BalanceJob.balanceOf(row.value()))
                            .sum())
                    .as("the sum of all accounts")
                    .isZero();
        }
    }

    @ParameterizedTest(name = "{0} nodes, {1}")
    @MethodSource("shapesForKafka")
    void kafkaServesTheSameRecordsAndOffsets(int size, Quorum quorum) throws Exception {
        try (RestoredNodes highwater = restore(last(), "highwater", 1, Quorum.STATIC);
                RestoredNodes kafka = restore(last(), "kafka", size, quorum)) {
            highwater.startHighwater();

            kafka.startKafka();

            Books books = Books.of(kafka);
            books.assertHas(last().committed());
            assertThat(books.offsets()).isNotEmpty();
            assertThat(books).isEqualTo(Books.of(highwater));
        }
    }

    static Stream<Arguments> shapesForHighwater() {
        return shapes(Quorum.STATIC, Quorum.DYNAMIC);
    }

    static Stream<Arguments> shapesForKafka() {
        return shapes(Quorum.DYNAMIC, Quorum.STATIC);
    }

    private static Stream<Arguments> shapes(Quorum first, Quorum second) {
        return Stream.of(
                        Arguments.of(BROKERS, first),
                        Arguments.of(1, second),
                        Arguments.of(BROKERS, second),
                        Arguments.of(1, first))
                .limit(BACKUPS > FEW_BACKUPS ? 4 : 2);
    }

    private static ProcessCluster original(Path directory) {
        return ProcessCluster.in(directory)
                .nodes(BROKERS, Program.HIGHWATER)
                .javaOptions(SeaweedFs.JVM_OPTION)
                .settings(
                        "highwater.cluster.id=" + ProcessCluster.CLUSTER_ID,
                        "default.replication.factor=" + BROKERS,
                        "min.insync.replicas=2",
                        "offsets.topic.num.partitions=" + BROKERS,
                        "transaction.state.log.num.partitions=" + BROKERS,
                        "group.min.session.timeout.ms=1000",
                        "group.initial.rebalance.delay.ms=0",
                        "log.cleaner.backoff.ms=100",
                        "log.cleaner.dedupe.buffer.size=4194304",
                        "log.initial.task.delay.ms=200",
                        "log.retention.check.interval.ms=200",
                        "log.segment.delete.delay.ms=0")
                .build();
    }

    /** Of three backups, one meets a kill, one begins just after a kill, and one has all brokers. None waits for a restart. */
    private static void backUpWhileLeadersDie(ProcessCluster cluster, Tellers tellers, BalanceJob job)
            throws Exception {
        long seed = Long.getLong("seed", System.currentTimeMillis());
        System.out.println("kills by -Dseed=" + seed);
        Random random = new Random(seed);
        for (int number = 0; number < BACKUPS; number++) {
            cluster.nodes().stream().filter(node -> !node.isRunning()).forEach(NodeProcess::start);
            job.awaitProgress();
            TOPICS.forEach(topic -> Conditions.awaitIsr(cluster.admin(), topic, BROKERS));
            cluster.admin()
                    .electLeaders(ElectionType.PREFERRED, null)
                    .partitions()
                    .get();
            tellers.awaitCommits();
            NodeProcess leader = someLeader(cluster, random);
            if (number % 3 == 2) {
                leader.kill();
            }
            List<Row> committed = tellers.committed();
            Background<String> backup = new Background<>(() -> BackupCommands.backUp(cluster.servers()));
            if (number % 3 == 1) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(random.nextInt(MAX_KILL_DELAY_MS)));
                leader.kill();
            }
            backups.add(new Backup(backup.result(), committed));
            tellers.slowDown();
        }
    }

    private static NodeProcess someLeader(ProcessCluster cluster, Random random) {
        var partitions = Clients.described(cluster.admin(), TOPICS.get(random.nextInt(TOPICS.size())));
        return cluster.node(
                partitions.get(random.nextInt(partitions.size())).leader().id());
    }

    private RestoredNodes restore(Backup backup, String name, int size, Quorum quorum) {
        RestoredNodes restored = new RestoredNodes(directory.resolve(name), size, quorum, commands);
        restored.restore(backup.id());
        return restored;
    }

    private static int countCommitted(ProcessCluster cluster, String topic) {
        return Clients.readCommitted(cluster.servers(), topic).size();
    }

    private static Backup last() {
        return backups.get(backups.size() - 1);
    }
}
