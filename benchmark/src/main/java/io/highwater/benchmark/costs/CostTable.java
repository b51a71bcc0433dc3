package io.highwater.benchmark.costs;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Estimate;
import io.highwater.benchmark.report.FigureRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Orders the measured rows, the worst ratio first. Each cell has the figures of the small and of the large input. */
public final class CostTable {
    /** Marks a CPU time that grows faster than its input. */
    static final String STEEP = " ▲";

    /** A cost that is proportional to its input stays below this many times its input's growth, despite noise. */
    private static final double MAX_EXCESS_GROWTH = 1.5;

    private static final List<String> FIGURES = List.of(Operation.CPU, Operation.TIME);

    /** If only one product ran, its turns stand for both. */
    public record Measured(int input, Alternation.Rounds rounds) {
        private Estimate estimate(String figure) {
            return Estimate.of(figure, rounds.baseline(), rounds.highwater());
        }
    }

    private final Map<Cost, List<Measured>> results = new LinkedHashMap<>();
    private final boolean hasBaseline;

    public CostTable(boolean hasBaseline) {
        this.hasBaseline = hasBaseline;
    }

    /** The small input comes first. Returns the lines of the row so far. */
    public List<FigureRow> add(Cost cost, Measured measured) {
        results.computeIfAbsent(cost, first -> new ArrayList<>()).add(measured);
        return lines(cost, List.of(measured));
    }

    public List<FigureRow> rows() {
        List<FigureRow> rows = new ArrayList<>();
        results.entrySet().stream()
                .sorted(Comparator.comparingDouble(row -> -worstRatio(row.getValue())))
                .forEach(row -> rows.addAll(lines(row.getKey(), row.getValue())));
        if (hasBaseline) {
            FIGURES.forEach(figure -> rows.add(new FigureRow(
                    "**median**",
                    figure,
                    "",
                    "",
                    both(IntStream.range(0, 2).mapToObj(input -> FigureRow.factor(median(figure, input)))))));
        }
        return rows;
    }

    private List<FigureRow> lines(Cost cost, List<Measured> inputs) {
        String title = "`" + cost.name() + "`: "
                + cost.title()
                        .replace(
                                "%s", both(inputs.stream().map(each -> String.format(Locale.ROOT, "%,d", each.input))));
        List<FigureRow> lines = new ArrayList<>();
        for (String figure : FIGURES) {
            Function<BiFunction<Estimate, Alternation.Rounds, String>, String> cell =
                    text -> both(inputs.stream().map(each -> text.apply(each.estimate(figure), each.rounds)));
            boolean isSteep = figure.equals(Operation.CPU)
                    && inputs.get(inputs.size() - 1).estimate(figure).highwater()
                            > inputs.get(0).estimate(figure).highwater() * Cost.GROWTH * MAX_EXCESS_GROWTH;
            lines.add(new FigureRow(
                    title,
                    figure,
                    hasBaseline
                            ? cell.apply((estimate, turns) -> FigureRow.cell(estimate.baseline(), turns.baseline()))
                            : "",
                    cell.apply((estimate, turns) -> FigureRow.cell(estimate.highwater(), turns.highwater()))
                            + (isSteep ? STEEP : ""),
                    hasBaseline ? cell.apply((estimate, turns) -> FigureRow.factor(estimate.ratio())) : ""));
        }
        return lines;
    }

    private static double worstRatio(List<Measured> inputs) {
        return inputs.stream()
                .flatMap(each -> FIGURES.stream().map(each::estimate))
                .mapToDouble(Estimate::ratio)
                .max()
                .orElseThrow();
    }

    private double median(String figure, int input) {
        double[] ratios = results.values().stream()
                .mapToDouble(inputs -> inputs.get(input).estimate(figure).ratio())
                .sorted()
                .toArray();
        return (ratios[(ratios.length - 1) / 2] + ratios[ratios.length / 2]) / 2;
    }

    private static String both(Stream<String> figures) {
        return figures.collect(Collectors.joining(" / "));
    }
}
