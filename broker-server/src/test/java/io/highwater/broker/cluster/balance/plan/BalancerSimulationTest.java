package io.highwater.broker.cluster.balance.plan;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.plan.BalanceRequests.Drain;
import io.highwater.broker.cluster.balance.plan.ModelCluster.Broker;
import io.highwater.broker.cluster.balance.plan.ModelCluster.Partition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Random clusters, with a fault possible at each step. {@link ModelCluster} checks the rules at each action. {@code
 * -Dseed=N} runs one cluster.
 */
@NullUnmarked
@Tag("long")
@Tag("gate")
class BalancerSimulationTest {
    private static final int STEPS_WITH_FAULTS = 40;

    private enum Task {
        DRAIN,
        DRAIN_DEAD,
        BALANCE,
        FILL,
        FILL_UNASKED,
        REPLACE_UNASKED,
        DRAIN_AND_BALANCE
    }

    private int clusters = 150;
    private long copiedBytes;
    private long plannedBytes;

    /** The balancer dies, the controller refuses, brokers restart. None of that changes what the best plan is. */
    @Test
    @Tag("portable")
    void eachClusterEndsAsEvenAsItCanBeAndCopiesWhatWasPlanned() {
        seeds().forEach(seed -> naming(seed, () -> compareWithTheBest(seed)));

        assertThat(copiedBytes).isLessThanOrEqualTo((long) (1.1 * plannedBytes));
    }

    /** Beside those faults: disks are tight, brokers are cordoned or die, topics go, others reassign, and requests come and go. */
    @Test
    @Tag("portable")
    void noRuleIsBrokenWhileTheGoalChanges() {
        seeds().forEach(seed -> naming(seed, () -> {
            Random random = new Random(seed);
            ModelCluster cluster = randomCluster(random);
            ask(cluster, random, pick(random, List.of(Task.values())));
            for (Broker broker : cluster.brokers.values()) {
                broker.cordoned = random.nextInt(20) == 0;
                if (random.nextInt(3) == 0) {
                    broker.limitBytes = cluster.usedBytes(broker.id, true) + random.nextInt(2_000) - 200;
                }
            }

            for (int step = 0; step < STEPS_WITH_FAULTS; step++) {
                changeTheGoal(cluster, random);
                stepWithFault(cluster, random);
            }
            cluster.run(2 * ModelCluster.STEP_MS).skip(ModelCluster.DEAD_AFTER_MS);
            cluster.settle();

            for (int id : cluster.drains.keySet()) {
                assertThat(cluster.count(id) == 0 || !cluster.problems().isEmpty())
                        .as("empty, or a reason")
                        .isTrue();
            }
            assertThat(cluster.status.movesLeft() == 0 || !cluster.problems().isEmpty())
                    .as("done, or a reason")
                    .isTrue();
            assertSecondRunMovesNothing(cluster, cluster.automatic);
        }));
    }

    /** After a change of the planner, run it with {@code -Dclusters=10000}. */
    @Test
    void allThatHoldsForManyMoreClusters() {
        clusters = Integer.getInteger("clusters", 1_200);

        eachClusterEndsAsEvenAsItCanBeAndCopiesWhatWasPlanned();
        noRuleIsBrokenWhileTheGoalChanges();
        aPlanHasTheFewestCopiesUnlessBytesNeedMore();
    }

