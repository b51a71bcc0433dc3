package io.highwater.benchmark;

import io.highwater.benchmark.Section.Scenario;
import io.highwater.benchmark.load.MeasuredLoad;
import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.ClusterPlan;
import io.highwater.benchmark.nodes.MeasuredCluster;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.nodes.Workspace;
import io.highwater.benchmark.report.FigureRow;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Starts the two clusters of a section, and measures its scenarios on them. */
record SectionRunner(Workspace workspace, Product baseline, Product highwater, int firstPort, ProgressLines progress) {
    List<FigureRow> run(Section section) throws Exception {
        if (!section.hasNoBaseline() && !section.freshNodes()) {
            return onNewClusters(section);
        }
        List<FigureRow> rows = new ArrayList<>();
        for (Scenario scenario : section.scenarios()) {
            rows.addAll(
                    section.hasNoBaseline()
                            ? alone(highwater, section, scenario)
                            : onNewClusters(section.with(List.of(scenario))));
        }
        return rows;
    }

    /** Measures only one of the two products, each scenario on new nodes. */
    List<FigureRow> runOne(Section section, boolean isBaseline) throws Exception {
        List<FigureRow> rows = new ArrayList<>();
        for (Scenario scenario : section.scenarios()) {
            rows.addAll(alone(isBaseline ? baseline : highwater, section.with(List.of(scenario)), scenario));
        }
        return isBaseline ? rows.stream().map(FigureRow::asBaseline).toList() : rows;
    }

    private List<FigureRow> onNewClusters(Section section) throws Exception {
        progress.print(section.name() + ": starting " + baseline.name() + " and " + highwater.name());
        try (MeasuredCluster theirs = cluster(baseline, section, firstPort);
                MeasuredCluster ours = cluster(highwater, section, firstPort + ClusterPlan.PORTS)) {
            try {
                theirs.start(section.name());
                ours.start(section.name());
                theirs.awaitReady();
                ours.awaitReady();
                List<FigureRow> rows = new ArrayList<>();
                for (Scenario scenario : section.scenarios()) {
                    theirs.clear();
                    ours.clear();
                    rows.addAll(measure(section.name() + "/" + scenario.name(), scenario, theirs, ours));
                }
                return rows;
            } catch (Exception e) {
                Optional<String> crash = theirs.crash().or(ours::crash);
                throw crash.isPresent() ? new IOException(crash.get()) : e;
            }
        }
    }

    private List<FigureRow> alone(Product product, Section section, Scenario scenario) throws Exception {
        try (MeasuredCluster ours = cluster(product, section, firstPort)) {
            try {
                ours.start(section.name());
                ours.awaitReady();
                progress.print(section.name() + ": " + scenario.title() + " on " + product.name() + " alone");
                MeasuredLoad load = scenario.load().open(ours);
                List<Turn> turns = scenario.alternation()
                        .alone(
                                load::turn,
                                (phase, percent) ->
                                        progress.printIfDue(section.name() + ": " + phase + ", " + percent + " %"));
                load.verify();
                return FigureRow.alone(scenario.title(), turns);
            } catch (Exception e) {
                throw ours.crash().<Exception>map(IOException::new).orElse(e);
            }
        }
    }

    private List<FigureRow> measure(String name, Scenario scenario, MeasuredCluster theirs, MeasuredCluster ours)
            throws Exception {
        progress.print(name);
        MeasuredLoad theirLoad = on(theirs, scenario, () -> scenario.load().open(theirs));
        MeasuredLoad ourLoad = on(ours, scenario, () -> scenario.load().open(ours));
        Alternation.Rounds rounds = scenario.alternation()
                .run(
                        () -> on(theirs, scenario, theirLoad::turn),
                        () -> on(ours, scenario, ourLoad::turn),
                        (phase, percent) -> progress.printIfDue(name + ": " + phase + ", " + percent + " %"));
        verify(theirs, scenario, theirLoad);
        verify(ours, scenario, ourLoad);
        List<FigureRow> rows = FigureRow.of(scenario.title(), rounds);
        rows.forEach(row -> progress.print("  " + row.figure() + ": " + row.baseline() + " and " + row.highwater()));
        double theirJit = Turn.jitCores(rounds.baseline());
        double ourJit = Turn.jitCores(rounds.highwater());
        if (theirJit + ourJit > 0) {
            progress.print(String.format(Locale.ROOT, "  JIT, cores: %.2f and %.2f", theirJit, ourJit));
        }
        return rows;
    }

    private MeasuredCluster cluster(Product product, Section section, int port) throws IOException {
        return new MeasuredCluster(
                workspace,
                product,
                new ClusterPlan(
                        section.nodes(),
                        section.tls(),
                        section.name().equals(BackupSection.NAME),
                        port,
                        section.nodeSettings(),
                        section.disks(),
                        section.controllers(),
                        section.memoryMiB()));
    }

    private static void verify(MeasuredCluster cluster, Scenario scenario, MeasuredLoad load) throws IOException {
        on(cluster, scenario, () -> {
            load.verify();
            return load;
        });
    }

    /** Adds to a failure where it happened. */
    private static <T> T on(MeasuredCluster cluster, Scenario scenario, Callable<T> step) throws IOException {
        try {
            return step.call();
        } catch (Exception e) {
            throw new IOException(scenario.name() + " on " + cluster.name(), e);
        }
    }
}
