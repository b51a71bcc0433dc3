package io.highwater.benchmark;

import io.highwater.benchmark.load.LibrdkafkaClient;
import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.benchmark.network.IsolatedRun;
import io.highwater.benchmark.network.OutageResults;
import io.highwater.benchmark.nodes.Product;
import io.highwater.benchmark.nodes.Workspace;
import io.highwater.benchmark.report.FigureRow;
import io.highwater.benchmark.report.FigureTable;
import io.highwater.benchmark.report.PerformancePage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.utils.Utils;

/** Runs the chosen sections, and reports each as it ends. A section that fails does not stop the others. */
public final class BenchmarkMain {
    /** If other programs take more, the figures say little. */
    private static final double MAX_OTHER_CORES = 0.25;

    private static final String ISOLATED_FILE_SYSTEM = "ext4 in memory";

    private final Path home;
    private final BenchmarkOptions options;
    private final PerformancePage page;
    private final ProgressLines progress = new ProgressLines();
    private final List<String> failed = new ArrayList<>();
    private final String version;

    private BenchmarkMain(Path home, BenchmarkOptions options) throws IOException, InterruptedException {
        this.home = home;
        this.options = options;
        page = new PerformancePage(home);
        version = versionOf(home);
    }

    public static void main(String[] words) {
        try {
            BenchmarkOptions options = parseOrExit(words);
            if (options.list()) {
                options.sections()
                        .forEach(section -> section.scenarios()
                                .forEach(scenario -> System.out.println(section.name() + "/" + scenario.name())));
                options.costs().rows().forEach(row -> System.out.println(CostsSection.scenario(row)));
                System.out.println(TestKitSection.NAME);
                options.outages().rows().forEach(row -> System.out.println(OutagesSection.scenario(row)));
                return;
            }
            System.exit(new BenchmarkMain(Path.of(System.getProperty("benchmark.home", ".")), options).run() ? 0 : 1);
        } catch (Exception e) {
            System.err.println("benchmark: " + causes(e));
            System.exit(1);
        }
    }

    private static BenchmarkOptions parseOrExit(String[] words) {
        try {
            return BenchmarkOptions.parse(System.getenv(), words);
        } catch (IllegalArgumentException e) {
            System.err.println("benchmark: " + e.getMessage() + " (see --help)");
            System.exit(2);
            throw e;
        }
    }

    private boolean run() throws Exception {
        Path target = home.resolve("benchmark/target");
        Path place = Workspace.place(options.data(), target);
        Path disk = options.data() == null ? target : place;
        boolean areOutagesChosen = !options.outages().rows().isEmpty();
        if (areOutagesChosen) {
            require(
                    OutagesSection.NAME,
                    IsolatedRun.obstacle(
                            System.getProperty("user.name"), System.getenv().getOrDefault("PATH", "")));
            require(OutagesSection.NAME, LibrdkafkaClient.obstacle());
        }
        if (options.whyPrintOnly() != null) {
            progress.print("no document is changed, because " + options.whyPrintOnly());
        }
        Product highwater = highwater();
        Path against = options.against();
        Product baseline = against == null ? Product.kafka(home) : Product.highwater("Baseline", against);
        if (against != null) {
            progress.print("the baseline is " + versionOf(against));
        }

        Path logs = Files.createTempDirectory(target, "logs-");
        System.setProperty("benchmark.logs", logs.toString()); // for logback.xml
        progress.print("logs in " + logs);
        for (Section section : options.sections()) {
            if (section.needsRoot() && !System.getProperty("user.name").equals("root")) {
                progress.print(section.name() + ": left out, because only root can mount a file system");
                continue;
            }
            Optional<String> lack = section.obstacle();
            if (options.sections().size() > 1 && lack.isPresent()) {
                progress.print(section.name() + ": left out, because " + lack.get());
                continue;
            }
            require(section.name(), lack);
            Product theirs = baseline;
            if (section.name().equals(BusyDiskSections.SLOW_SYNCS) && against == null) {
                theirs = BusyDiskSections.withoutWriteBack(highwater);
            }
            Product ours = highwater;
            if (section.name().equals(LightSections.THREE_NODES)) {
                theirs = theirs.asOnLaptop();
                ours = ours.asOnLaptop();
            }
            SectionRunner runner = runner(section.name(), section.needsDisk() ? disk : place, logs, theirs, ours);
            attempt(
                    section.name(),
                    options.command(section),
                    runner.workspace().fileSystem(),
                    runner,
                    () -> options.withBaseline() == options.withHighwater()
                            ? runner.run(section)
                            : runner.runOne(section, options.withBaseline()));
        }
        if (!options.costs().rows().isEmpty()) {
            SectionRunner runner = runner(CostsSection.NAME, place, logs, baseline, highwater);
            attempt(
                    CostsSection.NAME,
                    options.command(options.costs().words()),
                    runner.workspace().fileSystem(),
                    runner,
                    () -> options.costs().run(runner, options.withBaseline(), options.withHighwater()));
        }
        double length = options.factors().length();
        if (options.withTestKit()) {
            var section = new TestKitSection(length, home.resolve("benchmark/testkit"), logs, progress);
            Workspace temporary = workspace(Path.of(System.getProperty("java.io.tmpdir")), logs);
            attempt(
                    TestKitSection.NAME,
                    options.command(TestKitSection.NAME),
                    temporary.fileSystem(),
                    new SectionRunner(temporary, baseline, highwater, options.port(), progress),
                    section::run);
        }
        if (areOutagesChosen) {
            failed.addAll(measureAndReportOutages(baseline, highwater, logs.toAbsolutePath()));
        }
        if (!failed.isEmpty()) {
            progress.print("FAILED: " + String.join(" ", failed) + "; the logs are in " + logs);
            return false;
        }
        if (areOutagesChosen) {
            progress.print("done; the logs of the faults stay in " + logs);
            return true;
        }
        Utils.delete(logs.toFile());
        progress.print("done");
        return true;
    }

