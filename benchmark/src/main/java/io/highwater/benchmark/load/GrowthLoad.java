package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import java.util.List;
import java.util.Map;

/** Something grows on a node as fast as it can, and a bystander that writes every 10 ms measures its latency. */
public final class GrowthLoad implements MeasuredLoad {
    /** How many things one step adds. */
    public static final int STEP = 100;

    private static final int WARM_UP_WRITES = 300;

    /** What grows. */
    public interface Growing {
        /** Adds {@link #STEP} things to those that exist. */
        void grow(int existing) throws Exception;

        /** How many the node has. */
        long count() throws Exception;
    }

    private final MeasuredCluster cluster;
    private final Growing growing;
    private final int stepsPerTurn;
    private final CountingWriter bystander;
    private int existing;

    public GrowthLoad(MeasuredCluster cluster, Growing growing, int stepsPerTurn) throws Exception {
        this.cluster = cluster;
        this.growing = growing;
        this.stepsPerTurn = stepsPerTurn;
        bystander = new CountingWriter(
                cluster.createTopic(1, Map.of()), List.of(cluster.clients().producer(Map.of("linger.ms", 0))), 100);
        for (int i = 0; i < WARM_UP_WRITES; i++) {
            bystander.send();
            bystander.flush();
        }
    }

    @Override
    public Turn turn() throws Exception {
        Stopwatch watch = cluster.stopwatch();
        try (PacedWrites writes = new PacedWrites(bystander, 100)) {
            for (int step = 0; step < stepsPerTurn; step++) {
                growing.grow(existing);
                existing += STEP;
            }
            Stopwatch.Cost cost = watch.stop();
            return Turn.warm(cost)
                    .percentile("p99, ms", writes.finish(), 99)
                    .quotient("added/s", stepsPerTurn * STEP, cost.seconds());
        }
    }

    @Override
    public void verify() throws Exception {
        bystander.verify();
        MeasuredLoad.expect("the number after the growth", existing, growing.count());
    }
}
