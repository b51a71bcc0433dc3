package io.highwater.benchmark.report;

import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Puts a table into the page that has its markers, and draws the README's chart from the tables of the manual. */
public final class PerformancePage {
    static final List<String> PAGES = List.of("docs/concepts/performance.md", "docs/reference/figures.md");
    static final String CHART = "docs/images/performance.svg";

    private final Path home;

    public PerformancePage(Path home) {
        this.home = home;
    }

    /** Writes only the {@link ManualRows}. Returns false if the manual has no table of this section. */
    public boolean write(String section, FigureTable table) throws IOException {
        Optional<MarkedBlock> block = block(section);
        if (block.isPresent()) {
            block.get().write(ManualRows.of(section, table).markdown());
        }
        if (Headlines.SECTIONS.contains(section)) {
            BarChart chart = chart();
            MarkedBlock.replace(home.resolve(CHART), chart.svg());
            new MarkedBlock(home.resolve("README.md"), Headlines.NAME)
                    .write("![" + chart.description() + "](" + CHART + ")\n");
        }
        return block.isPresent();
    }

    BarChart chart() throws IOException {
        Map<String, FigureTable> tables = new LinkedHashMap<>();
        for (String section : Headlines.SECTIONS) {
            MarkedBlock block = block(section)
                    .orElseThrow(() -> new IOException(
                            "the chart needs the line " + MarkedBlock.firstLine(section) + " in one of " + PAGES));
            tables.put(section, FigureTable.parse(block.read()));
        }
        return Headlines.chart(tables);
    }

    private Optional<MarkedBlock> block(String section) throws IOException {
        for (String page : PAGES) {
            MarkedBlock block = new MarkedBlock(home.resolve(page), section);
            if (block.exists()) {
                return Optional.of(block);
            }
        }
        return Optional.empty();
    }
}
