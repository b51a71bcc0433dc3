package io.highwater.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code .ci/run} covers, and how it finds skipped tests. {@link CiRunnerTest} has how it runs its stages. */
@DisabledOnOs(OS.WINDOWS)
class CiScriptsTest {
    private static final Path ROOT = Path.of("..");

    @TempDir
    Path directory;

    /** The tests of {@code measure} need a quiet machine. */
    @Test
    void eachSubjectOfTheIntegrationTestsHasAClassInTheGate() throws IOException {
        Set<Path> subjects = new TreeSet<>();
        Set<Path> inGate = new TreeSet<>();
        try (Stream<Path> plain = Files.walk(ROOT.resolve("itests/src/test/java"));
                Stream<Path> inBrowser = Files.walk(ROOT.resolve("itests/browser/src/test/java"))) {
            for (Path test : Stream.concat(plain, inBrowser)
                    .filter(file -> file.toString().endsWith("IT.java"))
                    .toList()) {
                subjects.add(test.getParent());
                if (Files.readString(test).contains("@Tag(\"gate\")")) {
                    inGate.add(test.getParent());
                }
            }
        }
        subjects.removeAll(inGate);

        assertThat(subjects)
                .as("packages without a class that has @Tag(\"gate\")")
                .map(subject -> subject.getFileName().toString())
                .containsExactly("measure");
    }

    @Test
    void aReleaseNeedsEachStageOfBothTiers() throws IOException {
        String gate = Files.readString(ROOT.resolve(".ci/run")).replaceFirst("(?s).*?\ngate=\\((.*?)\\).*", "$1");

        assertThat(workflow("checks").split("[^\\w-]+")).contains(gate.split(" ", -1));
        assertThat(workflow("weekly")).contains(".ci/run list", "fromJSON(needs.list.outputs.stages)");
        assertThat(workflow("release")).contains("/checks.yml", "/weekly.yml", "needs: [checks, rest, build]");
    }

    @ParameterizedTest
    @CsvSource({
        "DiskTest.fills: no mount, 0",
        "any: no mount, 0",
        "DiskTest.fills: no kcat, 1",
        "DiskTest.hangs: no mount, 1",
        "'# DiskTest.fills: no mount', 1",
        "'DiskTest.fills: ', 1",
        "'', 1"
    })
    void aSkipIsExcusedOnlyWithItsNameAndReason(String listed, int exitCode) throws IOException {
        Path report = Files.writeString(directory.resolve("report.xml"), """
                <testsuite name="io.highwater.DiskTest">
                  <testcase name="hangs" classname="io.highwater.DiskTest" time="0.1"/>
                  <testcase name="fills(int)[2]" classname="io.highwater.DiskTest" time="0.0">
                    <skipped message="Assumption failed: no mount here"/>
                  </testcase>
                </testsuite>
                """);
        Path list = Files.writeString(directory.resolve("list"), listed);

        List<String> printed =
                run(new ProcessBuilder("bash", "../.ci/skips", list.toString(), report.toString()), exitCode);

        assertThat(printed)
                .hasSize(exitCode)
                .allMatch(line -> line.endsWith("fills: Assumption failed: no mount here"));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void theTestsOfAReleaseSeeTheMountedFilesOfAContainerAndLeaveThemUnchanged() throws IOException {
        Process probe = new ProcessBuilder("unshare", "--mount", "true").start();
        assumeTrue(probe.onExit().join().exitValue() == 0, "only root can mount");
        String script = """
                . ../packaging/tests/common.bash
                mount -t tmpfs work "$0"
                work=$0/work
                cd "$0"
                mkdir -p work etc/inner
                touch etc/inner/hosts
                echo localhost > mounted
                mount --bind mounted etc/inner/hosts
                keep_changes_in_memory "${0#/}/etc"
                echo more >> etc/inner/hosts
                cat etc/inner/hosts mounted
                """;
        String root =
                Files.createDirectory(directory.resolve("root")).toRealPath().toString();

        assertThat(run(new ProcessBuilder("unshare", "--mount", "bash", "-c", script, root), 0))
                .containsExactly("localhost", "more", "localhost");
    }

    private static String workflow(String name) throws IOException {
        return Files.readString(ROOT.resolve(".github/workflows/" + name + ".yml"));
    }

    private List<String> run(ProcessBuilder command, int exitCode) throws IOException {
        Path log = directory.resolve("log");
        assertThat(ChildProcess.start(command, log, Duration.ofMinutes(2)).awaitExitCode())
                .as(Files.readString(log))
                .isEqualTo(exitCode);
        return Files.readAllLines(log);
    }
}
