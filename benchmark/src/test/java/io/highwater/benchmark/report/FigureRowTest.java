package io.highwater.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FigureRowTest {
    @Test
    void aFloorHasNeitherARatioNorAMark() {
        var rounds = new Alternation.Rounds(List.of(floor(4)), List.of(floor(2)));

        assertThat(FigureRow.of("disk", rounds)).containsExactly(new FigureRow("disk", "plain", "4.00", "2.00", ""));
    }

    @ParameterizedTest
    @CsvSource({"1500, 100000, about 67", "500, 700, about 1.4", "700, 500, about 0.71", "300, 700, about 2.3"})
    void aCoarseFigureHasARoughRatio(double baseline, double highwater, String ratio) {
        var rounds = new Alternation.Rounds(List.of(coarse(baseline)), List.of(coarse(highwater)));

        assertThat(FigureRow.of("rate", rounds)).extracting(FigureRow::ratio).containsExactly(ratio);
    }

    private static Turn coarse(double value) {
        return new Turn().value("records/s", value).coarse("records/s");
    }

    private static Turn floor(double value) {
        return Turn.warm(new Stopwatch.Cost(1, 1, 1, 1)).value("plain", value).withoutRatio("plain");
    }
}
