package io.highwater.benchmark.measure;

import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One figure of both clusters, over all their turns.
 *
 * @param interval the 95 % confidence interval of the ratio. With too few turns for that, the lowest and the highest
 *     ratio of a pair of turns or of all turns; null with one turn
 */
public record Estimate(
        double baseline, double highwater, @Nullable Interval interval) {
    private static final int MIN_TURNS = 5;
    private static final int RESAMPLES = 400;

    public record Interval(double low, double high) {}

    /** The turns with the same index ran one after the other. The bootstrap draws such pairs, which cancels drift. */
    public static Estimate of(String figure, List<Turn> baseline, List<Turn> highwater) {
        int turns = baseline.size();
        int[] all = IntStream.range(0, turns).toArray();
        Interval interval = null;
        if (turns >= MIN_TURNS) {
            Random random = new Random(0);
            double[] ratios = Stream.generate(() -> random.ints(turns, 0, turns).toArray())
                    .limit(RESAMPLES)
                    .mapToDouble(drawn -> pool(figure, highwater, drawn) / pool(figure, baseline, drawn))
                    .sorted()
                    .toArray();
            int tail = RESAMPLES / 40;
            interval = new Interval(ratios[tail], ratios[RESAMPLES - 1 - tail]);
        } else if (turns > 1) {
            DoubleSummaryStatistics pairs = IntStream.range(0, turns)
                    .mapToDouble(turn -> pool(figure, highwater, turn) / pool(figure, baseline, turn))
                    .summaryStatistics();
            // The ratio of two percentiles over all turns can lie outside the ratios of the pairs.
            pairs.accept(pool(figure, highwater, all) / pool(figure, baseline, all));
            interval = new Interval(pairs.getMin(), pairs.getMax());
        }
        return new Estimate(pool(figure, baseline, all), pool(figure, highwater, all), interval);
    }

    public double ratio() {
        return highwater / baseline;
    }

    private static double pool(String figure, List<Turn> turns, int... indexes) {
        return IntStream.of(indexes)
                .mapToObj(index -> turns.get(index).reading(figure))
                .reduce(Reading::plus)
                .orElseThrow()
                .value();
    }
}
