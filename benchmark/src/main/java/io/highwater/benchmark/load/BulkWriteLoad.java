package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.Map;

/** One node gets writes to many partitions at full speed. Each turn has a new topic, and deletes it. */
public final class BulkWriteLoad implements MeasuredLoad {
    public static final int PARTITIONS = 400;

    /** Of each half of a turn with slow syncs, so that a slow node does not take minutes. */
    private static final double MAX_HALF_SECONDS = 4;

    private final MeasuredCluster cluster;
    private final double mebibytes;
    private final int syncDelayMs;

    private BulkWriteLoad(MeasuredCluster cluster, double mebibytes, int syncDelayMs) {
        this.cluster = cluster;
        this.mebibytes = mebibytes;
        this.syncDelayMs = syncDelayMs;
    }

    /** The time includes a sync of the file system at the end. */
    public static MeasuredLoad untilOnDisk(MeasuredCluster cluster, double mebibytes) {
        return new BulkWriteLoad(cluster, mebibytes, 0);
    }

    /** Only the second half counts, because the first also fills what may wait for the disk. */
    public static MeasuredLoad withSlowSyncs(MeasuredCluster cluster, double mebibytes, int syncDelayMs) {
        return new BulkWriteLoad(cluster, mebibytes, syncDelayMs);
    }

    @Override
    public Turn turn() throws Exception {
        BulkWriter writer = new BulkWriter(cluster.node(1), cluster.createTopic(PARTITIONS, Map.of()));
        cluster.syncFileSystem();
        Turn turn = syncDelayMs == 0 ? writeAndSync(writer) : writeWithSlowSyncs(writer);
        writer.verify();
        cluster.clear();
        cluster.syncFileSystem();
        return turn;
    }

    /** Each turn has counted its records. */
    @Override
    public void verify() {}

    private Turn writeAndSync(BulkWriter writer) throws Exception {
        Stopwatch watch = cluster.stopwatch();
        BulkWriter.Written written = writer.write(mebibytes);
        cluster.syncFileSystem();
        return figures(written, watch.stop());
    }

    private Turn writeWithSlowSyncs(BulkWriter writer) throws Exception {
        cluster.slowSyncs().delayBy(syncDelayMs);
        var unused = writer.write(mebibytes / 2, MAX_HALF_SECONDS);
        Stopwatch watch = cluster.stopwatch();
        Turn turn = figures(writer.write(mebibytes / 2, MAX_HALF_SECONDS), watch.stop());
        cluster.slowSyncs().speedUp();
        return turn;
    }

    private static Turn figures(BulkWriter.Written written, Stopwatch.Cost cost) {
        return Turn.warm(cost)
                .quotient("MiB/s", written.mebibytes(), cost.seconds())
                .percentile("p99, ms", written.micros(), 99)
                .quotient("CPU, cores", cost.brokerCpu(), cost.seconds());
    }
}
