package io.highwater.benchmark.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Puts a table into the performance page, and brings the README's chart up to date with all tables there. */
public final class PerformancePage {
    public static final String PAGE = "docs/performance.md";
    static final String CHART = "docs/images/performance.svg";

    /** A row for the chart. Its scenario is a pattern, and may appear as {@code $0} in the detail. Less is better. */
    private record Headline(String section, String scenario, String figure, String title, String detail) {}

    private static final List<Headline> HEADLINES = List.of(
            new Headline("start", "first record", "time, s", "Start", "until the first acknowledged record"),
            new Headline("one-node", "produce", "memory, MiB", "Memory", "at full speed, with default heaps"),
            new Headline("one-node", "produce", "CPU, s/GB", "Produce", "CPU of the broker"),
            new Headline("one-node", "1,000 records/s", "p99, ms", "Latency", "p99 at 1,000 records/s"),
            new Headline("failover", "leader killed", "wait, s", "Failover", "longest write when a leader is killed"),
            new Headline("disk", ".+ records/s", "p99, ms", "Disk", "p99 of writes at $0"));

    private final Path home;

    public PerformancePage(Path home) {
        this.home = home;
    }

    /** Fails now if the results of these sections would have no place. */
    public void checkMarkers(List<String> sections) throws IOException {
        for (String section : sections) {
            block(section).read();
        }
        readme().read();
    }

    public void write(String section, FigureTable table) throws IOException {
        block(section).write(table.markdown());
        List<BarChart.Panel> panels = new ArrayList<>();
        for (Headline headline : HEADLINES) {
            FigureTable.parse(block(headline.section).read()).ifPresent(found -> panels.add(panel(headline, found)));
        }
        if (!panels.isEmpty()) {
            BarChart chart = new BarChart(panels);
            MarkedBlock.replace(home.resolve(CHART), chart.svg());
            readme().write("![" + chart.description() + "](" + CHART + ")\n");
        }
    }

    /** For a section that has tables of its own kind, and no part in the chart. */
    public void write(String section, String markdown) throws IOException {
        block(section).write(markdown);
    }

    private static BarChart.Panel panel(Headline headline, FigureTable table) {
        FigureRow row = table.rows().stream()
                .filter(each -> each.scenario().matches(headline.scenario)
                        && each.figure().equals(headline.figure))
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(PAGE + " has no row for the chart's " + headline));
        return new BarChart.Panel(headline.title, headline.detail.replace("$0", row.scenario()), row, table);
    }

    private MarkedBlock block(String section) {
        return new MarkedBlock(home.resolve(PAGE), section);
    }

    private MarkedBlock readme() {
        return new MarkedBlock(home.resolve("README.md"), "chart");
    }
}
