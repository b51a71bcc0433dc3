package io.highwater.itests.leaks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.highwater.broker.boot.Broker;
import io.highwater.broker.inspection.journal.Journal;
import io.highwater.itests.rig.InJvmNode;
import io.highwater.itests.rig.ProcessCluster;
import io.highwater.itests.rig.Program;
import io.highwater.itests.soak.SoakCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/**
 * Rounds of {@link Tenants} come and go. A leak is a table that keeps an entry for every second tenant of every round,
 * and does not shrink when the nodes are idle. Other tables grow only until they are full, as do the connections
 * between the nodes.
 */
@EnabledOnOs(OS.LINUX)
@Tag("long")
@Tag("gate")
class LeaksIT {
    private static final int MAX_ROUNDS = 8;

    /** Tables that keep their newest entries, also those of tenants that are gone, and the limit of each. */
    private static final Map<String, Integer> BOUNDED = Map.of(
            "Journal.entries", Journal.CAPACITY,
            "TopicChanges.changes", 2_048,
            "OffsetAnswers.byConnection", 32,
            // These grow with the time, so a slow round adds as many entries as a leak would.
            "History.samples", 361,
            "History.lags", 361,
            // The sample of each histogram of Kafka's controller.
            "ExponentiallyDecayingSample.values", 1_028,
            // Kafka drops cleared references after so many new ones.
            "SnapshotRegistry.revertables", 10_000);

    @Test
    void everyTableShrinksWhenItsTenantsAreGone(@TempDir Path directory) throws Exception {
        try (ProcessCluster cluster = ProcessCluster.in(directory)
                        .nodes(SoakCluster.SIZE, Program.HIGHWATER)
                        .http()
                        .settings("highwater.cluster.id=" + ProcessCluster.CLUSTER_ID, Tenants.SETTINGS)
                        .build();
                InJvmNode first = new InJvmNode(cluster.node(1));
                InJvmNode second = new InJvmNode(cluster.node(2));
                InJvmNode third = new InJvmNode(cluster.node(3))) {
            List<InJvmNode> nodes = List.of(first, second, third);
            nodes.forEach(node -> node.formatAndStart(null, Map.of()));
            List<Broker> brokers = nodes.stream().map(InJvmNode::broker).toList();
            Tenants tenants = new Tenants(cluster);
            Resources resources = new Resources(cluster);

            List<TableSizes> rounds = new ArrayList<>();
            while (rounds.size() < 2
                    || (rounds.size() < MAX_ROUNDS && !growing(rounds).isEmpty())) {
                tenants.comeAndGo(resources::names);
                rounds.add(sizesOf(brokers));
            }

            await().atMost(Tenant.TIMEOUT)
                    .pollInterval(Duration.ofSeconds(1))
                    .pollDelay(Duration.ZERO)
                    .untilAsserted(() -> {
                        if (!growing(rounds).isEmpty()) {
                            rounds.set(rounds.size() - 1, sizesOf(brokers));
                        }
                        assertThat(growing(rounds))
                                .as(
                                        "the tables that never shrink, with their entries after each %d tenants",
                                        Tenants.COUNT)
                                .isEmpty();
                    });
            TableSizes atEnd = sizesOf(brokers);
            assertThat(atEnd.names()).containsAll(BOUNDED.keySet());
            // The history is still empty after a quick run.
            BOUNDED.forEach((table, limit) -> assertThat(atEnd.of(table).entriesOfLargest())
                    .as(table)
                    .isBetween(table.startsWith("History.") ? 0 : 1, limit));
        }
    }

    private static TableSizes sizesOf(List<Broker> brokers) {
        return new TableSizes(brokers, BOUNDED.keySet());
    }

    private static Map<String, List<Integer>> growing(List<TableSizes> rounds) {
        Map<String, List<Integer>> growing = new TreeMap<>();
        for (String table : rounds.getLast().names()) {
            List<Integer> entries =
                    rounds.stream().map(round -> round.of(table).entries()).toList();
            boolean hasAlwaysGrown = IntStream.range(1, entries.size())
                    .allMatch(i -> entries.get(i) - entries.get(i - 1) >= Tenants.COUNT / 2);
            if (hasAlwaysGrown && !BOUNDED.containsKey(table)) {
                growing.put(table, entries);
            }
        }
        return growing;
    }
}
