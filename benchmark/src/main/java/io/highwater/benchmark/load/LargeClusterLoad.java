package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;

/**
 * Three nodes with many partitions are idle; then one that is not the active controller is killed. Even idle they would
 * disturb the other cluster, so they get their partitions in their only turn, and end with it.
 */
public final class LargeClusterLoad implements MeasuredLoad {
    /** Covers the leaders' look for lagging followers once. */
    private static final int IDLE_MS = 15_000;

    private static final int MAX_IDLE_PERIODS = 6;

    /** Of the CPU of the period before. */
    private static final double SETTLED_SHARE = 0.9;

    /** Of the other CPU. The usual limit of 0.1 cores would be much of what idle brokers take. */
    private static final double MAX_JIT_SHARE = 0.15;

    private final MeasuredCluster cluster;
    private final int partitionCount;

    public LargeClusterLoad(MeasuredCluster cluster, int partitionCount) {
        this.cluster = cluster;
        this.partitionCount = partitionCount;
    }

    @Override
    public Turn turn() throws Exception {
        FailoverLoad failover = new FailoverLoad(cluster, FailoverLoad.Victim.LEADER, FailoverLoad.Outage.KILL);
        ManyPartitions partitions = new ManyPartitions(cluster, partitionCount);
        Stopwatch.Cost idle = idleOnceSettled();
        Turn turn = Turn.warm(idle)
                .quotient("idle CPU, cores", idle.brokerCpu(), idle.seconds())
                .value("memory, MiB", cluster.memoryMiB())
                .value("wait after a kill, s", failover.longestWaitSeconds(failover.chooseVictim()));

        partitions.writeToEach();
        partitions.verify();
        failover.verify();
        cluster.clients().closeAll();
        for (int id = 1; id <= cluster.size(); id++) {
            cluster.node(id).kill();
        }
        return turn;
    }

    @Override
    public void verify() {
        // The turn has done it, while the nodes ran.
    }

    /** The work of creating the partitions must not count: waits until the CPU no longer falls and the compilers rest. */
    private Stopwatch.Cost idleOnceSettled() throws Exception {
        Stopwatch.Cost last = idle();
        for (int periods = 2; ; periods++) {
            double cpuBefore = last.brokerCpu();
            last = idle();
            boolean isSettled =
                    last.brokerCpu() > SETTLED_SHARE * cpuBefore && last.brokerJit() < MAX_JIT_SHARE * last.brokerCpu();
            if (isSettled || periods == MAX_IDLE_PERIODS) {
                return last;
            }
        }
    }

    private Stopwatch.Cost idle() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        Thread.sleep(IDLE_MS);
        return watch.stop();
    }
}
