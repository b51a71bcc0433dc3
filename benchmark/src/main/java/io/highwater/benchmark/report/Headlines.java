package io.highwater.benchmark.report;

import io.highwater.benchmark.report.BarChart.Bar;
import io.highwater.benchmark.report.BarChart.Panel;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Chooses the rows of the README's chart. In each, less is better. None is a p99, which swings between runs. */
public final class Headlines {
    /** On the command line, it stands for the {@link #SECTIONS}. */
    public static final String NAME = "chart";

    public static final List<String> SECTIONS = List.of("start", "disk", "light", "replicas", "failover");

    private static final String KAFKA = "Kafka";
    private static final Source START = new Source("start", "first record", "time, s");
    private static final Source MEMORY = new Source("disk", "100,000 records/s", "memory, MiB");
    private static final Source CPU = new Source("light", "100 records/s, the first", "CPU with JIT, cores");
    private static final Source LATENCY = new Source("replicas", "1,000 records/s", "p50, ms");
    private static final Source FAILOVER = new Source("failover", "leader killed", "wait, s");
    private static final Source COST = new Source("replicas", "produce", "CPU, s/GB");

    private record Source(String section, String scenarioStart, String figure) {
        boolean matches(FigureRow row) {
            return row.scenario().startsWith(scenarioStart) && row.figure().equals(figure);
        }
    }

    private Headlines() {}

    static boolean shows(String section, FigureRow row) {
        return Stream.of(START, MEMORY, CPU, LATENCY, FAILOVER, COST)
                .anyMatch(source -> source.section.equals(section) && source.matches(row));
    }

    /** @param tables by section */
    static BarChart chart(Map<String, FigureTable> tables) {
        FigureRow start = row(tables, START);
        FigureRow memory = row(tables, MEMORY);
        FigureRow cpu = row(tables, CPU);
        FigureRow latency = row(tables, LATENCY);
        FigureRow failover = row(tables, FAILOVER);
        FigureRow cost = row(tables, COST);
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

    private static FigureRow row(Map<String, FigureTable> tables, Source source) {
        return Objects.requireNonNull(tables.get(source.section)).rows().stream()
                .filter(source::matches)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "the chart lacks '" + source.figure + "' of '" + source.scenarioStart + "'"));
    }
}
