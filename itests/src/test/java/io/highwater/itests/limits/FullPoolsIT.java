package io.highwater.itests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.limits.memory.Pool;
import io.highwater.broker.security.TestCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node of 256 MiB lives while its pools of memory are full together, and serves again afterwards. By default all are
 * filled at once, without and with a full state; {@code -Dhighwater.pools=pairs} fills each ordered pair.
 */
@Tag("long")
class FullPoolsIT {
    private static final boolean IN_PAIRS = "pairs".equals(System.getProperty("highwater.pools"));

    @Test
    void theNodeLives(@TempDir Path directory) throws Exception {
        Path key = new TestCertificates(Files.createDirectory(directory.resolve("keys")))
                .issue("node")
                .pem();
        try (BusyNode node = new BusyNode(directory)) {
            node.startWithTlsAndScram(key);
            node.commitOffsetsOfManyGroups();
            for (List<Pool> pools : combinations()) {
                fillTogether(node, pools);
            }
            node.assertBystanderIsServed();
            node.fillState();
            for (Pool pool : IN_PAIRS ? PoolFillers.POOLS : List.<Pool>of()) {
                fillTogether(node, List.of(pool));
            }
            fillTogether(node, PoolFillers.POOLS);
        }
    }

    private static List<List<Pool>> combinations() {
        List<List<Pool>> all = new ArrayList<>(List.of(PoolFillers.POOLS));
        for (Pool first : IN_PAIRS ? PoolFillers.POOLS : List.<Pool>of()) {
            PoolFillers.POOLS.stream()
                    .filter(second -> second != first)
                    .forEach(second -> all.add(List.of(first, second)));
        }
        return all;
    }

    private static void fillTogether(BusyNode node, List<Pool> pools) throws Exception {
        try (PoolFillers fillers = new PoolFillers(node)) {
            Map<String, Double> metrics = node.memoryMetrics();
            // The other fillers need new connections, and the metrics need room for their answer.
            for (Pool pool : pools.stream()
                    .sorted(Comparator.comparing(Pool.CONNECTIONS::equals))
                    .toList()) {
                String shortages = series("shortages_total", pool);
                double before = metrics.get(shortages);
                metrics = await(pool + " is full")
                        .atMost(Duration.ofSeconds(90))
                        .pollInterval(Duration.ofMillis(10))
                        .until(
                                () -> {
                                    fillers.addSome(pool);
                                    return node.memoryMetrics();
                                },
                                now -> now.get(shortages) > before);
            }
            System.out.printf("%s: %s%n", pools, node.memoryInWords());
        }
        node.assertWriteIsServed();
        Map<String, Double> empty = Stream.of(Pool.FRAMES, Pool.REQUESTS, Pool.RESPONSES, Pool.LOGINS)
                .collect(Collectors.toMap(pool -> series("bytes", pool), pool -> 0.0));
        await().atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(500))
                .untilAsserted(() -> assertThat(node.memoryMetrics()).containsAllEntriesOf(empty));
        assertThat(node.log()).doesNotContain("OutOfMemoryError", "direct buffer memory");
    }

    private static String series(String name, Pool pool) {
        return "highwater_memory_pool_" + name + "{pool=\"" + pool.label() + "\"}";
    }
}
