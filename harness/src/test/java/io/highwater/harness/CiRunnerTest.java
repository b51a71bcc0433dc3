package io.highwater.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code .ci/run} runs and remembers stages, with stand-ins for the stages and for Maven. Needs git. */
@Tag("long")
@Tag("gate")
@EnabledOnOs(OS.LINUX)
class CiRunnerTest {
    /** A stage says that it runs, and then does what the file of its name beside the checkout says. */
    private static final String SCRIPT = """
            set -euo pipefail
            gate=(first second)
            rest=(one parts/two parts/three)
            . .ci/runner.bash
            . .ci/maven.bash
            run_stage() {
                echo "ran $1"
                if [ -e "../${1##*/}" ]; then . "../${1##*/}"; fi
            }
            main "$@"
            """;

    @TempDir
    Path directory;

    private Path checkout;

    @BeforeEach
    void createCheckout() throws IOException {
        checkout = directory.resolve("checkout");
        Path scripts = Files.createDirectories(checkout.resolve(".ci"));
        for (String file : List.of("runner.bash", "maven.bash", "skips", "expected-skips")) {
            Files.copy(Path.of("../.ci", file), scripts.resolve(file));
        }
        Files.writeString(scripts.resolve("run"), SCRIPT);
        Files.writeString(checkout.resolve(".gitignore"), "target");
        Files.writeString(checkout.resolve("source"), "old");
        shell("git init -q && git add . && git -c user.name=a -c user.email=a@example.com commit -qm all", 0);
    }

    @Test
    void stepsAndStagesRunAfterAFailureWhoseCommandIsPrintedTwice() throws IOException {
        define("first", "broken() { false; echo ran too far; }; step broken; step echo ran next step");

        List<String> output = run("", 1);

        assertThat(ran(output)).containsExactly("first", "next step", "second");
        assertThat(output)
                .containsSubsequence(".ci/run first", "ran second", "passed: second", "failed: first")
                .endsWith("# Failed: broken", ".ci/run first");
    }

    @ParameterizedTest
    @ValueSource(strings = {"false", "required_step false"})
    void aStageEndsWhenItsPreparationFails(String preparation) throws IOException {
        define("first", preparation + "; step echo ran too far");

        assertThat(ran(run("", 1))).containsExactly("first", "second");
    }

    @ParameterizedTest
    @CsvSource({"true true, 0", "false true, 1", "true false, 1"})
    void eitherOfTwoStepsSideBySideFailsTheStage(String steps, int exitCode) throws IOException {
        define("first", "side_by_side " + steps);

        assertThat(run("first", exitCode)).contains(exitCode == 0 ? "passed: first" : "failed: first");
    }

    @Test
    void theGateAndNamedStagesAlwaysRun() throws IOException {
        for (int round = 0; round < 2; round++) {
            assertThat(ran(run("", 0))).containsExactly("first", "second");
            assertThat(ran(run("parts", 0))).containsExactly("parts/two", "parts/three");
        }
        assertThat(ran(run("one part", 2))).isEmpty();
    }

    @Test
    void theSecondTierIsFinishedInSeveralSittings() throws IOException {
        define("two", "step false");
        define("three", "kill $$");
        assertThat(run("rest", 143)).contains("passed: one", "failed: parts/two", "not run: parts/three");
        assertThat(run("status", 1)).contains("passed: one", "failed: parts/two", "not run: parts/three");

        define("two", "true");
        define("three", "true");

        assertThat(ran(run("rest", 0))).containsExactly("parts/three", "parts/two");
        assertThat(run("rest", 0)).contains("passed: one parts/two parts/three").noneMatch(CiRunnerTest::tellsOfARun);
    }

    @Test
    void aFailureReplacesAnEarlierPass() throws IOException {
        run("rest", 0);
        define("one", "step false");
        run("one", 1);

        assertThat(run("status", 1)).contains("failed: one");
    }

