package io.highwater.itests.leaks;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.itests.soak.SoakCluster;
import io.vertx.core.VertxOptions;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rounds of {@link Tenant}s come and go on three brokers. Pools and caches grow at first, and then stop; a leak grows
 * in every round. So each resource must get through one round without growing by one for every second tenant.
 * The JDK's classes have a wider margin, which still shows one object for each tenant on each broker.
 * Unlike {@link LeaksIT}, this also sees what no collection holds, but it judges by statistics of the heap.
 */
@EnabledOnOs(OS.LINUX)
@Tag("measure")
class HeapGrowthIT {
    private static final int MIN_ROUNDS = 4;
    private static final int MAX_ROUNDS = 12;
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
        try (SoakCluster cluster = SoakCluster.direct(directory, Tenants.SETTINGS)) {
            Tenants tenants = new Tenants(cluster);
            Resources resources = new Resources(cluster);
            for (int i = 0; i < VertxOptions.DEFAULT_WORKER_POOL_SIZE; i++) {
                resources.names(); // each scrape starts a worker, until the pool is full
            }
            List<Map<String, Long>> counts = new ArrayList<>();

            while (counts.size() < MIN_ROUNDS
                    || (counts.size() < MAX_ROUNDS && !growing(counts).isEmpty())) {
                tenants.comeAndGo(resources::names);
                counts.add(resources.counts());
                System.out.printf(
                        "leaks: round %d of at most %d is done%s%n",
                        counts.size(),
                        MAX_ROUNDS,
                        counts.size() < MIN_ROUNDS ? "" : "; still growing: " + growing(counts));
            }

            assertThat(growing(counts))
                    .as("what keeps growing, with its count after each %d tenants", Tenants.COUNT)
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
        return steps[0] >= (ofTheJdk ? 2 * Tenants.COUNT : Tenants.COUNT / 2)
                || (resource.startsWith("java.util.") && median >= 2 * Tenants.COUNT && !isBack);
    }
}