    private void compareWithTheBest(long seed) {
        Random random = new Random(seed);
        Task task = Task.values()[(int) (seed % Task.values().length)];
        ModelCluster cluster;
        Set<Integer> leaving;
        do {
            cluster = randomCluster(random);
            leaving = ask(cluster, random, task);
        } while (!isPossible(cluster, leaving));
        boolean evens = task != Task.DRAIN && task != Task.DRAIN_DEAD;
        plannedBytes += plan(cluster).moves().stream().mapToLong(Move::bytes).sum();
        long onLeaving = 0;
        for (int id : leaving) {
            onLeaving += cluster.usedBytes(id, true);
        }

        Integer restarted = null;
        for (int step = 0; step < STEPS_WITH_FAULTS; step++) {
            if (restarted != null && (random.nextInt(3) == 0 || step % 10 == 0)) {
                cluster.setUp(restarted, true);
                restarted = null;
            } else if (restarted == null && random.nextInt(10) == 0) {
                restarted = pick(
                                random,
                                cluster.brokers.values().stream()
                                        .filter(each -> each.up)
                                        .toList())
                        .id;
                cluster.setUp(restarted, false);
            }
            stepWithFault(cluster, random);
        }
        if (restarted != null) {
            cluster.setUp(restarted, true);
        }
        cluster.run(2 * ModelCluster.STEP_MS).skip(ModelCluster.DEAD_AFTER_MS);
        cluster.settle();

        assertThat(cluster.status).isEqualTo(MoveStatus.IDLE);
        for (int id : leaving) {
            assertThat(cluster.count(id)).as("replicas of broker %d", id).isZero();
        }
        if (evens) {
            BestPlacement now = new BestPlacement(cluster, leaving);
            assertThat(now.copies).as("copies that would make it more even").isZero();
        } else {
            assertThat(cluster.copiedBytes).as("bytes of %s", task).isLessThanOrEqualTo((long) (1.2 * onLeaving));
        }
        copiedBytes += cluster.copiedBytes;
        assertSecondRunMovesNothing(cluster, evens);
    }

    /** The logs are too small for the automatic mode to add copies that only even out bytes. */
    @Test
    @Tag("portable")
    void aPlanHasTheFewestCopiesUnlessBytesNeedMore() {
        seeds().forEach(seed -> naming(seed, () -> {
            ModelCluster cluster = randomCluster(new Random(seed));
            cluster.addBroker(cluster.brokers.get(1).rack);
            cluster.automatic = true;
            cluster.skip(ModelCluster.DEAD_AFTER_MS);

            List<Move> moves = plan(cluster).moves();

            assertThat(moves.stream().mapToInt(move -> move.adding().size()).sum())
                    .isEqualTo(new BestPlacement(cluster, Set.of()).copies);
        }));
    }

    private static Plan plan(ModelCluster cluster) {
        ClusterState state = cluster.state();
        return Planner.plan(state, Goal.of(state, cluster.requests(), cluster.settings()), cluster.settings());
    }

    private static void assertSecondRunMovesNothing(ModelCluster cluster, boolean evens) {
        if (cluster.automatic) { // it leaves differences of bytes that a request evens out
            cluster.balance = true;
            cluster.settle();
        }
        int before = cluster.reassignments;
        cluster.balance |= evens;
        cluster.settle();
        assertThat(cluster.reassignments).as("reassignments after a second run").isEqualTo(before);
    }

    private static ModelCluster randomCluster(Random random) {
        ModelCluster cluster = new ModelCluster();
        int racks = random.nextInt(5);
        for (int count = 3 + random.nextInt(6); count > 0; count--) {
            cluster.addBroker(racks == 0 ? null : "rack" + random.nextInt(racks));
        }
        cluster.maxMoves = 1 + random.nextInt(3);
        List<Integer> ids = new ArrayList<>(cluster.brokers.keySet());
        for (int topic = random.nextInt(4); topic >= 0; topic--) {
            int factor = 1 + random.nextInt(3);
            int maxBytes = pick(random, List.of(1, 30, 1_000));
            for (int count = 1 + random.nextInt(8); count > 0; count--) {
                Collections.shuffle(ids, random);
                cluster.add(
                        "t" + topic,
                        random.nextInt(maxBytes),
                        ids.subList(0, factor).toArray(Integer[]::new));
            }
        }
        return cluster;
    }