    private Product highwater() {
        Product product = Product.highwater("Highwater", home);
        for (String setting : options.settings()) {
            product = product.with(product.name(), setting);
        }
        return product;
    }

    private static void require(String section, Optional<String> obstacle) throws IOException {
        if (obstacle.isPresent()) {
            throw new IOException(section + " cannot run: " + obstacle.get());
        }
    }

    private SectionRunner runner(String section, Path data, Path logs, Product theirs, Product ours)
            throws IOException {
        Workspace workspace = workspace(data, logs);
        progress.print(section + ": data in " + data + " on " + workspace.fileSystem());
        return new SectionRunner(workspace, theirs, ours, options.port(), progress);
    }

    private Workspace workspace(Path data, Path logs) throws IOException {
        Workspace workspace = new Workspace(data, logs, options.profiles());
        Runtime.getRuntime().addShutdownHook(new Thread(workspace::close));
        return workspace;
    }

    /** Notes a failure, and throws only after Ctrl-C. */
    private void attempt(
            String section, String command, String fileSystem, SectionRunner runner, Callable<List<FigureRow>> run)
            throws IOException {
        try {
            String baseline = section.equals(TestKitSection.NAME)
                    ? TestKitSection.BASELINE
                    : runner.baseline().name();
            measureAndReport(section, command, machine(fileSystem), baseline, run);
        } catch (Exception e) {
            if (runner.workspace().isClosed()) {
                throw new IOException("stopped during " + section);
            }
            failed.add(section);
            progress.print(section + " FAILED: " + causes(e));
            Files.writeString(runner.workspace().log(section + "-failure"), Utils.stackTrace(e));
        }
    }

    private void measureAndReport(
            String section, String command, String machine, String baseline, Callable<List<FigureRow>> run)
            throws Exception {
        long startNanos = System.nanoTime();
        double othersBefore = ProcFiles.otherCpuSeconds();
        List<FigureRow> rows = run.call();
        double otherCores =
                Math.max(0, ProcFiles.otherCpuSeconds() - othersBefore) / ((System.nanoTime() - startNanos) / 1e9);
        FigureTable table = new FigureTable(baseline, rows, command, machine, otherCores);
        System.out.println("\n" + table.markdown());
        if (otherCores > MAX_OTHER_CORES) {
            progress.print("WARNING: other programs were busy; repeat " + section + " on a quiet machine");
        }
        if (options.whyPrintOnly() == null) {
            progress.print(section
                    + (page.write(section, table)
                            ? ": its losses and large gains are in the manual"
                            : ": the manual has no table of it"));
        }
    }

    /** Returns the names of the rows of which a run failed. */
    private List<String> measureAndReportOutages(Product baseline, Product highwater, Path logs) throws Exception {
        var results = new OutageResults(Objects.requireNonNullElse(options.results(), logs.resolve("outages.tsv")));
        var section = new OutagesSection(options.outages(), results, options.port(), logs, progress);
        List<String> failedRows = new ArrayList<>();
        if (options.withBaseline()) {
            failedRows.addAll(section.run(baseline));
        }
        if (options.withHighwater()) {
            failedRows.addAll(section.run(highwater));
        }
        System.out.println("\n" + results.markdown(List.of(baseline.name(), highwater.name())) + "\n`"
                + options.command(OutagesSection.NAME) + "`: " + machine(ISOLATED_FILE_SYSTEM) + ".");
        return failedRows;
    }

    private String machine(String fileSystem) throws IOException {
        return version + ", " + ProcFiles.processor() + ", "
                + Runtime.getRuntime().availableProcessors() + " cores, JDK " + System.getProperty("java.version")
                + ", " + fileSystem;
    }

    /** Asks the launcher, which builds now if it must. */
    private static String versionOf(Path checkout) throws IOException, InterruptedException {
        String launcher = checkout.resolve("bin/highwater").toString();
        Process process = new ProcessBuilder(launcher, "version")
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        List<String> lines = process.inputReader(StandardCharsets.UTF_8).lines().toList();
        if (process.waitFor() != 0) {
            throw new IOException(launcher + " exited with " + process.exitValue());
        }
        return lines.stream()
                .filter(line -> line.startsWith("Highwater "))
                .findFirst()
                .orElse("Highwater");
    }

    private static String causes(Throwable failure) {
        Throwable cause = failure.getCause();
        if (failure instanceof ExecutionException && cause != null) {
            return causes(cause);
        }
        boolean ours = failure.getClass() == IOException.class || failure instanceof IllegalStateException;
        return (ours ? failure.getMessage() : failure.toString()) + (cause == null ? "" : ": " + causes(cause));
    }
}
