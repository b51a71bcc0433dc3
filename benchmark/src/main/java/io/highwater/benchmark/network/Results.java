package io.highwater.benchmark.network;

import io.highwater.benchmark.nodes.Layout;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The figures of one or more runs, kept in a file. Each line has a product, a layout, a fault and its figures, with
 * tabs between them. A later line replaces an earlier one.
 */
public final class Results {
    private record Key(String product, String layout, String fault) {}

    private final ResultsFile file;
    private final Map<Key, Figures> figures = new HashMap<>();

    public Results(Path path) throws IOException {
        file = new ResultsFile(
                path, fields -> figures.put(new Key(fields[0], fields[1], fields[2]), Figures.parse(fields[3])));
    }

    public void add(String product, Layout layout, NetworkFault fault, Figures measured) throws IOException {
        file.add(product, layout.word(), fault.name(), measured.text());
    }

    public Optional<Figures> find(String product, Layout layout, NetworkFault fault) {
        return Optional.ofNullable(figures.get(new Key(product, layout.word(), fault.name())));
    }

    /** How many results the tables of these products lack. */
    public int missing(List<String> products) {
        return products.size() * Layout.values().length * NetworkFault.ALL.size()
                - all(products).size();
    }

    /** A table for each layout, with the faults that have a result. A cell has the figures of all products. */
    public String markdown(List<String> products, String command, String machine) {
        StringBuilder text = new StringBuilder("Each cell: " + String.join(" / ", products) + ".\n\n");
        for (Layout layout : Layout.values()) {
            List<String> rows = NetworkFault.ALL.stream()
                    .filter(fault -> products.stream()
                            .anyMatch(product -> find(product, layout, fault).isPresent()))
                    .map(fault -> row(products, layout, fault))
                    .toList();
            if (!rows.isEmpty()) {
                text.append(line("With " + layout.word() + " controllers", Figures.TITLES))
                        .append("|---|" + "--:|".repeat(Figures.TITLES.size()) + "\n")
                        .append(String.join("", rows) + "\n");
            }
        }
        double otherCores = all(products).stream()
                .mapToDouble(Figures::otherCores)
                .average()
                .orElse(0);
        return text + String.format(Locale.ROOT, "`%s`: %s; other load %.2f cores.\n", command, machine, otherCores);
    }

    private String row(List<String> products, Layout layout, NetworkFault fault) {
        List<String> cells = new ArrayList<>();
        for (int column = 0; column < Figures.TITLES.size(); column++) {
            List<String> parts = new ArrayList<>();
            for (String product : products) {
                Optional<Figures> found = find(product, layout, fault);
                parts.add(found.isPresent() ? found.get().cells().get(column) : "–");
            }
            cells.add(String.join(" / ", parts));
        }
        StringBuilder title = new StringBuilder(fault.title());
        for (String product : products) {
            find(product, layout, fault)
                    .filter(found -> found.failed() > 0)
                    .ifPresent(found -> title.append(" (" + product + ": " + found.failed() + " writes failed)"));
        }
        return line(title.toString(), cells);
    }

    private List<Figures> all(List<String> products) {
        List<Figures> all = new ArrayList<>();
        for (String product : products) {
            for (Layout layout : Layout.values()) {
                NetworkFault.ALL.forEach(fault -> find(product, layout, fault).ifPresent(all::add));
            }
        }
        return all;
    }

    static String line(String first, List<String> cells) {
        return "| " + first + " | " + String.join(" | ", cells) + " |\n";
    }
}
