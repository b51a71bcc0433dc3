package io.highwater.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.cli.records.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Lines of {@code cluster}, {@code demo} and {@code lesson} that start nothing. */
class LocalCommandsTest {
    /** Below the ports that the test kit and the integration tests choose. */
    private static final int BASE_PORT = 7_392;

    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintStream stream = new PrintStream(output, true, UTF_8);

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        cluster                          | 0 | highwater cluster up [N]
        cluster up --nonsense --help     | 0 | highwater cluster up [N]
        cluster status                   | 0 | no cluster in
        cluster down 2                   | 0 | '2' is ignored: cluster down is for all nodes
        cluster pids --base-port 1       | 0 | --base-port is ignored
        cluster stop 1                   | 1 | start one with highwater cluster up
        cluster up --ports 1             | 2 | unknown option --ports
        cluster up --secure=no           | 2 | --secure takes no value
        cluster up --dir                 | 2 | --dir needs a value (see highwater cluster --help)
        cluster --set=a up               | 2 | --set takes NAME=VALUE
        cluster down --secure            | 2 | it is for cluster up
        cluster help --secure            | 2 | a command is missing
        cluster --secure                 | 2 | a command is missing
        cluster stop 1 2                 | 2 | one argument at most
        cluster stop -1                  | 2 | unknown option -1
        cluster upp                      | 2 | there is no command cluster upp
        cluster up 100                   | 2 | 1 to 99
        cluster up 3 --base-port 0       | 2 | --base-port is 1 to 65513
        cluster up 3 --base-port 09092   | 2 | --base-port is 1 to 65513
        cluster up 3 --base-port 65514   | 2 | --base-port is 1 to 65513
        cluster up --base-port 18446744073709560708 | 2 | --base-port is 1 to 65533
        demo up                          | 2 | does not take up (see highwater demo --help)
        demo --secure                    | 2 | does not take --secure
        demo --dir                       | 2 | --dir needs a value
        demo --dir=                      | 2 | --dir needs a value
        demo --base-port=x               | 2 | --base-port is 1 to 65513
        demo --base-port=0               | 2 | --base-port is 1 to 65513
        demo --base-port=65514           | 2 | --base-port is 1 to 65513
        """)
    void withoutAClusterNothingIsStored(String line, int exitCode, String printed) {
        assertThat(run(directory.resolve("new"), line, exitCode)).contains(printed);
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        cluster bootstrap         | 0 | 127.0.0.1:7392,127.0.0.1:7402
        cluster status            | 0 | stopped
        cluster up 3              | 1 | contains a cluster of 2 nodes
        cluster up --base-port 1  | 1 | uses base port 7392
        cluster up --set a=b      | 1 | --set is only for a new cluster
        cluster up --secure       | 1 | is not secure
        cluster user alice        | 1 | users are for secure clusters
        cluster kill 2            | 1 | node 2 is not running
        cluster start 3           | 1 | no node '3'
        cluster pause             | 2 | which node?
        demo                      | 1 | neither an empty folder nor that of a demo
        """)
    void theFolderOfAReleaseIsReadAndKept(String line, int exitCode, String printed) throws IOException {
        String facts = "nodes=2\nbase-port=7392\ncluster-id=x\nsecure=no\n";
        Path file = Files.writeString(directory.resolve("cluster"), facts);

        assertThat(run(directory, line, exitCode)).contains(printed);
        assertThat(file).hasContent(facts);
    }

    @ParameterizedTest
    @CsvSource({"demo, neither an empty folder", "cluster up, it is no folder"})
    void aFileIsNoFolder(String line, String printed) throws IOException {
        assertThat(run(Files.createFile(directory.resolve("file")), line, 1)).contains(printed);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 10, 11, 12, 20, 21, 22})
    void aPortInUseIsNamedBeforeTheDemoStarts(int offset) throws IOException {
        try (ServerSocket other = new ServerSocket(BASE_PORT + offset, 1, InetAddress.getLoopbackAddress())) {
            assertThat(run(directory.resolve("new"), "demo --base-port " + BASE_PORT, 1))
                    .contains("port " + other.getLocalPort() + " is in use");
        }
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void theLessonKeepsOtherFilesAndSaysHowToGoOn() throws Exception {
        Files.writeString(directory.resolve("cluster"), "lesson=yes\n");
        Path notes = Files.writeString(directory.resolve("notes"), "mine");

        assertThatThrownBy(() -> lesson("stop 2")).isInstanceOf(WrongUsageException.class);
        assertThatThrownBy(() -> lesson("start", "1")).hasMessageContainingAll("controller has ended", "lesson down");
        lesson("down");
        assertThat(output.toString(UTF_8)).contains("stays, because");
        assertThatThrownBy(() -> lesson("up")).hasMessageContaining("move it away");
        assertThat(notes).hasContent("mine");
    }

    private void lesson(String... words) throws Exception {
        Shell shell = new Shell(InputStream.nullInputStream(), stream, stream, "", stop -> {});
        Command lesson = new LessonCommand(directory).parse(List.of(words));
        assertThat(lesson.execute(shell, DefaultCluster.ofThisFolder(shell))).isZero();
    }

    private String run(Path dir, String line, int exitCode) {
        String[] words = Stream.concat(Stream.of("--dir=" + dir), Stream.of(line.split(" ", -1)))
                .toArray(String[]::new);
        assertThat(Commands.run(words, stream, stream))
                .as(output.toString(UTF_8))
                .isEqualTo(exitCode);
        return output.toString(UTF_8);
    }
}
