package io.highwater.replication.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * How long a produce request with acks=all waits after a follower's process was killed or a disk has begun to hang, with Kafka's defaults: session
 * 9 s, lag limit 30 s.
 */
class StallTest {
    private static final long FAULT_AT_MS = 5_000;
    private static final int SEEDS = 20;

    @ParameterizedTest
    @ValueSource(longs = {0, 500})
    void aDeadFollowerDelaysWritesForItsGracePeriodOnly(long graceMs) {
        for (long seed = 0; seed < SEEDS; seed++) {
            assertThat(longestStallMs(seed, graceMs)).as("seed %d", seed).isLessThan(graceMs + 100);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = -1)
    void withoutAGracePeriodItDelaysThemUntilItIsFenced(long off) {
        assertThat(longestStallMs(0, off)).isBetween(6_000L, 12_000L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aHungDiskDelaysThemForSeconds(int broker) {
        for (long seed = 0; seed < SEEDS; seed++) {
            long longestMs = longestStallMs(
                    seed,
                    -1,
                    cluster ->
                            StallingDisk.watch(cluster).get(broker - 1).stall(StallingDisk.HUNG, FAULT_AT_MS, 60_000));

            assertThat(longestMs).as("seed %d", seed).isLessThan(5_000);
        }
    }

    private static long longestStallMs(long seed, long graceMs) {
        return longestStallMs(
                seed,
                graceMs,
                cluster -> cluster.timeline.after(FAULT_AT_MS, () -> {
                    int leader = cluster.controller.image().partition().leader();
                    cluster.broker(leader == 3 ? 2 : 3).die();
                }));
    }

    private static long longestStallMs(long seed, long graceMs, java.util.function.Consumer<SimulatedCluster> fault) {
        Settings settings = new Settings(3, 2, false, graceMs, 2_000, 9_000, 30_000, 500, 30_000, 3, 100, false, true);
        SimulatedCluster cluster = new SimulatedCluster(settings, seed, new Transcript(false, false));
        Producer producer = new Producer(101, Simulation.IDEMPOTENT, -1, true, cluster);
        cluster.producers.add(producer);
        cluster.controller.start();
        cluster.brokers.forEach(SimulatedBroker::start);
        producer.start();
        fault.accept(cluster);
        long longestMs = 0;
        long sinceMs = -1;
        while (cluster.timeline.step(FAULT_AT_MS + 15_000)) {
            long nowMs = cluster.timeline.nowMs();
            boolean waiting = nowMs >= FAULT_AT_MS && producer.isWaiting();
            sinceMs = !waiting ? -1 : sinceMs == -1 ? nowMs : sinceMs;
            longestMs = waiting ? Math.max(longestMs, nowMs - sinceMs) : longestMs;
        }
        return longestMs;
    }
}
