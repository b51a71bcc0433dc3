package io.highwater.benchmark.report;

import java.util.List;
import java.util.Locale;

/** The result of a section. */
public record FigureTable(String baseline, List<FigureRow> rows, String command, String machine, double otherCores) {
    public String markdown() {
        boolean isAlone = rows.stream().allMatch(row -> row.baseline().isEmpty());
        StringBuilder text = new StringBuilder(
                isAlone
                        ? line("Scenario", "Figure", "Highwater") + "|---|---|--:|\n"
                        : line("Scenario", "Figure", baseline, "Highwater", "Ratio") + "|---|---|--:|--:|--:|\n");
        String previous = "";
        for (FigureRow row : rows) {
            String scenario = row.scenario().equals(previous) ? "" : row.scenario();
            text.append(
                    isAlone
                            ? line(scenario, row.figure(), row.highwater())
                            : line(scenario, row.figure(), row.baseline(), row.highwater(), row.ratio()));
            previous = row.scenario();
        }
        return text + String.format(Locale.ROOT, "\n`%s`: %s; other load %.2f cores.\n", command, machine, otherCores);
    }

    private static String line(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
