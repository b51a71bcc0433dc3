package io.highwater.benchmark.report;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Estimate;
import io.highwater.benchmark.measure.Turn;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** One row of a table, as it is printed. */
public record FigureRow(String scenario, String figure, String baseline, String highwater, String ratio) {
    /** Marks the figures of brokers whose JIT compilers were still busy. */
    static final String NOT_WARM = "†";

    public static List<FigureRow> of(String scenario, Alternation.Rounds rounds) {
        List<FigureRow> rows = new ArrayList<>();
        for (String figure : rounds.baseline().get(0).figures()) {
            Estimate estimate = Estimate.of(figure, rounds.baseline(), rounds.highwater());
            Estimate.Interval interval = estimate.interval();
            String spread =
                    interval == null || !Double.isFinite(interval.high()) ? "" : range(interval.low(), interval.high());
            if (!rounds.baseline().get(0).hasRatio(figure)) {
                rows.add(
                        new FigureRow(scenario, figure, number(estimate.baseline()), number(estimate.highwater()), ""));
                continue;
            }
            String ratio = "";
            if (estimate.baseline() != 0) {
                ratio = rounds.baseline().get(0).isCoarse(figure)
                        ? "about " + twoDigits(estimate.ratio())
                        : factor(estimate.ratio()) + spread;
            }
            rows.add(new FigureRow(
                    scenario,
                    figure,
                    cell(estimate.baseline(), rounds.baseline()),
                    cell(estimate.highwater(), rounds.highwater()),
                    ratio));
        }
        return rows;
    }

    /** The rows of turns that the baseline has not had. */
    public static List<FigureRow> alone(String scenario, List<Turn> turns) {
        return of(scenario, new Alternation.Rounds(turns, turns)).stream()
                .map(row -> new FigureRow(scenario, row.figure, "", row.highwater, ""))
                .toList();
    }

    /** This row of {@link #alone}, if it was the baseline that ran alone. */
    public FigureRow asBaseline() {
        return new FigureRow(scenario, figure, highwater, "", "");
    }

    /** At least three significant digits. */
    public static String number(double value) {
        return String.format(Locale.ROOT, value >= 100 || value == 0 ? "%,.0f" : "%.3g", value);
    }

    static double value(String cell) {
        return Double.parseDouble(cell.replace(NOT_WARM, "").replace(",", ""));
    }

    /** The cell with two significant digits, and its mark. */
    static String rounded(String cell) {
        return twoDigits(value(cell)) + (cell.endsWith(NOT_WARM) ? NOT_WARM : "");
    }

    private static String twoDigits(double value) {
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(2));
        return String.format(Locale.ROOT, "%,." + Math.max(0, rounded.scale()) + "f", rounded);
    }

    private static String range(double low, double high) {
        return " (" + factor(low) + "–" + factor(high) + ")";
    }

    /** With the mark of turns that were not warm. */
    public static String cell(double value, List<Turn> turns) {
        return number(value) + (value == 0 || Turn.areWarm(turns) ? "" : NOT_WARM);
    }

    public static String factor(double ratio) {
        return ratio >= 1 ? number(ratio) : String.format(Locale.ROOT, "%.2g", ratio);
    }
}
