package io.highwater.broker.interleaving;

import io.highwater.broker.interleaving.judge.ErrorLog;
import io.highwater.broker.interleaving.scenario.Fixture;
import io.highwater.broker.interleaving.scenario.Operation;
import io.highwater.broker.interleaving.scenario.Scenario;
import io.highwater.broker.interleaving.scenario.Scenarios;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Walks the pairs of operations of all scenarios, and prints its progress. Runs in the {@link InstrumentingLoader}. */
public final class InterleavingSweep {
    private final SweepOptions options = SweepOptions.ofSystem();
    private final List<String> failures = new ArrayList<>();
    private final Duration cpuBefore = cpuTime();
    private int pairs;
    private int runs;
    private int skipped;
    private int missed;

    private InterleavingSweep() {}

    /** Returns each kind of fault once for each pair. */
    public static List<String> run(Path directory) throws Exception {
        InterleavingSweep sweep = new InterleavingSweep();
        ErrorLog.install(!sweep.options.stops().isEmpty());
        for (Scenario<?> scenario : Scenarios.all()) {
            if (scenario.name().matches(sweep.options.scenario())) {
                sweep.walk(scenario, directory.resolve("node"));
            }
        }
        sweep.printProgress("in all");
        return sweep.pairs == 0 ? List.of("the options match no pair") : sweep.failures;
    }

    private <F extends Fixture> void walk(Scenario<F> scenario, Path home) throws Exception {
        for (Operation<F> first : matching(scenario, options.first())) {
            for (Operation<F> second : matching(scenario, options.second())) {
                if (scenario.pairs(first, second)) {
                    PairSweep.Report report = new PairSweep<>(scenario, first, second, options, home).sweep();
                    report.failures().forEach(System.out::println);
                    failures.addAll(report.failures());
                    pairs++;
                    runs += report.runs();
                    skipped += report.skipped();
                    missed += report.missed();
                }
            }
            printProgress("after " + scenario.name() + "/" + first.name());
        }
    }

    private static <F extends Fixture> List<Operation<F>> matching(Scenario<F> scenario, String pattern) {
        return scenario.operations().stream()
                .filter(operation -> operation.name().matches(pattern))
                .toList();
    }

    private void printProgress(String when) {
        System.out.printf(
                Locale.ROOT,
                "Interleavings %s: %d pairs, %d runs, %d failures; %d stops equivalent, %d not reached; %d s of CPU%n",
                when,
                pairs,
                runs,
                failures.size(),
                skipped,
                missed,
                cpuTime().minus(cpuBefore).toSeconds());
    }

    private static Duration cpuTime() {
        return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
    }
}
