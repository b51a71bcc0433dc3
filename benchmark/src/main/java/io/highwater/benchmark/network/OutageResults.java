package io.highwater.benchmark.network;

import static java.util.stream.Collectors.joining;

import io.highwater.benchmark.network.NumberedWriter.Client;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The runs of the outages, kept in a file. Each line has a product, an outage, the number of a run and its figures. A
 * later line replaces an earlier one.
 */
public final class OutageResults {
    private record Key(String product, Outage outage) {}

    private final Map<Key, Map<Integer, OutageFigures>> runs = new HashMap<>();
    private final ResultsFile file;

    public OutageResults(Path path) throws IOException {
        file = new ResultsFile(path, this::put);
    }

    public void add(String product, Outage outage, int run, OutageFigures figures) throws IOException {
        file.add(product, outage.name(), Integer.toString(run), figures.text());
    }

    public boolean has(String product, Outage outage, int run) {
        return runsOf(product, outage).containsKey(run);
    }

    /** A row for each outage that has a result. A cell has the lowest and the highest counts of each product. */
    public String markdown(List<String> products) {
        List<String> titles = new ArrayList<>(List.of("Runs with a new leader"));
        Stream.of(Client.values()).forEach(client -> titles.add(client.title));
        StringBuilder text = new StringBuilder("Each cell: " + String.join(" / ", products) + ".\n\n")
                .append(line("Event", titles))
                .append("|---".repeat(titles.size() + 1) + "|\n");
        for (Outage outage : Outage.ALL) {
            if (products.stream().anyMatch(product -> !runsOf(product, outage).isEmpty())) {
                text.append(line(outage.title(), cells(products, outage)));
            }
        }
        return text.toString();
    }

    private List<String> cells(List<String> products, Outage outage) {
        List<String> cells = new ArrayList<>();
        cells.add(cell(
                products,
                outage,
                all -> all.stream().filter(OutageFigures::leaderChanged).count() + " of " + all.size()));
        for (Client client : Client.values()) {
            int column = outage.clients().indexOf(client);
            cells.add(column < 0 ? "" : cell(products, outage, all -> ranges(all, column)));
        }
        return cells;
    }

    private String cell(List<String> products, Outage outage, Function<Collection<OutageFigures>, String> summary) {
        return products.stream()
                .map(product -> runsOf(product, outage).values())
                .map(all -> all.isEmpty() ? "–" : summary.apply(all))
                .collect(joining(" / "));
    }

    private static String ranges(Collection<OutageFigures> all, int column) {
        StringJoiner text = new StringJoiner(", ").setEmptyValue("0");
        for (String word : Damage.WORDS) {
            IntSummaryStatistics counts = all.stream()
                    .mapToInt(run -> run.damages().get(column).counts().get(Damage.WORDS.indexOf(word)))
                    .summaryStatistics();
            if (counts.getMax() > 0) {
                String lowest = counts.getMin() == counts.getMax() ? "" : counts.getMin() + "–";
                text.add(lowest + counts.getMax() + " " + word);
            }
        }
        return text.toString();
    }

    private Map<Integer, OutageFigures> runsOf(String product, Outage outage) {
        return runs.getOrDefault(new Key(product, outage), Map.of());
    }

    private void put(String[] fields) {
        Outage outage = Outage.named(fields[1]);
        OutageFigures figures = OutageFigures.parse(fields[3]);
        if (figures.damages().size() != outage.clients().size()) {
            throw new IllegalArgumentException(
                    outage.name() + " has " + outage.clients().size() + " producers");
        }
        runs.computeIfAbsent(new Key(fields[0], outage), key -> new HashMap<>())
                .put(Integer.parseInt(fields[2]), figures);
    }

    private static String line(String first, List<String> cells) {
        return "| " + first + " | " + String.join(" | ", cells) + " |\n";
    }
}