    /** Returns the brokers that are to become empty. */
    private static Set<Integer> ask(ModelCluster cluster, Random random, Task task) {
        int victim = 1 + random.nextInt(cluster.brokers.size());
        if (task == Task.FILL || task == Task.FILL_UNASKED || task == Task.REPLACE_UNASKED) {
            cluster.addBroker(cluster.brokers.get(victim).rack);
        }
        boolean drains = task == Task.DRAIN || task == Task.DRAIN_DEAD || task == Task.DRAIN_AND_BALANCE;
        if (drains) {
            cluster.drains.put(victim, new Drain(random.nextBoolean(), random.nextBoolean()));
        }
        if (task == Task.DRAIN_DEAD || task == Task.REPLACE_UNASKED) {
            cluster.setUp(victim, false);
        }
        cluster.balance = task == Task.BALANCE || task == Task.FILL || task == Task.DRAIN_AND_BALANCE;
        cluster.automatic = task == Task.FILL_UNASKED || task == Task.REPLACE_UNASKED;
        cluster.skip(ModelCluster.DEAD_AFTER_MS);
        return drains || task == Task.REPLACE_UNASKED ? Set.of(victim) : Set.of();
    }

    /** Whether the command would accept it, and no partition has lost its only copy. */
    private static boolean isPossible(ModelCluster cluster, Set<Integer> leaving) {
        return cluster.partitions.values().stream().allMatch(partition -> partition.leader >= 0)
                && Goal.of(cluster.state(), cluster.requests(), cluster.settings())
                        .holds()
                        .isEmpty()
                && leaving.stream()
                        .allMatch(id -> PlanPreview.ofDrain(
                                                id,
                                                cluster.drains.getOrDefault(id, new Drain(false, true)),
                                                cluster.state(),
                                                BalanceRequests.NONE,
                                                cluster.settings())
                                        .refusal()
                                == null);
    }

    private static void stepWithFault(ModelCluster cluster, Random random) {
        int actions = random.nextInt(4) == 0 ? random.nextInt(ModelCluster.ACTIONS) : ModelCluster.ACTIONS;
        cluster.step(actions, random.nextInt(20) == 0);
    }

    private static void changeTheGoal(ModelCluster cluster, Random random) {
        Broker broker = pick(random, List.copyOf(cluster.brokers.values()));
        Partition partition = pick(random, List.copyOf(cluster.partitions.values()));
        switch (random.nextInt(40)) {
            case 0, 1, 2 -> {
                cluster.setUp(broker.id, !broker.up || random.nextBoolean());
                broker.registered |= broker.up;
            }
            case 3 -> cluster.skip(ModelCluster.DEAD_AFTER_MS);
            case 4 -> cluster.drains.put(broker.id, new Drain(random.nextBoolean(), random.nextBoolean()));
            case 5 -> cluster.drains.clear();
            case 6 -> cluster.balance = !cluster.balance;
            case 7 -> cluster.automatic = !cluster.automatic;
            case 8 -> cluster.addBroker(broker.rack);
            case 9 -> broker.cordoned = !broker.cordoned;
            case 10 ->
                cluster.partitions
                        .values()
                        .removeIf(each -> each.topic.equals(partition.topic) && !each.topic.equals("t0"));
            case 11 -> {
                boolean isOwn = cluster.status.running().stream()
                        .anyMatch(each -> each.name().equals(partition.facts().name()));
                if (!isOwn
                        && partition.adding.isEmpty()
                        && broker.registered
                        && !partition.replicas.contains(broker.id)) {
                    List<Integer> to = new ArrayList<>(partition.replicas);
                    to.set(0, broker.id);
                    cluster.reassign(partition, to);
                }
            }
            default -> {}
        }
    }

    private LongStream seeds() {
        Long seed = Long.getLong("seed");
        return seed == null ? LongStream.range(0, clusters) : LongStream.of(seed);
    }

    private static void naming(long seed, Runnable run) {
        try {
            run.run();
        } catch (AssertionError | RuntimeException e) {
            throw new AssertionError("-Dseed=" + seed + ": " + e.getMessage(), e);
        }
    }

    private static <T> T pick(Random random, List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
