package io.highwater.cli.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.broker.backup.store.BackupCatalog;
import io.highwater.broker.backup.store.Extent;
import io.highwater.broker.backup.store.Manifest;
import io.highwater.broker.backup.store.ProtectiveSettings;
import io.highwater.controlplane.format.RestoredCluster;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RestorePlanTest {
    private static final Extent FILE = new Extent("", 0, 0, 0);
    private static final Manifest MANIFEST = new Manifest(
            1,
            "20260101T000000Z-00000000",
            "original",
            null,
            0,
            List.of(1, 2, 3),
            1,
            60,
            0,
            0,
            FILE,
            FILE,
            List.of(),
            List.of());

    @Test
    void placesReplicasEvenlyOnAnyBrokers() {
        for (int factor = 1; factor <= 3; factor++) {
            for (Set<Integer> brokers :
                    List.of(Set.of(1), Set.of(9), Set.of(1, 2), Set.of(1, 2, 9), Set.of(6, 7, 8, 9))) {
                Map<Integer, Integer> counts = new HashMap<>();
                for (var partition :
                        plan(factor, brokers, Set.of(), null).topics().get(0).partitions()) {
                    assertThat(partition.replicas())
                            .doesNotHaveDuplicates()
                            .hasSize(Math.min(factor, brokers.size()))
                            .isSubsetOf(brokers);
                    partition.replicas().forEach(id -> counts.merge(id, 1, Integer::sum));
                }
                assertThat(counts.keySet()).isEqualTo(brokers);
                assertThat(Collections.max(counts.values()) - Collections.min(counts.values()))
                        .as("%d replicas on %s", factor, counts)
                        .isLessThanOrEqualTo(1);
            }
        }
    }

    @Test
    void theOldBrokersKeepTheirReplicas() {
        assertThat(plan(2, Set.of(), Set.of(), null).topics().get(0).partitions())
                .extracting(RestoredCluster.Partition::replicas)
                .startsWith(List.of(1, 2), List.of(2, 3), List.of(3, 1));
    }

    @Test
    void onlyTheSameRequestGivesTheSameClusterId() {
        assertThat(Stream.of(
                                plan(1, Set.of(), Set.of(), null),
                                plan(1, Set.of(1, 2, 3), Set.of(), null),
                                plan(1, Set.of(1, 2), Set.of(), null),
                                plan(1, Set.of(1, 2), Set.of("orders"), null))
                        .map(RestoredCluster::clusterId)
                        .distinct())
                .hasSize(3)
                .allMatch(id -> id.matches("[A-Za-z][\\w-]{21}"));
    }

    @Test
    void refusesUnknownTopicsAndTheIdOfTheOriginal() {
        assertThatThrownBy(() -> plan(1, Set.of(), Set.of("order"), null)).hasMessageContaining("no topic order;");
        assertThatThrownBy(() -> plan(1, Set.of(), Set.of(), "original")).hasMessageContaining("needs a new one");
    }

    private static RestoredCluster plan(int factor, Set<Integer> brokers, Set<String> topics, @Nullable String id) {
        List<BackupCatalog.Partition> partitions = IntStream.range(0, 60)
                .mapToObj(index -> IntStream.range(index, index + factor)
                        .mapToObj(turn -> 1 + turn % 3)
                        .toList())
                .map(replicas -> new BackupCatalog.Partition(replicas.get(0), 0, replicas))
                .toList();
        BackupCatalog.Topic orders = new BackupCatalog.Topic("orders", new Uuid(1, 1).toString(), Map.of(), partitions);
        return RestorePlan.of(
                MANIFEST,
                new BackupCatalog(0, 0, null, new ProtectiveSettings(Map.of()), List.of(orders)),
                new RestorePlan.Request(new TreeSet<>(brokers), new TreeSet<>(topics), id, List.of()));
    }
}
