package io.highwater.benchmark.report;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The result of a section. */
public record FigureTable(String baseline, List<FigureRow> rows, String command, String machine, double otherCores) {
    private static final Pattern FOOTER = Pattern.compile("`(.+)`: (.+); other load ([\\d.]+) cores");

    /** Reads what {@link #markdown} has written of two products. */
    static FigureTable parse(String markdown) throws IOException {
        List<String[]> lines = markdown.lines()
                .filter(line -> line.startsWith("| "))
                .map(line -> line.split(" *\\| *", -1))
                .toList();
        Matcher footer = FOOTER.matcher(markdown);
        if (lines.isEmpty() || !footer.find()) {
            throw new IOException("not a table of the benchmark: " + markdown);
        }
        List<FigureRow> rows = new ArrayList<>();
        String scenario = "";
        for (String[] cells : lines.subList(1, lines.size())) {
            scenario = cells[1].isEmpty() ? scenario : cells[1];
            rows.add(new FigureRow(scenario, cells[2], cells[3], cells[4], cells[5]));
        }
        return new FigureTable(
                lines.get(0)[3], rows, footer.group(1), footer.group(2), Double.parseDouble(footer.group(3)));
    }

    public String markdown() {
        String footer =
                String.format(Locale.ROOT, "\n`%s`: %s; other load %.2f cores.\n", command, machine, otherCores);
        if (rows.isEmpty()) {
            return "No figure of this run is a loss or a large gain.\n" + footer;
        }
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
        return text + footer;
    }

    private static String line(String... cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
