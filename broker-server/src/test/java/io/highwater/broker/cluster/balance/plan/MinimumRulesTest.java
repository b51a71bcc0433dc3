package io.highwater.broker.cluster.balance.plan;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MinimumRulesTest {
    private static final List<Integer> BROKERS = List.of(1, 2, 3);

    @Test
    void aMinimumIsLoweredOnlyAsFarAsNoPartitionNeedsFewerReplicasInSync() {
        for (int minimum = 1; minimum <= 4; minimum++) {
            for (int one = 1; one <= 3; one++) {
                for (int other = 1; other <= 3; other++) {
                    int widest = Math.max(one, other);

                    assertThat(MinimumRules.lowerable(
                                    List.of(partition(one, one, minimum), partition(other, other, minimum))))
                            .isEqualTo(widest < minimum ? Map.of("t", widest) : Map.of());
                }
            }
        }
    }

    @Test
    void aTopicThatMayHaveEligibleLeaderReplicasKeepsItsSetting() {
        for (int inSync = 0; inSync < 2; inSync++) {
            List<PartitionFacts> topic = List.of(partition(2, 2, 3), partition(2, inSync, 3));

            assertThat(MinimumRules.lowerable(topic)).isEmpty();
            assertThat(MinimumRules.unchangeable(topic)).containsExactly("t");
        }
        assertThat(MinimumRules.unchangeable(List.of(partition(3, 2, 2)))).isEmpty();
    }

    private static PartitionFacts partition(int replicas, int inSync, int minimum) {
        return new PartitionFacts(
                "t",
                0,
                BROKERS.subList(0, replicas),
                List.of(),
                List.of(),
                BROKERS.subList(0, inSync),
                inSync == 0 ? -1 : 1,
                minimum,
                0,
                Map.of());
    }
}
