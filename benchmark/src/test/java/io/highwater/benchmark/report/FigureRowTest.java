package io.highwater.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import java.util.List;
import org.junit.jupiter.api.Test;

class FigureRowTest {
    @Test
    void eachProductHasTheMedianOfItsOwnRunsAndTheRatioHasTheRangeOfAll() {
        List<List<FigureRow>> runs = List.of(run("1,000", "9.00"), run("200†", "40.0"), run("90.0", "10.0"));

        assertThat(FigureRow.medians(runs))
                .containsExactly(new FigureRow("disk", "p99, ms", "200†", "10.0", "0.050 (0.0090–0.20)"));
    }

    @Test
    void aFloorHasNeitherARatioNorAMark() {
        var rounds = new Alternation.Rounds(List.of(floor(4)), List.of(floor(2)));

        assertThat(FigureRow.of("disk", rounds)).containsExactly(new FigureRow("disk", "plain", "4.00", "2.00", ""));
    }

    private static List<FigureRow> run(String kafka, String highwater) {
        return List.of(new FigureRow("disk", "p99, ms", kafka, highwater, "some"));
    }

    private static Turn floor(double value) {
        return Turn.warm(new Stopwatch.Cost(1, 1, 1, 1)).value("plain", value).withoutRatio("plain");
    }
}
