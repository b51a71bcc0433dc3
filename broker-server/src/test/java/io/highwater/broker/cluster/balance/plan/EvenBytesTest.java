package io.highwater.broker.cluster.balance.plan;

import static io.highwater.broker.cluster.balance.plan.ModelCluster.DEAD_AFTER_MS;
import static io.highwater.broker.cluster.balance.plan.ModelCluster.STEP_MS;
import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.broker.cluster.balance.plan.ModelCluster.Partition;
import io.highwater.broker.cluster.balance.plan.PlanPreview.Holding;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What an operator wants of the brokers' bytes. */
@NullUnmarked
class EvenBytesTest {
    private static final long GIB = 1L << 30;
    private static final int PARTITIONS = 36;

    private enum Sizes {
        SIMILAR,
        UNIFORM,
        FEW_LARGE,
        LONG_TAIL,
        LARGE_ON_ONE_BROKER
    }

    /** @param factor 0 for another one in each topic */
    private record Case(Sizes sizes, int brokers, int added, int racks, int factor, int topics, int round) {
        Random random() {
            return new Random(toString().hashCode());
        }

        ModelCluster cluster() {
            Random random = random();
            ModelCluster cluster = new ModelCluster();
            cluster.rate = 20 * GIB;
            cluster.maxMoves = 1 + random.nextInt(5);
            for (int id = 0; id < brokers + added; id++) {
                cluster.addBroker(racks == 0 ? null : "rack" + id % racks);
            }
            for (int number = 0; number < PARTITIONS; number++) {
                int topic = number % topics;
                int first = (number / topics + topic) % brokers;
                Integer[] replicas = IntStream.range(0, factor == 0 ? 1 + topic % 3 : factor)
                        .mapToObj(at -> 1 + (first + at) % brokers)
                        .toArray(Integer[]::new);
                double gibibytes = switch (sizes) {
                    case SIMILAR -> 8 + 4 * random.nextDouble();
                    case UNIFORM -> 20 * random.nextDouble();
                    case FEW_LARGE -> random.nextInt(4) == 0 ? 40 : 0.1;
                    case LONG_TAIL -> 4 * Math.exp(1.2 * random.nextGaussian());
                    case LARGE_ON_ONE_BROKER -> (first == 0 ? 20 : 2) + random.nextDouble();
                };
                cluster.add("t" + topic, (long) (gibibytes * GIB), replicas);
            }
            return cluster;
        }
    }

    /** Later rounds have found these: a broker stayed beyond the limit, a second run moved, or a replica went back. */
    private static final List<Case> HARD_CASES = List.of(
            new Case(Sizes.SIMILAR, 4, 0, 3, 0, 6, 1),
            new Case(Sizes.SIMILAR, 4, 0, 3, 0, 6, 4),
            new Case(Sizes.SIMILAR, 4, 0, 3, 0, 6, 8),
            new Case(Sizes.SIMILAR, 3, 1, 3, 0, 6, 2),
            new Case(Sizes.UNIFORM, 3, 1, 3, 0, 36, 3),
            new Case(Sizes.UNIFORM, 4, 0, 0, 3, 36, 3),
            new Case(Sizes.UNIFORM, 4, 2, 3, 2, 6, 4),
            new Case(Sizes.UNIFORM, 6, 0, 2, 1, 36, 8),
            new Case(Sizes.FEW_LARGE, 4, 0, 3, 0, 6, 3),
            new Case(Sizes.FEW_LARGE, 4, 0, 3, 0, 6, 9),
            new Case(Sizes.FEW_LARGE, 4, 2, 0, 1, 1, 1),
            new Case(Sizes.LONG_TAIL, 4, 0, 2, 1, 6, 9),
            new Case(Sizes.LONG_TAIL, 4, 2, 0, 2, 6, 2),
            new Case(Sizes.LONG_TAIL, 4, 2, 2, 2, 1, 1),
            new Case(Sizes.LONG_TAIL, 6, 0, 2, 1, 6, 5),
            new Case(Sizes.LONG_TAIL, 6, 0, 3, 0, 6, 5));