    @ParameterizedTest
    @CsvSource({
        "echo new > source, 1",
        "touch untracked, 1",
        "rm source, 1",
        "mkdir target && touch target/ignored source, 0",
        "git -c user.name=a -c user.email=a@example.com commit -q --allow-empty -m same, 0"
    })
    void aPassCountsOnlyForTheSameFiles(String change, int exitCode) throws IOException {
        run("rest", 0);

        shell(change, 0);

        assertThat(run("status", exitCode))
                .contains((exitCode == 0 ? "passed" : "not run") + ": one parts/two parts/three");
    }

    @Test
    void aStageDuringWhichAFileChangesCountsForNeitherTree() throws IOException {
        define("two", "echo new > source");

        assertThat(run("rest", 1)).contains("passed: parts/three", "not run: one parts/two");

        shell("git checkout source", 0);
        assertThat(run("status", 1)).contains("passed: one", "not run: parts/two parts/three");
    }

    @ParameterizedTest
    @CsvSource({
        "surefire, errors, ./mvnw test -pl a/b -am -Pgate -Dseed=7 -Dtest=io.Broken",
        "failsafe, failures, ./mvnw verify -pl a/b -am -Pgate -Dseed=7 -Dsurefire.includes=none -Dit.test=io.Broken"
    })
    void aFailedClassGetsItsOwnCommand(String plugin, String count, String command) throws IOException {
        defineMaven(report(plugin, "io.Broken$Nested", count + "=\"1\"") + report(plugin, "io.Good", count + "=\"0\""));

        assertThat(run("first", 1)).endsWith(".ci/run first", "    " + command);
    }

    @ParameterizedTest
    @CsvSource({"true, 0", "exit 1, 1", "echo [ERROR] There was a timeout in the fork, 1", "rm -r a, 1"})
    void goodReportsAreNeededButNotEnough(String ending, int exitCode) throws IOException {
        defineMaven(report("surefire", "io.Good", "failures=\"0\"") + ending);

        assertThat(run("first", exitCode)).contains(exitCode == 0 ? "passed: first" : "failed: first");
    }

    /** The report gets a time after the start of the step, however coarse the clock of the file system is. */
    private static String report(String plugin, String name, String count) {
        return """
                mkdir -p a/b/target/%1$s-reports
                echo '<testsuite name="%2$s" time="1" %3$s>' > 'a/b/target/%1$s-reports/TEST-%2$s.xml'
                touch -d tomorrow a/b/target/*/*
                """.formatted(plugin, name, count);
    }

    private void defineMaven(String script) throws IOException {
        Files.writeString(checkout.resolve("mvnw"), "#!/bin/sh\n" + script);
        shell("chmod +x mvnw .ci/skips", 0);
        define("first", "step test_with verify -pl other -am -Pgate -Dtest=none -Dseed=7");
    }

    private void define(String stage, String script) throws IOException {
        Files.writeString(directory.resolve(stage), script);
    }

    private List<String> run(String arguments, int exitCode) throws IOException {
        return shell("bash .ci/run " + arguments, exitCode);
    }

    private static boolean tellsOfARun(String line) {
        return line.startsWith("ran ");
    }

    private static List<String> ran(List<String> output) {
        return output.stream()
                .filter(CiRunnerTest::tellsOfARun)
                .map(line -> line.substring("ran ".length()))
                .toList();
    }

    private List<String> shell(String script, int exitCode) throws IOException {
        Path log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder command = new ProcessBuilder("bash", "-c", script).directory(checkout.toFile());
        // In a hook of git, such variables would name the developer's repository.
        command.environment().keySet().removeIf(name -> name.startsWith("GIT_") || name.equals("NEW_LIBRDKAFKA"));
        command.environment().put("GIT_CONFIG_GLOBAL", "/dev/null");
        assertThat(ChildProcess.start(command, log, Duration.ofMinutes(2)).awaitExitCode())
                .as(Files.readString(log))
                .isEqualTo(exitCode);
        return Files.readAllLines(log);
    }
}
