package io.highwater.benchmark.report;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** Draws groups of bars as SVG. It has its own background, so it is legible even if the page has the other theme. */
record BarChart(List<Panel> panels, String baseline, List<String> machines) {
    private static final int WIDTH = 840;
    private static final int MARGIN = 28;
    private static final int TOP = 88;
    private static final int PANEL_WIDTH = 404;
    private static final int PANEL_HEIGHT_WITHOUT_BARS = 48;
    private static final int BAR_HEIGHT = 22;
    private static final int LABEL_WIDTH = 146;
    private static final int MAX_BAR_WIDTH = 155;
    private static final int LINE_HEIGHT = 18;

    private static final String STYLE = """
            <style>
            text { font: 13px "Segoe UI", Helvetica, Arial, sans-serif; fill: #1f2328 }
            .heading { font-size: 19px; font-weight: 600 } .title { font-size: 15px; font-weight: 600 }
            .card { fill: #ffffff; stroke: #d1d9e0 } .note { fill: #59636e }
            .baseline { fill: #a3adb8 } .highwater { fill: #0b72d0 }
            @media (prefers-color-scheme: dark) {
              text { fill: #f0f6fc } .card { fill: #0d1117; stroke: #3d444d } .note { fill: #a0a8b2 }
              .baseline { fill: #656c76 } .highwater { fill: #4aa3ff }
            }
            </style>
            """;

    /** The cell is as in a table. */
    record Bar(String label, String cell) {}

    /** Highwater's bar is the last. */
    record Panel(String title, String detail, String unit, List<Bar> bars) {
        String withUnit(Bar bar) {
            return bar.cell.replaceFirst("[\\d,.]+", "$0 " + unit);
        }

        String inWords() {
            return bars.stream()
                    .map(bar -> bar.label + ": " + withUnit(bar))
                    .collect(Collectors.joining("; ", title + ", " + detail + ". ", "."));
        }
    }

    /** The chart in words. */
    String description() {
        return panels.stream().map(Panel::inWords).collect(Collectors.joining("\n", heading() + ".\n", ""));
    }

    String svg() {
        StringBuilder body = new StringBuilder(text("heading", MARGIN, 44, heading()));
        int y = TOP;
        for (int first = 0; first < panels.size(); first += 2) {
            int bars = 0;
            for (int i = first; i < Math.min(first + 2, panels.size()); i++) {
                body.append(draw(panels.get(i), MARGIN + (i - first) * PANEL_WIDTH, y));
                bars = Math.max(bars, panels.get(i).bars.size());
            }
            y += PANEL_HEIGHT_WITHOUT_BARS + bars * BAR_HEIGHT;
        }
        for (String note : notes()) {
            body.append(text("note", MARGIN, y, note));
            y += LINE_HEIGHT;
        }
        int height = y + 6;
        return """
                <svg xmlns="http://www.w3.org/2000/svg" width="%s" height="%s" viewBox="0 0 %s %s" role="img">
                <title>%s</title>
                %s<rect class="card" x="0.5" y="0.5" width="%s" height="%s" rx="8"/>
                %s</svg>
                """.formatted(WIDTH, height, WIDTH, height, escape(heading()), STYLE, WIDTH - 1, height - 1, body);
    }

    private String heading() {
        return "Highwater compared with " + baseline;
    }

    private List<String> notes() {
        String notWarm = description().contains(FigureRow.NOT_WARM)
                ? " " + FigureRow.NOT_WARM + " JIT compilers still busy."
                : "";
        List<String> notes = new ArrayList<>(List.of(
                "Shorter is better. The figures are rounded from the manual's tables. Default settings unless stated."
                        + notWarm,
                "In the run of Memory, both have log.flush.scheduler.interval.ms=200."));
        notes.add("Start, Failover and the runs with three replicas have their logs in memory if there is room.");
        notes.addAll(machines);
        return notes;
    }

    private static String draw(Panel panel, int x, int y) {
        StringBuilder svg = new StringBuilder(
                "<text x='%s' y='%s'><tspan class='title'>%s</tspan><tspan class='note' dx='8'>%s</tspan></text>\n"
                        .formatted(x, y, escape(panel.title), escape(panel.detail)));
        for (int i = 0; i < panel.bars.size(); i++) {
            svg.append(bar(panel, i, x, y + 12 + i * BAR_HEIGHT));
        }
        return svg.toString();
    }

    private static String bar(Panel panel, int index, int x, int y) {
        Bar bar = panel.bars.get(index);
        double max = panel.bars.stream()
                .mapToDouble(each -> FigureRow.value(each.cell))
                .max()
                .orElseThrow();
        int width = (int) Math.max(1, Math.round(MAX_BAR_WIDTH * FigureRow.value(bar.cell) / max));
        return text("note", x, y + 13, bar.label)
                + "<rect class='%s' x='%s' y='%s' width='%s' height='17' rx='2'/>\n"
                        .formatted(index == panel.bars.size() - 1 ? "highwater" : "baseline", x + LABEL_WIDTH, y, width)
                + text("value", x + LABEL_WIDTH + width + 8, y + 13, panel.withUnit(bar));
    }

    private static String text(String style, int x, int y, String content) {
        return "<text class='%s' x='%s' y='%s'>%s</text>\n".formatted(style, x, y, escape(content));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
