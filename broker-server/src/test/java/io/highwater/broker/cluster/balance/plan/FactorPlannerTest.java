package io.highwater.broker.cluster.balance.plan;

import static io.highwater.broker.cluster.balance.plan.ModelCluster.ACTIONS;
import static io.highwater.broker.cluster.balance.plan.ModelCluster.STEP_MS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The {@link ModelCluster} checks at each move that it is throttled, and removes no replica that is needed. */
class FactorPlannerTest {
    @Test
    void eachFactorBecomesEachOtherOneInAsManyRacksAsPossible() {
        for (int from = 1; from <= 6; from++) {
            for (int to = 1; to <= 6; to++) {
                ModelCluster cluster =
                        ModelCluster.inRacks("a", "b", "c", "a", "b", "c").topic("t", 12, from, 6, 100);
                int factor = to;

                cluster.factors.put("t", factor);
                cluster.settle();

                assertThat(cluster.partitions.values()).as("%d to %d", from, to).allSatisfy(each -> {
                    assertThat(each.inSync).hasSize(factor);
                    assertThat(cluster.racks(each.replicas)).isEqualTo(Math.min(3, factor));
                });
                assertThat(cluster.counts()).allMatch(count -> Math.abs(count - 2 * factor) <= 1);
                assertThat(cluster.leaderCounts()).containsOnly(2);
                assertThat(cluster.copies).isEqualTo(12 * Math.max(0, to - from));
                assertThat(cluster.factors).isEmpty();
                assertThat(cluster.status).isEqualTo(MoveStatus.IDLE);
            }
        }
    }

    @Test
    void aLowerFactorRemovesTheReplicasOfADeadBrokerAndWaitsIfMoreAreOutOfSync() {
        ModelCluster cluster = ModelCluster.of(3).topic("t", 3, 3, 3, 100);
        cluster.setUp(1, false);
        cluster.setUp(2, false);

        cluster.factors.put("t", 2);

        assertThat(cluster.settle().reassignments).isZero();
        assertThat(cluster.problems()).isNotEmpty().allMatch(problem -> problem.endsWith("is out of sync."));
        cluster.setUp(2, true);
        assertThat(cluster.run(STEP_MS).settle().counts()).containsExactly(0, 3, 3);
    }

    @Test
    void theOldFactorCancelsTheCopies() {
        ModelCluster cluster = ModelCluster.of(3).topic("t", 3, 1, 3, 1_000_000);
        cluster.factors.put("t", 3);
        assertThat(cluster.run(STEP_MS).status.running()).isNotEmpty();

        cluster.factors.put("t", 1);

        assertThat(cluster.run(3 * STEP_MS).counts()).containsOnly(1);
        assertThat(cluster.factors).isEmpty();
    }

    @Test
    void aFactorThatCannotBeReachedIsRefusedAndHoldsNoDrainUp() {
        ModelCluster cluster = ModelCluster.of(3).topic("t", 3, 2, 3, 100);
        assertThat(PlanPreview.ofFactors(Map.of("t", 4), cluster.state(), cluster.requests(), cluster.settings())
                        .refusal())
                .contains("too few brokers for 4 replicas");

        cluster.factors.put("t", 4);
        cluster.drain(3);

        assertThat(cluster.settle().counts()).containsExactly(3, 3, 0);
    }

    @Test
    void theLastFactorsAreReachedWhateverFailsOrMovesMeanwhile() {
        for (int seed = 0; seed < 60; seed++) {
            Random random = new Random(seed);
            ModelCluster cluster = ModelCluster.of(5).topic("a", 6, 2, 5, 500).topic("b", 4, 3, 4, 900);
            Map<String, Integer> last = new HashMap<>(Map.of("a", 2, "b", 3));
            cluster.automatic = random.nextBoolean();
            for (int step = 0; step < 60; step++) {
                String topic = random.nextBoolean() ? "a" : "b";
                switch (random.nextInt(16)) {
                    case 0, 1 -> {
                        last.put(topic, 1 + random.nextInt(4));
                        cluster.factors.put(topic, last.get(topic));
                    }
                    case 2, 3 -> cluster.setUp(1 + random.nextInt(5), random.nextBoolean());
                    case 4 -> cluster.balance = true;
                    case 5 -> cluster.drain(5);
                    default -> cluster.step(random.nextInt(2 * ACTIONS), random.nextInt(10) == 0);
                }
            }
            List.of(1, 2, 3, 4, 5).forEach(id -> cluster.setUp(id, true));

            cluster.run(STEP_MS).settle();

            assertThat(cluster.partitions.values())
                    .as("seed %d, %s", seed, cluster.status)
                    .allMatch(each -> each.inSync.size() == last.get(each.topic));
            assertThat(cluster.factors).isEmpty();
        }
    }
}
