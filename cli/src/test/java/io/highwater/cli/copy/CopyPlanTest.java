package io.highwater.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CopyPlanTest {
    @ParameterizedTest
    @CsvSource({"10, 20, false", "11, 21, false", "20, 30, false", "21, 31, true"})
    void aRunThatFinishesAnInterruptedRangeKnowsWhetherItsOwnIsLeft(long fromMs, long untilMs, boolean isLeft)
            throws IOException {
        TimeRange earlier = new TimeRange(10, 20);
        TimeRange asked = new TimeRange(fromMs, untilMs);
        var request = new CopyRequest("a", "b", null, null, Long.MAX_VALUE, asked, false, "", false, false, false);
        var interrupted = new CopyPosition(earlier, false, Map.of());

        CopyPlan plan = CopyPlan.of(request, List.of(), Map.of(), interrupted);

        assertThat(plan.times()).isEqualTo(earlier);
        assertThat(plan.leavesOut(asked)).isEqualTo(isLeft);
    }
}