    /** Every seventh: no dimension has a multiple of seven values, so each value is met. */
    private List<Case> cases = combinations(1, 7);

    private long planned;
    private long copied;

    @Test
    void balanceEndsWithinTheLimitAndASecondRunMovesNothingWhileLogsGrow() {
        sweep(each -> {
            ModelCluster cluster = each.cluster();
            Random random = each.random();
            if (random.nextBoolean()) {
                cluster.partitions
                        .values()
                        .forEach(log -> log.inflow = (long) (log.bytes * random.nextDouble() / 1_000));
            }
            planned += preview(cluster).bytes();

            cluster.balance = true;
            for (int steps = 0; cluster.balance; steps++) {
                assertThat(steps).as("steps until the end").isLessThan(5_000);
                cluster.run(STEP_MS);
            }
            // Back to the sizes that the last round saw.
            cluster.partitions.values().forEach(log -> log.bytes -= log.inflow);

            copied += cluster.copiedBytes;
            ByteWitness witness = new ByteWitness(cluster);
            assertThat(witness.isEven() || !witness.findsAnEvenPlacement(random))
                    .as("even, or racks and counts do not allow it: %s", bytes(cluster))
                    .isTrue();
            assertThat(preview(cluster).moves())
                    .as("second run at %s", bytes(cluster))
                    .isEmpty();
            cluster.run(8 * STEP_MS);
            // Growth can take a broker beyond the limit, or a cluster that needed no copies over the threshold.
            if (cluster.copies > 0 && new ByteWitness(cluster).isEven()) {
                assertThat(preview(cluster).moves())
                        .as("later run at %s", bytes(cluster))
                        .isEmpty();
            }
        });

        assertThat(copied).as("bytes copied, beside those announced").isLessThan((long) (1.1 * planned));
    }

    /** Retention deletes a part of each log at its own time, so sizes rise and fall by a fifth. */
    @Test
    @Tag("long")
    @Tag("portable")
    void theAutomaticModeComesToRestWhileLogsGrowAndShrink() {
        sweep(each -> {
            ModelCluster cluster = each.cluster();
            Random random = each.random();
            List<Partition> logs = List.copyOf(cluster.partitions.values());
            List<Long> usual = logs.stream().map(log -> log.bytes).toList();
            cluster.automatic = true;
            cluster.skip(DEAD_AFTER_MS);
            cluster.settle();
            int bursts = 0;

            for (int hour = 0; hour < 10; hour++) {
                for (int at = 0; at < logs.size(); at++) {
                    logs.get(at).bytes = (long) (usual.get(at) * (1 + hour) * (0.9 + random.nextDouble() / 5));
                }
                if (cluster.run(STEP_MS).status.movesLeft() > 0) {
                    cluster.settle();
                    bursts++;
                }
            }

            assertThat(bursts).as("times that moves began").isLessThanOrEqualTo(1);
            assertThat(cluster.returns).as("replicas that went back").isZero();
        });
    }

    /** After a change of the planner, run it with {@code -Drounds=10}. */
    @Test
    @Tag("long")
    void bothHoldForAllCombinations() {
        cases = combinations(Integer.getInteger("rounds", 1), 1);

        balanceEndsWithinTheLimitAndASecondRunMovesNothingWhileLogsGrow();
        theAutomaticModeComesToRestWhileLogsGrowAndShrink();
    }

