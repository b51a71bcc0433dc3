package io.highwater.benchmark.report;

import io.highwater.benchmark.report.BarChart.Bar;
import io.highwater.benchmark.report.BarChart.Panel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** Chooses the rows of the README's chart. In each, less is better. None is a p99, which swings between runs. */
public final class Headlines {
    /** On the command line, it stands for the {@link #SECTIONS}. */
    public static final String NAME = "chart";

    public static final List<String> SECTIONS = List.of("start", "disk", "light", "replicas", "failover");

    private static final String KAFKA = "Kafka";
    private static final String SUSTAINED = "100,000 records/s";

    private Headlines() {}

    /** @param tables by section */
    static BarChart chart(Map<String, FigureTable> tables) {
        FigureRow start = row(tables, "start", "first record", "time, s");
        FigureRow memory = row(tables, "disk", SUSTAINED, "memory, MiB");
        FigureRow cpu = row(tables, "light", "100 records/s, the first", "CPU with JIT, cores");
        FigureRow latency = row(tables, "replicas", "1,000 records/s", "p50, ms");
        FigureRow failover = row(tables, "failover", "leader killed", "wait, s");
        FigureRow cost = row(tables, "replicas", "produce", "CPU, s/GB");
        List<Panel> panels = List.of(
                panel("Start", "until the first acknowledged record", start, KAFKA),
                panel("Memory", "one node at 100 MB/s, default heaps", memory, "Kafka, -Xms1G"),
                panel("CPU", "three new nodes at 100 records/s, with JIT", cpu, KAFKA),
                panel("Latency", "median at 1,000 records/s, three replicas", latency, KAFKA),
                panel("Failover", "longest write when a leader is killed", failover, KAFKA),
                panel("CPU", "for writes at full speed, three replicas", cost, KAFKA));
        String baseline =
                tables.values().stream().map(FigureTable::baseline).distinct().collect(Collectors.joining(" and "));
        // Without the file system, which differs between the sections.
        List<String> machines = tables.values().stream()
                .map(table -> table.machine().replaceFirst(", [^,]*$", "."))
                .distinct()
                .toList();
        return new BarChart(panels, baseline, machines);
    }

    private static Panel panel(String title, String detail, FigureRow row, String kafkaLabel) {
        List<Bar> bars = List.of(
                new Bar(kafkaLabel, FigureRow.rounded(row.baseline())),
                new Bar("Highwater", FigureRow.rounded(row.highwater())));
        return new Panel(title, detail, row.figure().substring(row.figure().lastIndexOf(' ') + 1), bars);
    }

    private static FigureRow row(Map<String, FigureTable> tables, String section, String scenarioStart, String figure) {
        return Objects.requireNonNull(tables.get(section)).rows().stream()
                .filter(row ->
                        row.scenario().startsWith(scenarioStart) && row.figure().equals(figure))
                .findFirst()
                .orElseThrow(
                        () -> new IllegalStateException("the chart lacks '" + figure + "' of '" + scenarioStart + "'"));
    }
}
