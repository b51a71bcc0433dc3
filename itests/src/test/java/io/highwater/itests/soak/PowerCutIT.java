package io.highwater.itests.soak;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Real power cuts under load. Each node has an ext4 on a loop device. A cut pauses the nodes, syncs a random part of
 * their files, shuts the file systems down without a flush, kills the nodes, and mounts the file systems again. Each
 * cluster takes the shapes of its size in order, so nothing may be missing until its last shape. The seed decides the
 * victims and the synced files, but not the timing.
 *
 * <p>It needs root, loop devices, {@code perl} and Python's confluent-kafka. After each cut, the nodes start unaided,
 * get in sync, and report no corruption. Each application does new work, and the restarted producers commit at their
 * first attempt. Each surviving producer commits its open transaction, and the next one. {@code read_committed} reaches
 * the end of each partition. It returns each acknowledged commit whole, and no record of a transaction that was aborted
 * or left open. No marker commits the records of two transactions. The job's output and changelog are exact, and no
 * stream thread dies. Replicas have the same record wherever they have one, and all offsets that no cleaner has reached.
 * This includes {@code __transaction_state} and {@code __consumer_offsets}.
 *
 * <p>If each write is flushed, or one of three nodes is cut, no acknowledged record or offset is lost. Otherwise the test
 * only counts the lost plain records. {@code -Dhighwater.cuts.transactions=false} flushes no transactions, and must fail.
 *
 * <p>Each cut prints a line with the seed. {@code -Dhighwater.cuts.seed=N} repeats the random choices, but not the
 * timing, and {@code -Dhighwater.cuts.shapes=ALL_THREE} chooses shapes by a pattern. After a failure, the logs and the
 * disk images stay in the directory that the cluster's first line names.
 */
@Tag("long")
class PowerCutIT {
    private static final int CUTS = Integer.getInteger("highwater.cuts", CutShape.values().length);
    private static final long SEED = Long.getLong("highwater.cuts.seed", new Random().nextInt(1_000_000));

    /** A pattern that chooses shapes by name. */
    private static final String SHAPES = System.getProperty("highwater.cuts.shapes", ".*");

    private static final String FLUSHES_TRANSACTIONS = System.getProperty("highwater.cuts.transactions", "true");

    private static final List<WriteBack> WRITE_BACKS = List.of(WriteBack.values());

    /** Of one shape in one cluster. Each check reads all records, so a cluster must not get old. */
    private static final int MAX_CUTS_IN_A_ROW = WRITE_BACKS.size();

    private static final Map<CutShape, Integer> PASSED = new EnumMap<>(CutShape.class);
    private static long acknowledged;
    private static long lost;

    /** The cuts of one cluster. */
    record Series(int number, int nodes, List<CutShape> shapes) {
        /** Then a restarted broker finds its former process still registered, and leading. */
        boolean fencesLate() {
            return nodes > 1 && number % 2 == 0;
        }

        @Override
        public String toString() {
            return "seed %d, series %d, %d nodes%s"
                    .formatted(SEED, number, nodes, fencesLate() ? ", late fencing" : "");
        }
    }

