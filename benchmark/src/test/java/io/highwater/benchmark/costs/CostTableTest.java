package io.highwater.benchmark.costs;

import static org.assertj.core.api.Assertions.assertThat;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;
import org.junit.jupiter.api.Test;

class CostTableTest {
    private final CostTable table = new CostTable(true);

    @Test
    void theWorstRatioOfEitherFigureAndInputComesFirstAndTheMediansLast() {
        add("metadata", turn(1, 1), turn(2, 2));
        add("commit", turn(2, 2), turn(20, 5));
        add("scrape", turn(3, 30), turn(4, 4));

        assertThat(table.rows())
                .extracting(row -> row.scenario().split(":", -1)[0] + " " + row.ratio())
                .containsExactly(
                        "`scrape` 0.30 / 0.40", "`scrape` 3.00 / 0.40",
                        "`commit` 0.20 / 2.00", "`commit` 0.20 / 0.50",
                        "`metadata` 0.10 / 0.20", "`metadata` 0.10 / 0.20",
                        "**median** 0.20 / 0.40", "**median** 0.20 / 0.40");
    }

    @Test
    void onlyACpuTimeThatGrowsFasterThanItsInputIsMarked() {
        add("commit", turn(1, 1), turn(16, 16));
        add("metadata", turn(1, 1), turn(11, 11));

        assertThat(table.rows())
                .filteredOn(row -> row.highwater().endsWith(CostTable.STEEP))
                .containsExactly(new FigureRow(
                        "`commit`: one commit of 600 / 6,000 offsets",
                        Operation.CPU,
                        "10.0 / 10.0",
                        "1.00 / 16.0 ▲",
                        "0.10 / 1.60"));
    }

    /** The baseline always takes 10 ms. */
    private void add(String name, Turn small, Turn large) {
        Cost cost = Costs.ALL.stream()
                .filter(row -> row.name().equals(name))
                .findFirst()
                .orElseThrow();
        List<Turn> baseline = List.of(turn(10, 10));
        table.add(
                cost, new CostTable.Measured(cost.inputs(1).get(0), new Alternation.Rounds(baseline, List.of(small))));
        table.add(
                cost, new CostTable.Measured(cost.inputs(1).get(1), new Alternation.Rounds(baseline, List.of(large))));
    }

    private static Turn turn(double cpuMs, double timeMs) {
        return new Turn().value(Operation.CPU, cpuMs).value(Operation.TIME, timeMs);
    }
}
