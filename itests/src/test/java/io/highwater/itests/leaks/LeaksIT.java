package io.highwater.itests.leaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.rig.Background;
import io.highwater.itests.soak.SoakCluster;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.config.ConfigResource;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rounds of {@link Tenant}s come and go on three brokers. Pools and caches grow at first, and then stop; a leak grows
 * in every round. So each resource must get through one round without growing by one for every second tenant.
 * The JDK's classes have a wider margin, which still shows one object for each tenant on each broker.
 */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Tag("gate")
class LeaksIT {
    /** A topic that all tenants write to. It also keeps the connections between the brokers open. */
    static final String LASTING = "lasting";

    private static final String PREFIX = "tenant-";
    private static final int TENANTS = 12;
    private static final int MIN_ROUNDS = 4;
    private static final int MAX_ROUNDS = 12;
    private static final String SETTINGS = """
        offsets.topic.num.partitions=1
        transaction.state.log.num.partitions=1
        group.initial.rebalance.delay.ms=0
        group.consumer.min.heartbeat.interval.ms=200
        group.consumer.heartbeat.interval.ms=200
        share.coordinator.state.topic.num.partitions=1
        group.share.min.heartbeat.interval.ms=200
        group.share.heartbeat.interval.ms=200
        auto.create.topics.enable=false
        log.initial.task.delay.ms=0
        log.segment.delete.delay.ms=0
        log.cleaner.backoff.ms=100
        producer.id.expiration.check.interval.ms=100
        transactional.id.expiration.ms=3000
        transaction.remove.expired.transaction.cleanup.interval.ms=100
        """;

    /** Classes in structures that have a limit, but do not reach it in this test. Their bytes still count as heap. */
    private static final Pattern BOUNDED = Pattern.compile(String.join(
            "|",
            // The journal keeps its newest events, those of deleted topics too.
            ".*[.](JournalEntry|TopicPartition|String)|\\[B",
            // So does the list of who has created and deleted topics.
            ".*[.](TopicChanges[$]Change|ClientAct|Uuid)",
            // The history grows for an hour.
            ".*[.]observe[.]history[.].*|.*[.]WriteTimes[$]Quantiles",
            // The table of refusals keeps its newest rows.
            ".*[.]Refusal(Counts|Report)[$].*",
            // Each histogram of Kafka's controller keeps a sample of its values.
            "java.lang.(Double|Long)|java.util.concurrent.ConcurrentSkipListMap[$].*",
            // Kafka's SnapshotRegistry drops cleared references only after thousands of new ones.
            "java.lang.ref.WeakReference",
            // A LongAdder gets up to one cell for each core when threads meet in it.
            ".*Striped64[$]Cell;?",
            // Views of pooled memory. A buffer with memory of its own also has a Deallocator.
            "java.nio.DirectByteBuffer",
            // Netty's pools, and what the JVM generates for code that runs often.
            "io.netty.*(Recycler|PoolThreadCache).*|.*[.](reflect|invoke)[.].*"));

    @Test
    void everyResourceReturnsToItsLevel(@TempDir Path directory) throws Exception {
        try (SoakCluster cluster = SoakCluster.direct(directory, SETTINGS)) {
            try (Admin early = Admin.create(Map.of("bootstrap.servers", cluster.servers()))) {
                cluster.awaitBrokers(early);
                early.createTopics(List.of(new NewTopic(LASTING, SoakCluster.SIZE, (short) SoakCluster.SIZE)))
                        .all()
                        .get();
                set(early, "leader.replication.throttled.rate", "1000000000");
            }
            for (int i = 0; i < VertxOptions.DEFAULT_WORKER_POOL_SIZE; i++) {
                new Resources(cluster).names(); // each scrape starts a worker, until the pool is full
            }
            // A client that has connected before the last broker joined fails in listTransactions().
            Admin admin = cluster.admin();
            List<Map<String, Long>> counts = new ArrayList<>();

            while (counts.size() < MIN_ROUNDS
                    || (counts.size() < MAX_ROUNDS && !growing(counts).isEmpty())) {
                counts.add(round(counts.size(), cluster, admin));
                System.out.printf(
                        "leaks: round %d of at most %d is done%s%n",
                        counts.size(),
                        MAX_ROUNDS,
                        counts.size() < MIN_ROUNDS ? "" : "; still growing: " + growing(counts));
            }

            assertThat(growing(counts))
                    .as("what keeps growing, with its count after each %d tenants", TENANTS)
                    .isEmpty();
        }
    }

    private static Map<String, List<Long>> growing(List<Map<String, Long>> counts) {
        Map<String, List<Long>> growing = new TreeMap<>();
        for (String resource : counts.get(counts.size() - 1).keySet()) {
            List<Long> levels = counts.stream()
                    .map(round -> round.getOrDefault(resource, 0L))
                    .toList();
            if (!BOUNDED.matcher(resource).matches() && keepsGrowing(resource, levels)) {
                growing.put(resource, levels);
            }
        }
        return growing;
    }

    /**
     * The counts of map entries and their like vary so much that one round can hide a leak. They also rise in small
     * steps and fall in a large one, so most steps can be up although the count is back where it was.
     */
    private static boolean keepsGrowing(String resource, List<Long> levels) {
        long[] steps = IntStream.range(1, levels.size())
                .mapToLong(i -> levels.get(i) - levels.get(i - 1))
                .sorted()
                .toArray();
        long median = steps[(steps.length - 1) / 2];
        boolean isBack = levels.get(levels.size() - 1) <= levels.get(levels.size() - MIN_ROUNDS);
        // The JVM itself adds some classes and arrays in each round, for as long as it finds hot code.
        boolean ofTheJdk = resource.matches("(\\[|java[.]|jdk[.]|sun[.]).*");
        return steps[0] >= (ofTheJdk ? 2 * TENANTS : TENANTS / 2)
                || (resource.startsWith("java.util.") && median >= 2 * TENANTS && !isBack);
    }

    /** Returns the counts when all tenants of this round are gone. */
    private static Map<String, Long> round(int round, SoakCluster cluster, Admin admin) throws Exception {
        set(admin, "producer.id.expiration.ms", "86400000");
        List<Background<Tenant>> running = new ArrayList<>();
        for (int i = 0; i < TENANTS; i++) {
            Tenant tenant = new Tenant(PREFIX + round + "-" + i, cluster.servers(), admin);
            running.add(new Background<>(() -> {
                tenant.comeAndGo();
                return tenant;
            }));
        }
        for (Background<Tenant> tenant : running) {
            tenant.result();
        }
        set(admin, "producer.id.expiration.ms", "1");
        Resources resources = new Resources(cluster);
        Awaitility.await()
                .atMost(Tenant.TIMEOUT)
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> {
                    assertThat(admin.listTransactions().all().get()).isEmpty();
                    assertThat(resources.names())
                            .filteredOn(name -> name.contains(PREFIX))
                            .isEmpty();
                });
        return resources.counts();
    }

    private static void set(Admin admin, String name, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(name, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }
}