    static List<Series> series() {
        List<CutShape> chosen = Stream.of(CutShape.values())
                .filter(one -> one.name().matches(SHAPES))
                .toList();
        assertThat(chosen).as("shapes that match %s", SHAPES).isNotEmpty();
        List<Series> all = new ArrayList<>();
        int perRound = MAX_CUTS_IN_A_ROW * chosen.size();
        for (int first = 0; first < CUTS; first += perRound) {
            int number = first / perRound;
            IntStream.range(first, Math.min(CUTS, first + perRound))
                    .mapToObj(cut -> chosen.get(chosen.size() - 1 - cut % chosen.size())) // the hardest first
                    .sorted()
                    .collect(Collectors.groupingBy(shape -> shape.nodes, TreeMap::new, Collectors.toList()))
                    .forEach((nodes, shapes) -> all.add(new Series(number, nodes, shapes)));
        }
        return all;
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("series")
    void nodesAndApplicationsGoOn(Series series, @TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory)
            throws Exception {
        assumeTrue(TransactionalProducer.Librdkafka.isInstalled(), "python3 with confluent-kafka is not installed");
        System.out.println("power cuts: " + series + ", in " + directory);
        try (PowerDisks disks = new PowerDisks(directory, series.nodes());
                SoakCluster cluster = SoakCluster.ofSize(series.nodes(), directory, settings(series));
                Admin admin = Admin.create(new HashMap<String, Object>(
                        CutWorkload.clientSettings("bootstrap.servers", cluster.servers())))) {
            cluster.awaitBrokers(admin);
            try (CutWorkload workload = new CutWorkload(cluster.servers(), admin, directory.resolve("streams"))) {
                CutAudit audit = new CutAudit(cluster, admin, workload);
                run(series, new PowerCuts(cluster, disks, admin, workload, audit), admin, audit);
                acknowledged += workload.acknowledgedRecords();
                lost += audit.lostRecords();
                workload.speedUp();
                for (String topic : List.of(EventFeed.LATEST, CountingJob.CHANGELOG, CutWorkload.OFFSETS)) {
                    Conditions.await(topic + " is compacted")
                            .until(() -> ReplicaComparison.isCompacted(cluster.nodes(), new TopicPartition(topic, 0)));
                }
            }
        }
    }

    @AfterAll
    static void printSummary() {
        System.out.printf(
                "power cuts: seed %d, %d of %d passed %s, %d records acknowledged, %d lost where loss is allowed%n",
                SEED, PASSED.values().stream().mapToInt(count -> count).sum(), CUTS, PASSED, acknowledged, lost);
    }

    private static void run(Series series, PowerCuts cuts, Admin admin, CutAudit audit) throws Exception {
        Random seeds = new Random(SEED + 1000L * series.number() + series.nodes());
        for (int index = 0; index < series.shapes().size(); index++) {
            CutShape shape = series.shapes().get(index);
            int inARow = index - series.shapes().indexOf(shape);
            if (inARow == 0 && !shape.flushes) {
                stopFlushing(admin);
            }
            // A single cut gets the write-back that is hardest for its size.
            WriteBack first = series.nodes() == 1 ? WriteBack.TOPICS : WriteBack.OTHER_NODES;
            WriteBack writeBack = WRITE_BACKS.get((WRITE_BACKS.indexOf(first) + inARow) % WRITE_BACKS.size());
            String name = "%s, cut %d: %s after syncing %s".formatted(series, index + 1, shape, writeBack);
            long startNanos = System.nanoTime();
            try {
                List<Integer> victims = cuts.cut(shape, writeBack, new Random(seeds.nextLong()));
                PASSED.merge(shape, 1, Integer::sum);
                System.out.printf(
                        "power cuts: %s: passed, nodes %s, %d records lost so far, %.1f s%n",
                        name, victims, audit.lostRecords(), (System.nanoTime() - startNanos) / 1e9);
            } catch (Exception | AssertionError e) {
                System.out.printf("power cuts: %s: FAILED: %s%n", name, e);
                throw new AssertionError(name, e);
            }
        }
    }

    private static void stopFlushing(Admin admin) throws Exception {
        AlterConfigOp never = new AlterConfigOp(
                new ConfigEntry("log.flush.interval.messages", Long.toString(Long.MAX_VALUE)),
                AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(never)))
                .all()
                .get();
    }

    private static String settings(Series series) {
        return """
            log.flush.interval.messages=1
            highwater.transaction.flush.enable=%s
            default.replication.factor=%d
            min.insync.replicas=%d
            offsets.topic.num.partitions=1
            transaction.state.log.num.partitions=1
            transaction.abort.timed.out.transaction.cleanup.interval.ms=200
            group.initial.rebalance.delay.ms=0
            log.initial.task.delay.ms=100
            log.cleaner.backoff.ms=1000
            log.cleaner.dedupe.buffer.size=2000000
            log.segment.delete.delay.ms=500
            replica.high.watermark.checkpoint.interval.ms=500
            controller.quorum.election.timeout.ms=500
            controller.quorum.election.backoff.max.ms=300
            broker.session.timeout.ms=3000
            highwater.controller.disconnect.grace.ms=%d
            """.formatted(
                        FLUSHES_TRANSACTIONS, series.nodes(), series.nodes() / 2 + 1, series.fencesLate() ? -1 : 200);
    }
}
