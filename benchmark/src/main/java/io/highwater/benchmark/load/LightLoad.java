package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.Map;

/** One producer with default settings writes 100 {@link Orders} a second to 12 partitions. */
public final class LightLoad implements MeasuredLoad {
    public static final int PER_SECOND = 100;
    private static final int WARM_UP_PER_SECOND = 2_000;

    private final MeasuredCluster cluster;
    private final CountingWriter writer;
    private final double turnSeconds;

    /** Warms the cluster up at a higher rate, before the first turn. */
    public LightLoad(MeasuredCluster cluster, double warmUpSeconds, double turnSeconds) throws Exception {
        this.cluster = cluster;
        this.turnSeconds = turnSeconds;
        writer =
                CountingWriter.ofOrders(cluster, cluster.createTopic(12, Map.of()), Map.of("compression.type", "none"));
        if (warmUpSeconds > 0) {
            write(WARM_UP_PER_SECOND, warmUpSeconds);
        }
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        write(PER_SECOND, turnSeconds);
        return figures(watch.stop());
    }

    @Override
    public void verify() throws Exception {
        writer.verify();
    }

    /** A small cluster is seldom warm, so its compilers are a figure of their own. */
    static Turn figures(Stopwatch.Cost cost) {
        return new Turn()
                .quotient("CPU, cores", cost.brokerCpu(), cost.seconds())
                .quotient("CPU with JIT, cores", cost.brokerCpu() + cost.brokerJit(), cost.seconds());
    }

    private void write(int perSecond, double seconds) throws Exception {
        try (PacedWrites writes = new PacedWrites(writer, perSecond)) {
            Thread.sleep((long) (seconds * 1000));
            writes.finish();
        }
    }
}
