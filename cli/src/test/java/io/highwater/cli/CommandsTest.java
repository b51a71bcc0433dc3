package io.highwater.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommandsTest {
    @TempDir
    private Path directory;

    @Test
    void anInvalidSettingIsReportedWithItsValueAndTheAllowedRange() {
        Run run = run("doctor", "--set", "log.segment.bytes=many");

        assertThat(run.exitCode).isEqualTo(1);
        assertThat(run.err)
                .startsWith("highwater: ")
                .contains("log.segment.bytes", "many", "allowed")
                .hasLineCount(1);
    }

    @Test
    void aMissingFileIsReportedWithItsName() {
        Run run = run("start", "-c", directory.resolve("none.properties").toString());

        assertThat(run.exitCode).isEqualTo(1);
        assertThat(run.err).contains("none.properties", "no such file").hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"zookeeper.connect=localhost:2181, migrate to KRaft", "'# nothing', has no settings"})
    void aFileThatIsNotForAKRaftNodeIsRefusedAsSuch(String line, String cause) throws IOException {
        Path file = Files.writeString(directory.resolve("server.properties"), line);

        assertThat(run("start", "-c", file.toString()).err).contains(cause).hasLineCount(1);
    }

    @ParameterizedTest
    @CsvSource({"highwater.cluster.id=one, It would start", "node.id=1, needs the cluster id"})
    void doctorChecksAStartThatFormats(String setting, String verdict) {
        Run run = run(
                "doctor",
                "--format",
                "--set",
                setting,
                "--set",
                "log.dirs=" + directory,
                "--set",
                "highwater.http.port=-1",
                "--set",
                "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--set",
                "controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2");

        assertThat(run.out).contains(verdict);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource({
        "--brokers, 0, from 1 to 5",
        "--brokers, 6, from 1 to 5",
        "--base-port, -1, from 0 to 65535",
        "--http-port, 65536, from 0 to 65535",
        "--topic, orders:0, NAME or NAME:PARTITIONS",
        "--topic, :2, NAME or NAME:PARTITIONS"
    })
    void aWrongValueForTheTestKitIsWrongUsage(String option, String value, String allowed) {
        Run run = run("testkit", option + "=" + value);

        assertThat(run.err).contains(option, allowed, value).hasLineCount(1);
        assertThat(run.exitCode).isEqualTo(2);
    }

    @Test
    void anUnknownOptionIsWrongUsage() {
        Run run = run("start", "--port", "1");

        assertThat(run.err).contains("unknown option --port", "--help").hasLineCount(1);
        assertThat(run.exitCode).isEqualTo(2);
    }

    @Test
    void anOptionWithoutItsValueIsWrongUsage() {
        assertThat(run("start", "-c").exitCode).isEqualTo(2);
        assertThat(run("start", "--set", "novalue").exitCode).isEqualTo(2);
    }

    @Test
    void formatCanBeRepeatedForTheSameClusterOnly() {
        String logs = "log.dirs=" + directory;
        assertThat(run("format", "--ignore-formatted", "--set", logs, "-t", "one").out)
                .contains("Formatted for");

        assertThat(run("format", "--ignore-formatted", "--set", logs, "-t", "one").exitCode)
                .isZero();
        assertThat(run("format", "--ignore-formatted", "--set", logs, "-t", "two").err)
                .contains("belong to cluster one");
        assertThat(run("format", "--set", logs, "-t", "one").err).contains("already formatted");
    }

    @Test
    void onlyFormatAcceptsAClusterId() {
        Run run = run("doctor", "-t", "AAAAAAAAAAAAAAAAAAAAAQ");

        assertThat(run.err).contains("doctor does not take -t (see");
        assertThat(run.exitCode).isEqualTo(2);
    }

    @Test
    void onlyFormatAcceptsInitialControllersAndItTakesNoFormatOption() {
        assertThat(run("doctor", "--standalone").err).contains("only with --format");
        assertThat(run("format", "--format").err).contains("format does not take --format");
    }

    @Test
    void doctorReportsThatOneOfSeveralControllersMustBeFormatted() {
        String[] voter = {
            "--set", "log.dirs=" + directory.resolve("logs"),
            "--set", "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            "--set", "controller.quorum.voters=1@127.0.0.1:9093,2@127.0.0.1:9094,3@127.0.0.1:9095",
            "--set", "highwater.http.port=-1"
        };

        assertThat(run(with(voter, "doctor")).out).contains("highwater format -c FILE -t", "It would not start.");
        assertThat(run(with(voter, "format", "-t", "AAAAAAAAAAAAAAAAAAAAAQ", "--no-initial-controllers")).exitCode)
                .isZero();
        assertThat(run(with(voter, "doctor")).out).contains("It would start.");
    }

    @Test
    void anUnknownCommandIsWrongUsage() {
        assertThat(run("stop").exitCode).isEqualTo(2);
    }

    @Test
    void helpIsNoError() {
        Run run = run("start", "--help");

        assertThat(run.out).contains("--set NAME=VALUE");
        assertThat(run.exitCode).isZero();
    }

    @Test
    void doctorChangesNothing() throws IOException {
        Path logs = directory.resolve("logs");

        Run run = run(
                "doctor",
                "--set",
                "log.dirs=" + logs,
                "--set",
                "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--set",
                "highwater.http.port=-1");

        assertThat(run.out).contains("It would start.");
        assertThat(run.exitCode).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void doctorFindsALogDirectoryThatIsAFile() throws IOException {
        Path file = Files.createFile(directory.resolve("logs"));

        Run run = run(
                "doctor",
                "--set",
                "log.dirs=" + file,
                "--set",
                "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--set",
                "highwater.http.port=-1");

        assertThat(run.out).contains(file + " is not a directory", "It would not start.");
        assertThat(run.exitCode).isEqualTo(1);
    }

    @Test
    void doctorChecksTheDirectoryOfTheMetadataLogToo() throws IOException {
        Path file = Files.createFile(directory.resolve("metadata"));

        Run run = run(
                "doctor",
                "--set",
                "log.dirs=" + directory.resolve("logs"),
                "--set",
                "metadata.log.dir=" + file,
                "--set",
                "listeners=PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
                "--set",
                "highwater.http.port=-1");

        assertThat(run.out).contains(file + " is not a directory");
    }

    @Test
    void versionNamesTheProtocol() {
        assertThat(run("version").out).contains("Highwater ", "4.4.0");
    }

    private record Run(int exitCode, String out, String err) {}

    private static String[] with(String[] options, String... command) {
        return Stream.of(command, options).flatMap(Stream::of).toArray(String[]::new);
    }

    private static Run run(String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int exitCode = Commands.run(
                words,
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
        return new Run(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }
}
