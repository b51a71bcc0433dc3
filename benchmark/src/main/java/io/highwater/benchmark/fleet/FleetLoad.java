package io.highwater.benchmark.fleet;

import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;

/** Times one round of a fleet in each turn. Faults add up over all rounds, so that those of the warm-up show too. */
public final class FleetLoad implements MeasuredLoad {
    private final MeasuredCluster cluster;
    private final Fleet fleet;
    private final FaultCounts faults;

    public FleetLoad(MeasuredCluster cluster, Fleet fleet) {
        this.cluster = cluster;
        this.fleet = fleet;
        faults = new FaultCounts(cluster.name());
    }

    @Override
    public Turn turn() throws Exception {
        Fleet.Round round = fleet.prepare(faults);
        Stopwatch watch = cluster.stopwatch();
        round.run();
        Stopwatch.Cost cost = watch.stop();
        round.finish();
        return Turn.warm(cost)
                .median("time, s", cost.seconds())
                .median("CPU, s", cost.brokerCpu())
                .maximum("errors", (double) faults.errors())
                .maximum("lost connections", (double) faults.lostConnections());
    }

    /** What a client did not get is in the table, as an error. */
    @Override
    public void verify() {}
}
