package io.highwater.benchmark.costs;

import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.MeasuredCluster;
import org.jspecify.annotations.Nullable;

/**
 * What a row measures.
 *
 * @param before runs before each turn, and is not measured. With it, a turn has only one run
 * @param endsThreads whether a broker does the work on threads that end with it. Only the total of the process then has
 *     their CPU time, in steps of 10 ms
 */
public record Operation(@Nullable Step before, Step run, boolean endsThreads) {
    static final String CPU = "CPU, ms";
    static final String TIME = "time, ms";

    private static final double TURN_SECONDS = 0.08;

    /** Fails unless the broker has done what was asked. */
    public interface Step {
        void run() throws Exception;
    }

    static Operation repeated(Step run) {
        return new Operation(null, run, false);
    }

    static Operation prepared(Step before, Step run) {
        return new Operation(before, run, false);
    }

    Operation endingThreads() {
        return new Operation(before, run, true);
    }

    public Turn turn(MeasuredCluster cluster) throws Exception {
        if (before != null) {
            before.run();
        }
        double totalBefore = cluster.cpuSeconds();
        Stopwatch stopwatch = cluster.stopwatch();
        int runs = 0;
        do {
            run.run();
            runs++;
        } while (before == null && stopwatch.seconds() < TURN_SECONDS);
        Stopwatch.Cost cost = stopwatch.stop();
        double cpu = endsThreads
                ? Math.max(cost.brokerCpu(), cluster.cpuSeconds() - totalBefore - cost.brokerJit())
                : cost.brokerCpu();
        return Turn.warm(cost).quotient(CPU, cpu * 1e3, runs).quotient(TIME, cost.seconds() * 1e3, runs);
    }
}
