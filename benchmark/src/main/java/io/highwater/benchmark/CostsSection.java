package io.highwater.benchmark;

import io.highwater.benchmark.costs.Cost;
import io.highwater.benchmark.costs.CostClient;
import io.highwater.benchmark.costs.CostStage;
import io.highwater.benchmark.costs.CostTable;
import io.highwater.benchmark.costs.Costs;
import io.highwater.benchmark.costs.Operation;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.ClusterPlan;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.report.FigureRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Times each API and background job on a small input and on ten times that.
 *
 * @param rows those that the command line chooses
 */
record CostsSection(List<Cost> rows, Sections factors) {
    static final String NAME = "costs";

    static CostsSection of(List<String> names, Sections factors) {
        boolean isWhole = names.isEmpty() || names.contains(NAME);
        return new CostsSection(
                Costs.ALL.stream()
                        .filter(row -> isWhole || names.contains(scenario(row)))
                        .toList(),
                factors);
    }

    /** All that chooses the section or a part of it. */
    static List<String> names() {
        return Stream.concat(Stream.of(NAME), Costs.ALL.stream().map(CostsSection::scenario))
                .toList();
    }

    static String scenario(Cost row) {
        return NAME + "/" + row.name();
    }

    /** The words that choose these rows. */
    String words() {
        return rows.equals(Costs.ALL)
                ? NAME
                : rows.stream().map(CostsSection::scenario).collect(Collectors.joining(" "));
    }

    List<FigureRow> run(SectionRunner runner, boolean withBaseline, boolean withHighwater) throws Exception {
        List<Product> products = withBaseline && withHighwater
                ? List.of(runner.baseline(), runner.highwater())
                : List.of(withBaseline ? runner.baseline() : runner.highwater());
        CostTable table = new CostTable(products.size() > 1);
        List<IOException> failures = new ArrayList<>();
        for (CostStage stage : rows.stream().map(Cost::stage).distinct().toList()) {
            List<MeasuredCluster> clusters = new ArrayList<>();
            try {
                for (Product product : products) {
                    int port = runner.firstPort() + clusters.size() * ClusterPlan.PORTS;
                    var cluster = new MeasuredCluster(runner.workspace(), stage.limit(product), stage.plan(port));
                    clusters.add(cluster);
                    cluster.start(NAME + "-" + stage.name().toLowerCase(Locale.ROOT));
                }
                for (MeasuredCluster cluster : clusters) {
                    cluster.awaitReady();
                }
                failures.addAll(
                        measure(stage, clusters.stream().map(CostClient::new).toList(), table, runner.progress()));
            } catch (Exception e) {
                Optional<String> crash = clusters.stream()
                        .flatMap(cluster -> cluster.crash().stream())
                        .findFirst();
                throw crash.isPresent() ? new IOException(crash.get()) : e;
            } finally {
                clusters.forEach(MeasuredCluster::close);
            }
        }
        if (!failures.isEmpty()) {
            failures.stream().skip(1).forEach(failures.get(0)::addSuppressed);
            throw failures.get(0);
        }
        return withHighwater
                ? table.rows()
                : table.rows().stream().map(FigureRow::asBaseline).toList();
    }

    /** After a row that fails the others still run, and show their figures in the progress lines. */
    private List<IOException> measure(
            CostStage stage, List<CostClient> clients, CostTable table, ProgressLines progress) throws Exception {
        Map<Cost, IOException> failures = new LinkedHashMap<>();
        for (int size = 0; size < 2; size++) {
            for (Cost row : rows.stream()
                    .filter(each -> each.stage() == stage && !failures.containsKey(each))
                    .toList()) {
                int input = row.inputs(factors.size()).get(size);
                try {
                    var measured = new CostTable.Measured(input, measure(row, input, clients, progress));
                    progress.print(scenario(row) + ", " + input + ": "
                            + table.add(row, measured).stream()
                                    .map(line -> String.join(
                                            " ", line.figure(), line.baseline(), line.highwater(), line.ratio()))
                                    .collect(Collectors.joining("; ")));
                } catch (IOException e) {
                    progress.print(e.getMessage() + " FAILED: " + e.getCause());
                    failures.put(row, e);
                }
                for (CostClient client : clients) {
                    client.clear();
                }
            }
        }
        return List.copyOf(failures.values());
    }

    private Alternation.Rounds measure(Cost row, int input, List<CostClient> clients, ProgressLines progress)
            throws Exception {
        List<Callable<Turn>> loads = new ArrayList<>();
        for (CostClient client : clients) {
            Operation operation = on(client, row, () -> row.setup().open(client, input));
            loads.add(() -> on(client, row, () -> operation.turn(client.cluster())));
        }
        List<List<Turn>> turns = row.stage()
                .alternation(factors.length())
                .run(
                        loads,
                        (phase, percent) -> progress.printIfDue(scenario(row) + ": " + phase + ", " + percent + " %"));
        return new Alternation.Rounds(turns.get(0), turns.get(turns.size() - 1));
    }

    /** Adds to a failure where it happened. */
    private static <T> T on(CostClient client, Cost row, Callable<T> step) throws IOException {
        try {
            return step.call();
        } catch (Exception e) {
            throw new IOException(row.name() + " on " + client.cluster().name(), e);
        }
    }
}
