package io.highwater.benchmark.measure;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import org.HdrHistogram.Histogram;

/** The figures of one turn of one cluster, by their names in the table. */
public final class Turn {
    /** How long a steady load runs in a turn. Short, so that both clusters meet the same speed of the machine. */
    public static final double SECONDS = 0.4;

    private static final double MAX_WARM_JIT_CORES = 0.1;

    private final Map<String, Reading> readings = new LinkedHashMap<>();
    private final Set<String> withoutRatio = new HashSet<>();
    private final Set<String> coarse = new HashSet<>();
    private double jitCores;

    /** An empty histogram for microseconds, precise to 1 %. */
    public static Histogram latencies() {
        return new Histogram(2);
    }

    /** A turn that is meant to find the brokers warm: their JIT compilers tell whether it did. */
    public static Turn warm(Stopwatch.Cost cost) {
        Turn turn = new Turn();
        turn.jitCores = cost.brokerJit() / cost.seconds();
        return turn;
    }

    public Turn value(String figure, double value) {
        return quotient(figure, value, 1);
    }

    public Turn quotient(String figure, double amount, double per) {
        readings.put(figure, new Reading.Quotient(amount, per));
        return this;
    }

    /** The figure is the median of all turns. */
    public Turn median(String figure, double value) {
        readings.put(figure, new Reading.Median(List.of(value)));
        return this;
    }

    /** The figure is the highest of all turns. */
    public Turn maximum(String figure, double value) {
        readings.put(figure, new Reading.Maximum(value));
        return this;
    }

    public Turn percentile(String figure, Histogram micros, double percent) {
        readings.put(figure, new Reading.Percentile(micros, percent));
        return this;
    }

    /** The figure tells about the machine or a library, so a ratio would compare only noise. */
    public Turn withoutRatio(String figure) {
        withoutRatio.add(figure);
        return this;
    }

    public boolean hasRatio(String figure) {
        return !withoutRatio.contains(figure);
    }

    /** The figure comes in large steps, so its ratio is only given roughly. */
    public Turn coarse(String figure) {
        coarse.add(figure);
        return this;
    }

    public boolean isCoarse(String figure) {
        return coarse.contains(figure);
    }

    public List<String> figures() {
        return List.copyOf(readings.keySet());
    }

    /** Whether the JIT compilers rested during these turns. */
    public static boolean areWarm(List<Turn> turns) {
        return jitCores(turns) <= MAX_WARM_JIT_CORES;
    }

    public static double jitCores(List<Turn> turns) {
        return turns.stream().mapToDouble(turn -> turn.jitCores).average().orElse(0);
    }

    /** Repeats a warm-up until the JIT compilers rest during it. */
    public static void warmUp(int maxRuns, Callable<Turn> run) throws Exception {
        int runs = 1;
        while (!areWarm(List.of(run.call())) && runs < maxRuns) {
            runs++;
        }
    }

    Reading reading(String figure) {
        return Objects.requireNonNull(readings.get(figure), figure);
    }
}