    @Test
    void aNewBrokerGetsLargePartitionsWithoutMoreCopiesAndThePlanSaysSo() {
        ModelCluster cluster = ModelCluster.of(4);
        for (int number = 0; number < 20; number++) {
            cluster.add("t" + number, number % 4 == 0 ? 1_000 : 0, 1, 2, 3);
        }

        PlanPreview plan = preview(cluster);
        cluster.balance = true;
        cluster.settle();

        assertThat(bytes(cluster)).containsExactlyInAnyOrder(4_000L, 4_000L, 4_000L, 3_000L);
        assertThat(cluster.copies).isEqualTo(15);
        assertThat(plan.brokers()).extracting(Holding::bytesBefore).containsExactly(5_000L, 5_000L, 5_000L, 0L);
        assertThat(plan.brokers()).extracting(Holding::bytesAfter).containsExactlyElementsOf(bytes(cluster));
        assertThat(plan.brokers()).extracting(Holding::replicasAfter).containsOnly(15);
    }

    @Test
    void theAutomaticModeLeavesSmallDifferencesThatBalanceEvensOut() {
        assertThat(copiesUnasked(GIB, 2.0)).isPositive();
        assertThat(copiesUnasked(GIB, 1.2)).isZero();
        assertThat(copiesUnasked(1 << 20, 2.0)).isZero();
        assertThat(preview(oneFuller(GIB, 1.2)).copies()).isPositive();
    }

    @Test
    void aDrainFillsTheEmptierBroker() {
        ModelCluster cluster = ModelCluster.of(3);
        cluster.add("full", 1_000, 1);
        cluster.add("empty", 1, 2);
        IntStream.range(0, 4).forEach(number -> cluster.add("t" + number, 200, 3));

        cluster.drain(3);

        assertThat(bytes(cluster.settle())).containsExactly(1_000L, 801L, 0L);
        assertThat(cluster.copies).isEqualTo(4);
    }

    private static int copiesUnasked(long bytes, double factor) {
        ModelCluster cluster = oneFuller(bytes, factor);
        cluster.automatic = true;
        cluster.skip(DEAD_AFTER_MS);
        return cluster.settle().copies;
    }

    /** Even counts, but the logs on broker 1 are larger. */
    private static ModelCluster oneFuller(long bytes, double factor) {
        ModelCluster cluster = ModelCluster.of(4).topic("t", 80, 1, 4, bytes);
        cluster.rate = bytes;
        cluster.partitions.values().forEach(log -> log.bytes = (long) (log.leader == 1 ? factor * bytes : bytes));
        return cluster;
    }

    private static PlanPreview preview(ModelCluster cluster) {
        return PlanPreview.ofBalance(cluster.state(), BalanceRequests.NONE, cluster.settings());
    }

    private static List<Long> bytes(ModelCluster cluster) {
        return cluster.brokers.keySet().stream()
                .map(id -> cluster.usedBytes(id, true))
                .toList();
    }

    private void sweep(Consumer<Case> test) {
        List<String> failures = new ArrayList<>();
        for (Case each : cases) {
            try {
                test.accept(each);
            } catch (AssertionError e) {
                failures.add(each + ": " + e.getMessage().lines().findFirst().orElse(""));
            }
        }
        assertThat(failures).isEmpty();
    }

    /** The hard cases, and every so many of all. */
    private static List<Case> combinations(int rounds, int every) {
        List<Case> cases = new ArrayList<>();
        for (Sizes sizes : Sizes.values()) {
            for (int[] brokers : new int[][] {{3, 1}, {4, 0}, {4, 2}, {6, 0}}) {
                for (int racks : List.of(0, 2, 3)) {
                    for (int factor = 0; factor <= 3; factor++) {
                        for (int topics : List.of(1, 6, PARTITIONS)) {
                            for (int round = 0; round < rounds; round++) {
                                cases.add(new Case(sizes, brokers[0], brokers[1], racks, factor, topics, round));
                            }
                        }
                    }
                }
            }
        }
        Stream<Case> some =
                IntStream.range(0, cases.size()).filter(at -> at % every == 0).mapToObj(cases::get);
        return Stream.concat(HARD_CASES.stream(), some).toList();
    }
}
