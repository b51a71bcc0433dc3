package io.highwater.benchmark.report;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Estimate;
import io.highwater.benchmark.measure.Turn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.IntStream;

/** One row of a table, as it is printed. */
public record FigureRow(String scenario, String figure, String baseline, String highwater, String ratio) {
    /** Marks the figures of brokers whose JIT compilers were still busy. */
    static final String NOT_WARM = "†";

    public static List<FigureRow> of(String scenario, Alternation.Rounds rounds) {
        List<FigureRow> rows = new ArrayList<>();
        for (String figure : rounds.baseline().get(0).figures()) {
            Estimate estimate = Estimate.of(figure, rounds.baseline(), rounds.highwater());
            Estimate.Interval interval = estimate.interval();
            String spread = interval == null ? "" : range(interval.low(), interval.high());
            if (!rounds.baseline().get(0).hasRatio(figure)) {
                rows.add(
                        new FigureRow(scenario, figure, number(estimate.baseline()), number(estimate.highwater()), ""));
                continue;
            }
            rows.add(new FigureRow(
                    scenario,
                    figure,
                    cell(estimate.baseline(), rounds.baseline()),
                    cell(estimate.highwater(), rounds.highwater()),
                    estimate.baseline() == 0 ? "" : factor(estimate.ratio()) + spread));
        }
        return rows;
    }

    /** The rows of turns that the baseline has not had. */
    public static List<FigureRow> alone(String scenario, List<Turn> turns) {
        return of(scenario, new Alternation.Rounds(turns, turns)).stream()
                .map(row -> new FigureRow(scenario, row.figure, "", row.highwater, ""))
                .toList();
    }

    /** Of an odd number of runs that have the same rows. Behind the ratio stand the lowest and highest of one run. */
    public static List<FigureRow> medians(List<List<FigureRow>> runs) {
        return IntStream.range(0, runs.get(0).size())
                .mapToObj(
                        index -> median(runs.stream().map(run -> run.get(index)).toList()))
                .toList();
    }

    /** At least three significant digits. */
    public static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == 0 ? "%,.0f" : "%.3g", value);
    }

    static double value(String cell) {
        return Double.parseDouble(cell.replace(NOT_WARM, "").replace(",", ""));
    }

    private static FigureRow median(List<FigureRow> rows) {
        String baseline = median(rows, FigureRow::baseline);
        String highwater = median(rows, FigureRow::highwater);
        String ratio = "";
        if (rows.stream().noneMatch(row -> row.ratio.isEmpty())) {
            DoubleSummaryStatistics each = rows.stream()
                    .mapToDouble(row -> value(row.highwater) / value(row.baseline))
                    .summaryStatistics();
            ratio = factor(value(highwater) / value(baseline)) + range(each.getMin(), each.getMax());
        }
        return new FigureRow(rows.get(0).scenario, rows.get(0).figure, baseline, highwater, ratio);
    }

    private static String median(List<FigureRow> rows, Function<FigureRow, String> cell) {
        return rows.stream()
                .map(cell)
                .sorted(Comparator.comparingDouble(FigureRow::value))
                .toList()
                .get(rows.size() / 2);
    }

    private static String range(double low, double high) {
        return " (" + factor(low) + "–" + factor(high) + ")";
    }

    private static String cell(double value, List<Turn> turns) {
        return number(value) + (value == 0 || Turn.areWarm(turns) ? "" : NOT_WARM);
    }

    private static String factor(double ratio) {
        return ratio >= 1 ? number(ratio) : String.format(Locale.ROOT, "%.2g", ratio);
    }
}
