package io.highwater.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The scripts by which {@code .ci/run} chooses long tests, and finds skipped ones. */
@DisabledOnOs(OS.WINDOWS)
class CiScriptsTest {
    private static final Path ROOT = Path.of("..");
    private static final String PACKAGES = "/java/io/highwater/";

    @TempDir
    Path directory;

    @Test
    void eachLongTestIsTheSubjectOfSomeProductCodeAndEachSubjectHasLongTests() throws IOException {
        List<String> longTests = new ArrayList<>();
        for (String test : sources("test")) {
            if (Files.readString(ROOT.resolve(test)).contains("@Tag(\"long\")")) {
                longTests.add(test.substring(test.indexOf(PACKAGES) + PACKAGES.length()));
            }
        }
        List<String> product = sources("main").stream()
                .filter(file -> !file.startsWith("harness/"))
                .toList();
        List<String> subjects = subjectsOf(
                Stream.concat(product.stream(), Stream.of("bin/highwater")).toList());

        assertThat(longTests).allMatch(test -> subjects.stream().anyMatch(subject -> test.startsWith(subject + "/")));
        assertThat(subjects).allMatch(subject -> longTests.stream().anyMatch(test -> test.startsWith(subject + "/")));
    }

    @ParameterizedTest
    @CsvSource({
        "broker-server/src/main/java/io/highwater/broker/backup/store/Manifest.java, itests/backup itests/released",
        "broker-server/src/main/resources/io/highwater/broker/metrics/mbeans/mbeans.txt, itests/metrics itests/released",
        "itests/src/test/java/io/highwater/itests/why/Stage.java, itests/why",
        "storage/src/test/java/io/highwater/storage/log/CrashTest.java, storage/log",
        "itests/src/test/java/io/highwater/itests/rig/Ports.java, .",
        "docs/internals/hacking.md, ''"
    })
    void aFileHasItsOwnSubject(String file, String subject) throws IOException {
        assertThat(String.join(" ", subjectsOf(List.of(file)))).isEqualTo(subject);
    }

    @Test
    void aHelperIsAlsoASubjectOfThePackagesThatUseIt() throws IOException {
        assertThat(subjectsOf(List.of("itests/src/test/java/io/highwater/itests/streams/SmallDisks.java")))
                .contains("itests/streams", "itests/storage");
    }

    @Test
    void eachStageRunsInAWorkflow() throws IOException {
        String workflows = Files.readString(ROOT.resolve(".github/workflows/checks.yml"))
                + Files.readString(ROOT.resolve(".github/workflows/weekly.yml"));
        List<String> stages = Pattern.compile("(?m)^(?:stages|rest)=\\(([^)]*)")
                .matcher(Files.readString(ROOT.resolve(".ci/run")))
                .results()
                .flatMap(list -> Stream.of(list.group(1).split("\\s+")))
                .toList();

        assertThat(stages).contains("verify", "lifecycle");
        assertThat(workflows.split("[^\\w-]+")).containsAll(stages);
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

    private List<String> subjectsOf(List<String> files) throws IOException {
        Path input = Files.write(directory.resolve("files"), files);
        return run(new ProcessBuilder("bash", "../.ci/subjects").redirectInput(input.toFile()), 0);
    }

    private List<String> run(ProcessBuilder command, int exitCode) throws IOException {
        Path log = directory.resolve("log");
        assertThat(ChildProcess.start(command, log, Duration.ofMinutes(2)).awaitExitCode())
                .as(Files.readString(log))
                .isEqualTo(exitCode);
        return Files.readAllLines(log);
    }

    private static List<String> sources(String kind) throws IOException {
        List<String> sources = new ArrayList<>();
        try (Stream<Path> modules = Files.list(ROOT)) {
            for (Path root : modules.map(module -> module.resolve("src/" + kind + PACKAGES))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(Files::isRegularFile)
                            .forEach(file -> sources.add(ROOT.relativize(file).toString()));
                }
            }
        }
        return sources;
    }
}
