package io.highwater.benchmark.report;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the rows of a table that the manual keeps: those of the README's chart, the large gains, and each loss. A rule
 * chooses them, and not a list, so that a new loss cannot stay out of the manual.
 */
final class ManualRows {
    /** Highwater is at least this many times better in a large gain. The manual names this number. */
    private static final double LARGE_GAIN = 4;

    /** More is better for a rate, such as MB/s. Less is better for all other figures. */
    private static final Pattern RATE = Pattern.compile("/s\\b");

    private static final Pattern NUMBER = Pattern.compile("\\d[\\d,.]*");

    /** In the table of costs, a title or a cell has the values for a small and for a large input. */
    private static final Pattern BOTH_INPUTS = Pattern.compile("(\\d[\\d,.]*†?) / (\\d[\\d,.]*†?)( ▲)?");

    private ManualRows() {}

    static FigureTable of(String section, FigureTable table) {
        List<FigureRow> rows = withWorstInputs(table.rows()).stream()
                .filter(row -> Headlines.shows(section, row) || isLossOrLargeGain(row))
                .toList();
        return new FigureTable(table.baseline(), rows, table.command(), table.machine(), table.otherCores());
    }

    /** Gives each operation of the table of costs one row: that of the figure and the input with the worst ratio. */
    private static List<FigureRow> withWorstInputs(List<FigureRow> rows) {
        if (rows.stream().noneMatch(row -> BOTH_INPUTS.matcher(row.ratio()).matches())) {
            return rows;
        }
        Map<String, List<FigureRow>> byOperation = new LinkedHashMap<>();
        for (FigureRow row : rows) {
            byOperation
                    .computeIfAbsent(row.scenario(), first -> new ArrayList<>())
                    .addAll(List.of(ofInput(row, "$1"), ofInput(row, "$2")));
        }
        return byOperation.values().stream()
                .map(all -> all.stream()
                        .max(Comparator.comparingDouble(ManualRows::disadvantage))
                        .orElseThrow())
                .toList();
    }

    private static FigureRow ofInput(FigureRow row, String group) {
        return new FigureRow(
                BOTH_INPUTS.matcher(row.scenario()).replaceAll(group),
                row.figure(),
                BOTH_INPUTS.matcher(row.baseline()).replaceAll(group),
                BOTH_INPUTS.matcher(row.highwater()).replaceAll(group),
                BOTH_INPUTS.matcher(row.ratio()).replaceAll(group));
    }

    private static boolean isLossOrLargeGain(FigureRow row) {
        double disadvantage = disadvantage(row);
        return disadvantage > 1 || disadvantage <= 1 / LARGE_GAIN;
    }

    /** How many times worse Highwater is. It is 1 for a row that compares nothing, such as a lower bound. */
    private static double disadvantage(FigureRow row) {
        Matcher printed = NUMBER.matcher(row.ratio());
        double ratio;
        if (printed.find()) {
            ratio = FigureRow.value(printed.group());
        } else if (row.baseline().equals("0") && !row.highwater().equals("0")) {
            ratio = Double.POSITIVE_INFINITY;
        } else {
            return 1;
        }
        return RATE.matcher(row.figure()).find() ? 1 / ratio : ratio;
    }
}
