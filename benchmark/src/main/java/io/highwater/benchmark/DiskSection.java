package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.SustainedLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.report.FigureRow;
import java.util.List;
import java.util.Map;

/**
 * The section on writes to a real disk. A turn is one long run.
 *
 * @param length the factor for times
 */
record DiskSection(double length) {
    static final String NAME = "disk";

    private static final int PER_SECOND = 100_000;

    Section section() {
        return new Section(
                NAME,
                1,
                false,
                false,
                List.of(
                        new Scenario(
                                "sustained",
                                FigureRow.number(PER_SECOND) + " records/s",
                                new Alternation(0, 0, 1, 0),
                                cluster -> new SustainedLoad(cluster, PER_SECOND, 90 * length, Map.of())),
                        new Scenario(
                                "flushed",
                                "flush.ms=200",
                                new Alternation(0, 0, 3, 0),
                                cluster -> new SustainedLoad(
                                        cluster, PER_SECOND, 20 * length, Map.of("flush.ms", "200")))));
    }
}
