package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.LoopDisk;
import io.highwater.benchmark.nodes.MeasuredCluster;

/** One node with many partitions is idle, and then each partition gets one record in a minute. Counts the writes of its disk. */
public final class QuietDiskLoad implements MeasuredLoad {
    private static final int IDLE_MS = 15_000;

    /** Linux writes a page about half a minute after it has changed. */
    private static final int WRITING_MS = 60_000;

    private final MeasuredCluster cluster;
    private final LoopDisk disk;
    private final ManyPartitions partitions;

    public QuietDiskLoad(MeasuredCluster cluster, int partitionCount) throws Exception {
        this.cluster = cluster;
        disk = cluster.diskOf(cluster.node(1));
        partitions = new ManyPartitions(cluster, partitionCount);
    }

    @Override
    public Turn turn() throws Exception {
        disk.freeze(); // writes what the creation has left
        disk.thaw();
        Turn turn = new Turn();
        measure(turn, "idle", () -> Thread.sleep(IDLE_MS));
        measure(turn, "low rate", () -> partitions.writeToEachWithin(WRITING_MS));
        return turn;
    }

    @Override
    public void verify() throws Exception {
        partitions.verify();
    }

    private interface Phase {
        void run() throws Exception;
    }

    private void measure(Turn turn, String name, Phase phase) throws Exception {
        long before = disk.writes();
        Stopwatch watch = cluster.stopwatch();
        phase.run();
        Stopwatch.Cost cost = watch.stop();
        turn.quotient(name + ": CPU, cores", cost.brokerCpu(), cost.seconds())
                .quotient(name + ": disk writes/s", (double) (disk.writes() - before), cost.seconds());
    }
}
