package io.highwater.benchmark.measure;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.Arrays;
import java.util.List;
import java.util.stream.DoubleStream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class EstimateTest {
    @Test
    void driftThatHitsBothDoesNotWidenTheInterval() {
        Estimate estimate = Estimate.of("x", turns(2, 4, 8, 16, 20), turns(1, 2, 4, 8, 10));

        assertThat(estimate).isEqualTo(new Estimate(10, 5, new Estimate.Interval(0.5, 0.5)));
    }

    @Test
    void oneExpensiveTurnCountsAndWidensTheInterval() {
        Estimate estimate = Estimate.of("x", turns(1, 1, 1, 1, 1), turns(1, 1, 1, 1, 6));

        assertThat(estimate).isEqualTo(new Estimate(1, 2, new Estimate.Interval(1, 4)));
    }

    @Test
    void fewTurnsGiveTheRangeOfTheirPairs() {
        assertThat(Estimate.of("x", turns(1, 4, 2), turns(2, 2, 2)).interval())
                .isEqualTo(new Estimate.Interval(0.5, 2));
        assertThat(Estimate.of("x", turns(1), turns(2)).interval()).isNull();
    }

    @Test
    void theRangeOfFewTurnsIncludesTheRatioOfAllTurns() {
        List<Turn> baseline = DoubleStream.of(1, 100)
                .mapToObj(value -> new Turn().maximum("x", value))
                .toList();
        List<Turn> highwater = List.of(p99(1000, 1), p99(1, 100));

        Estimate estimate = Estimate.of("x", baseline, highwater);

        assertThat(estimate.ratio())
                .isBetween(estimate.interval().low(), estimate.interval().high());
    }

    @Test
    void aPercentileIsOfAllRecordsAndNotAMeanOfTurns() {
        Estimate estimate = Estimate.of("x", List.of(p99(995, 1), p99(5, 80)), List.of(p99(980, 1), p99(20, 80)));

        assertThat(estimate.baseline()).isCloseTo(1, within(0.01));
        assertThat(estimate.highwater()).isCloseTo(80, within(0.8));
    }

    @Test
    void aMedianIgnoresOneSlowTurnAndAMaximumDoesNot() {
        List<Turn> turns = DoubleStream.of(3, 90, 1, 2)
                .mapToObj(value -> new Turn().median("median", value).maximum("maximum", value))
                .toList();

        assertThat(Estimate.of("median", turns, turns).highwater()).isEqualTo(2.5);
        assertThat(Estimate.of("median", turns.subList(0, 3), turns).baseline()).isEqualTo(3);
        assertThat(Estimate.of("maximum", turns, turns).highwater()).isEqualTo(90);
    }

    private static Turn p99(int records, long latencyMs) {
        Histogram micros = Turn.latencies();
        micros.recordValueWithCount(latencyMs * 1000, records);
        return new Turn().percentile("x", micros, 99);
    }

    private static List<Turn> turns(double... values) {
        return Arrays.stream(values)
                .mapToObj(value -> new Turn().value("x", value))
                .toList();
    }
}
