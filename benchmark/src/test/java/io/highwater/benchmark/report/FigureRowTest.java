package io.highwater.benchmark.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Stopwatch;
import io.highwater.benchmark.measure.Turn;
import java.util.List;
import org.junit.jupiter.api.Test;

class FigureRowTest {
    @Test
    void aFloorHasNeitherARatioNorAMark() {
        var rounds = new Alternation.Rounds(List.of(floor(4)), List.of(floor(2)));

        assertThat(FigureRow.of("disk", rounds)).containsExactly(new FigureRow("disk", "plain", "4.00", "2.00", ""));
    }

    private static Turn floor(double value) {
        return Turn.warm(new Stopwatch.Cost(1, 1, 1, 1)).value("plain", value).withoutRatio("plain");
    }
}
