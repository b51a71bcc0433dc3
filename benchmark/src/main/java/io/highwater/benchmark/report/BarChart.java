package io.highwater.benchmark.report;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Draws pairs of bars as SVG. It has its own background, so it is legible even if the page has the other theme. */
record BarChart(List<Panel> panels) {
    private static final int WIDTH = 840;
    private static final int MARGIN = 28;
    private static final int TOP = 88;
    private static final int PANEL_WIDTH = 404;
    private static final int PANEL_HEIGHT = 92;
    private static final int LABEL_WIDTH = 76;
    private static final int MAX_BAR_WIDTH = 210;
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

    record Panel(String title, String detail, FigureRow row, FigureTable table) {
        String withUnit(String cell) {
            String unit = row.figure().substring(row.figure().lastIndexOf(' '));
            return cell.replaceFirst("[\\d,.]+", "$0" + unit);
        }
    }

    /** The chart in words. */
    String description() {
        return panels.stream()
                .map(panel -> panel.title + ", " + panel.detail + ": " + panel.withUnit(panel.row.highwater())
                        + " against " + panel.withUnit(panel.row.baseline()) + ".")
                .collect(Collectors.joining("\n", heading() + ".\n", ""));
    }

    String svg() {
        StringBuilder body = new StringBuilder(text("heading", MARGIN, 44, heading()));
        for (int i = 0; i < panels.size(); i++) {
            body.append(draw(panels.get(i), MARGIN + (i % 2) * PANEL_WIDTH, TOP + (i / 2) * PANEL_HEIGHT));
        }
        int y = TOP + ((panels.size() + 1) / 2) * PANEL_HEIGHT;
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
        return "Highwater compared with "
                + panels.stream()
                        .map(panel -> panel.table.baseline())
                        .distinct()
                        .collect(Collectors.joining(" and "));
    }

    private List<String> notes() {
        String method = "Shorter is better. Default settings, measured in turns by bin/benchmark."
                + (description().contains(FigureRow.NOT_WARM)
                        ? " " + FigureRow.NOT_WARM + " JIT compilers still busy."
                        : "");
        return Stream.concat(
                        Stream.of(method),
                        panels.stream()
                                .map(panel -> panel.table.machine() + ".")
                                .distinct())
                .toList();
    }

    private static String draw(Panel panel, int x, int y) {
        return "<text x='%s' y='%s'><tspan class='title'>%s</tspan><tspan class='note' dx='8'>%s</tspan></text>\n"
                        .formatted(x, y, escape(panel.title), escape(panel.detail))
                + bar(panel, false, x, y + 12)
                + bar(panel, true, x, y + 34);
    }

    private static String bar(Panel panel, boolean highwater, int x, int y) {
        String cell = highwater ? panel.row.highwater() : panel.row.baseline();
        double max = Math.max(FigureRow.value(panel.row.baseline()), FigureRow.value(panel.row.highwater()));
        int width = (int) Math.max(1, Math.round(MAX_BAR_WIDTH * FigureRow.value(cell) / max));
        return text("note", x, y + 13, highwater ? "Highwater" : "Kafka")
                + "<rect class='%s' x='%s' y='%s' width='%s' height='17' rx='2'/>\n"
                        .formatted(highwater ? "highwater" : "baseline", x + LABEL_WIDTH, y, width)
                + text("value", x + LABEL_WIDTH + width + 8, y + 13, panel.withUnit(cell));
    }

    private static String text(String style, int x, int y, String content) {
        return "<text class='%s' x='%s' y='%s'>%s</text>\n".formatted(style, x, y, escape(content));
    }

    private static String escape(String text) {
        return text.replace("&", "&amp;").replace("<", "&lt;");
    }
}
