package io.highwater.benchmark;

import io.highwater.benchmark.network.IsolatedRun;
import io.highwater.benchmark.network.Outage;
import io.highwater.benchmark.network.OutageResults;
import io.highwater.benchmark.nodes.Product;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/**
 * Counts the records that outages and changes of leader lose, duplicate and reorder. {@code docs/reference/figures.md}
 * has the method. After a run that fails, the rest get a new cluster.
 */
record OutagesSection(Choice choice, OutageResults results, int firstPort, Path logs, ProgressLines progress) {
    static final String NAME = "outages";

    private static final int RUNS = 5;

    /**
     * What the command line chooses.
     *
     * @param isWhole whether the section is named, and not single rows; then known results are not measured again
     */
    record Choice(List<Outage> rows, boolean isWhole, int runs) {
        static Choice of(List<String> names, double length) {
            boolean isWhole = names.contains(NAME);
            return new Choice(
                    Outage.ALL.stream()
                            .filter(row -> isWhole || names.contains(scenario(row)))
                            .toList(),
                    isWhole,
                    (int) Math.max(1, Math.round(RUNS * length)));
        }
    }

    record Trial(Outage row, int run) {}

    /** All that chooses the section or a part of it. */
    static List<String> names() {
        return Stream.concat(Stream.of(NAME), Outage.ALL.stream().map(OutagesSection::scenario))
                .toList();
    }

    static String scenario(Outage row) {
        return NAME + "/" + row.name();
    }

    /** Returns the names of the rows of which a run failed. */
    List<String> run(Product product) throws Exception {
        List<String> failed = new ArrayList<>();
        int started = 0;
        for (List<Trial> trials : clusters(product)) {
            for (int tried = 0; tried < trials.size(); ) {
                started++;
                Path own = logs.resolve(NAME + "-" + product.name().replace(' ', '-') + "-" + started);
                tried += measure(product, trials.subList(tried, trials.size()), own, failed);
            }
        }
        return failed;
    }

    /**
     * The trials of each cluster. Highwater waits longer for a broker that has failed recently. So each run gets a new
     * cluster and begins with another fault, and a row that is to show an early failover has a cluster to itself.
     */
    List<List<Trial>> clusters(Product product) {
        List<List<Trial>> shared = new ArrayList<>();
        List<List<Trial>> single = new ArrayList<>();
        for (int run = 1; run <= choice.runs; run++) {
            List<Trial> faults = new ArrayList<>();
            List<Trial> changes = new ArrayList<>();
            for (Outage row : choice.rows) {
                if (choice.isWhole && results.has(product.name(), row, run)) {
                    continue;
                }
                Trial trial = new Trial(row, run);
                if (row.hasAcksOne()) {
                    (row.seconds() > 0 ? faults : changes).add(trial);
                } else {
                    single.add(List.of(trial));
                }
            }
            Collections.rotate(faults, 2 * (1 - run));
            shared.add(Stream.concat(faults.stream(), changes.stream()).toList());
        }
        List<List<Trial>> all = Stream.concat(shared.stream(), single.stream()).toList();
        return product.isKafka() ? List.of(all.stream().flatMap(List::stream).toList()) : all;
    }

    private int measure(Product product, List<Trial> trials, Path own, List<String> failed) throws Exception {
        progress.print(NAME + ": starting " + own.getFileName() + ", for " + trials.size() + " of the runs");
        return new IsolatedRun(product, firstPort, own)
                .outages(
                        trials.stream().map(Trial::row).toList(),
                        (index, figures) -> {
                            Trial trial = trials.get(index);
                            progress.print(scenario(trial.row) + ", run " + trial.run + ": leader " + figures.text());
                            results.add(product.name(), trial.row, trial.run, figures);
                        },
                        (index, reason) -> {
                            failed.add(scenario(trials.get(index).row));
                            progress.print(scenario(trials.get(index).row) + " FAILED: " + reason);
                        });
    }
}
