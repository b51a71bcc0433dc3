package io.highwater.replication.simulation;

import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * Runs a cluster in one thread with simulated time, first with random faults and then without. The seed determines
 * everything. Invariants are checked after every event; at the end the cluster must have recovered.
 */
final class Simulation {
    /** Producers whose names begin with this are idempotent. */
    static final String IDEMPOTENT = "i";

    /** Seeds from this one on also damage disks. */
    static final long DAMAGING_SEEDS = 1_000_000;

    /** Seeds from this one on let disks hang and crawl instead. */
    static final long STALLING_SEEDS = 2_000_000;

    /** Seeds from this one on reassign often, also to fewer replicas than the minimum. */
    static final long NARROW_SEEDS = 3_000_000;

    private static final long FAULTS_MS = 60_000;
    private static final long RECOVERY_MS = 40_000;

    private final long seed;
    private final SimulatedCluster cluster;
    private final Nemesis nemesis;

    Simulation(long seed, boolean transcribed) {
        this.seed = seed;
        this.cluster = new SimulatedCluster(settings(new Random(seed)), seed, new Transcript(transcribed, true));
        cluster.producers.add(new Producer(101, IDEMPOTENT, -1, true, cluster));
        cluster.producers.add(new Producer(102, IDEMPOTENT + "i", -1, true, cluster));
        cluster.producers.add(new Producer(103, "a", -1, false, cluster));
        cluster.producers.add(new Producer(104, "b", 1, false, cluster));
        cluster.producers.add(new Producer(105, "c", 0, false, cluster));
        cluster.consumers.add(new Consumer(201, "reader", cluster));
        this.nemesis = new Nemesis(cluster);
    }

    private static Settings settings(Random random) {
        int brokers = random.nextInt(10) < 7 ? 3 : 2 + random.nextInt(4);
        int minInSync = random.nextInt(10) < 6 ? Math.min(2, brokers) : 1 + random.nextInt(brokers);
        return Settings.chaos(
                brokers, minInSync, random.nextInt(8) == 0, random.nextBoolean() ? 200 : -1, random.nextInt(10) == 0);
    }

    /** Runs to the end. */
    void run() {
        cluster.say("%s", cluster.settings);
        if (seed >= NARROW_SEEDS) {
            cluster.fewestReplicas = 1;
            nemesis.reassignOften();
        } else if (seed >= STALLING_SEEDS) {
            StallingDisk.stallAtRandom(cluster, FAULTS_MS);
        } else if (seed >= DAMAGING_SEEDS) {
            cluster.hasDamagedDisks = true;
            BitRot.start(cluster, FAULTS_MS);
        }
        cluster.controller.start();
        cluster.brokers.forEach(SimulatedBroker::start);
        cluster.producers.forEach(Producer::start);
        cluster.consumers.forEach(Consumer::start);
        nemesis.start();
        runUntil(FAULTS_MS);
        nemesis.calm();
        runUntil(FAULTS_MS + RECOVERY_MS / 10);
        cluster.producers.forEach(Producer::retire);
        String problem = "it was not checked";
        while (problem != null && cluster.timeline.nowMs() < FAULTS_MS + RECOVERY_MS) {
            runUntil(cluster.timeline.nowMs() + 500);
            problem = problem();
        }
        if (problem != null) {
            throw failure("the cluster recovers after the faults", problem);
        }
    }

    private void runUntil(long endMs) {
        while (cluster.timeline.step(endMs)) {
            judge();
        }
    }

    private void judge() {
        cluster.history.observe();
        for (Invariant invariant : Invariants.ALL) {
            String counterexample = invariant.counterexample(cluster);
            if (counterexample != null) {
                throw failure(invariant.toString(), counterexample);
            }
        }
        cluster.history.endEvent();
    }

    /** Why the cluster has not recovered; null if it has. */
    private @Nullable String problem() {
        PartitionRegistration state = cluster.controller.image().partition();
        if (state.leader() == -1
                || state.inSync().size() < state.replicas().size()
                || cluster.controller.isReassigning()) {
            return "the partition's state is " + state;
        }
        SimulatedBroker leader = cluster.broker(state.leader());
        for (int id : state.replicas()) {
            SimulatedBroker broker = cluster.broker(id);
            if (broker.log().firstDamaged() >= 0) {
                return id + " is damaged at " + broker.log().firstDamaged();
            }
            if (broker.log().logEndOffset() != leader.log().logEndOffset()
                    || broker.highWatermark() != leader.log().logEndOffset()) {
                return broker.id + " has high watermark " + broker.highWatermark() + " and " + broker.log()
                        + ", the leader " + leader.log();
            }
        }
        for (Producer producer : cluster.producers) {
            if (producer.isWaiting()) {
                return producer.title() + " still waits";
            }
        }
        return cluster.history.committed.isEmpty() ? "no record was committed" : null;
    }

    private AssertionError failure(String sentence, String counterexample) {
        return new AssertionError("seed " + seed + ", " + cluster.timeline.nowMs() + " ms: it is not true that "
                + sentence + ": " + counterexample + "\nreplay with -Dseed=" + seed);
    }

    String transcript() {
        return cluster.transcript.toString();
    }

    SimulatedCluster cluster() {
        return cluster;
    }
}
