package io.highwater.benchmark;

import io.highwater.benchmark.measure.Alternation;
import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.report.FigureRow;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The test kit beside Spring's embedded Kafka. Each turn is one test class in a new JVM, as a user runs it.
 *
 * @param length the factor for the number of turns
 * @param project has the tests
 */
record TestKitSection(double length, Path project, Path logs, ProgressLines progress) {
    static final String NAME = "testkit";
    static final String BASELINE = "@EmbeddedKafka";

    private static final int ROUNDS = 3;

    /** The last run gives the figure for a later cluster. */
    private static final int RUNS_IN_JVM = 2;

    private static final long MAX_MINUTES = 15;

    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("JUnit", "PlainTest", "PlainTest"),
            new Scenario("Spring Boot", "SpringTest", "SpringTest"),
            new Scenario("JUnit, three brokers", "ThreeBrokersTest", "ThreeBrokersTest"),
            new Scenario("JUnit, @HighwaterCluster", "PlainTest", "KitTest"),
            new Scenario("a second member", "SecondMemberTest", "SecondMemberTest"));

    /** With its test class for each product. */
    private record Scenario(String name, String onKafka, String onHighwater) {}

    List<FigureRow> run() throws Exception {
        progress.print(NAME + ": building the test kit and the tests");
        run(List.of(project.resolve("build").toString()));
        Alternation turns = new Alternation(0, 0, (int) Math.ceil(ROUNDS * length), 0);
        Alternation.RoundListener listener = (phase, percent) -> progress.printIfDue(NAME + ": " + percent + " %");
        List<FigureRow> rows = new ArrayList<>();
        for (Scenario each : SCENARIOS) {
            rows.addAll(FigureRow.of(
                    each.name,
                    turns.run(() -> turn("kafka", each.onKafka), () -> turn("highwater", each.onHighwater), listener)));
        }
        rows.addAll(FigureRow.alone("reset()", turns.alone(() -> turn("highwater", "ResetTest"), listener)));
        return rows;
    }

    private Turn turn(String product, String test) throws IOException, InterruptedException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = Files.readString(project.resolve("target/" + product + "/classpath"))
                .strip();
        String runs = List.of("ResetTest", "SecondMemberTest").contains(test) ? "1" : Integer.toString(RUNS_IN_JVM);
        Turn turn = new Turn();
        for (String line : run(List.of(java, "-cp", classPath, "com.example.shop.Timing", test, runs))) {
            String[] parts = line.split("\t", -1);
            if (parts[0].equals("FIGURE")) {
                turn.median(parts[1], Double.parseDouble(parts[2]));
            }
        }
        return turn;
    }

    /** Returns the output of a command that succeeds. */
    private List<String> run(List<String> command) throws IOException, InterruptedException {
        Path log = logs.resolve(NAME + ".log");
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            if (!process.waitFor(MAX_MINUTES, TimeUnit.MINUTES) || process.exitValue() != 0) {
                throw new IOException("a build or test has failed: see " + log);
            }
        } finally {
            process.destroyForcibly();
        }
        return Files.readAllLines(log);
    }
}
