package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code highwater demo} begins and ends, with a Java that only waits. {@code PrometheusIT} runs the real one. */
class DemoScriptTest {
    /** Ends at once if its arguments contain $FAILS. */
    private static final String JAVA = """
        #!/usr/bin/env bash
        [[ $* != *"$FAILS"* ]] || exit 1
        echo $$ >> "$JAVA_HOME/pids"
        touch ready
        echo All clients work.
        while [ -e "$JAVA_HOME/pids" ]; do sleep 1; done
        """;

    /** Below the ports that the test kit and the integration tests choose. */
    private static final int BASE_PORT = 7_192;

    @TempDir
    Path home;

    private Installation installation;

    @BeforeEach
    void install() throws IOException {
        installation = Installation.in(home);
        Files.copy(Script.ROOT.resolve("bin/demo.bash"), home.resolve("bin/demo.bash"));
        Files.writeString(
                home.resolve("bin/cluster.bash"),
                Files.readString(Script.ROOT.resolve("bin/cluster.bash"))
                        + "ready() { [ -e \"$dir/node-$1/ready\" ]; }\n");
        Script.executable(home.resolve("echo/bin/java"), JAVA);
        Files.createFile(home.resolve("echo/pids"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "HUP"})
    void aSignalLeavesNoProcessAndNoData(String signal) throws Exception {
        assumeTrue(Script.gets(signal), "this JVM ignores the signal, and env cannot reset it");
        try (Script demo = demo("nothing")) {
            demo.awaitOutput("Ctrl-C");
            assertThat(running()).hasSize(4);

            Script.start(
                            home,
                            List.of(),
                            "bash",
                            "-c",
                            "kill -" + signal + " " + demo.process().pid())
                    .endsWith(0);

            demo.endsWith(0);
        }
        await().until(() -> running().isEmpty());
        assertThat(home.resolve("highwater-demo")).doesNotExist();
        assertThat(home.resolve("own")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"node-1, node 1 did not start", "node-3, node 3 did not start", "DemoTraffic, the clients have ended"})
    void aFailureLeavesOnlyTheFolder(String failing, String message) throws Exception {
        assertThat(demo(failing).endsWith(1)).contains(message, "the logs are in");

        await().until(() -> running().isEmpty());
        assertThat(home.resolve("highwater-demo/node-2/broker.log")).exists();
    }

    @Test
    void aFolderIsUsedAgainOnlyWhenItsDemoHasEnded() throws Exception {
        try (Script first = demo("nothing")) {
            first.awaitOutput("Ctrl-C");

            assertThat(demo("nothing").endsWith(1)).contains("a demo already runs");
            assertThat(running()).hasSize(4);

            installation
                    .echo(List.of(), "bin/highwater", "cluster", "down", "--dir=highwater-demo")
                    .endsWith(0);
            assertThat(first.endsWith(1)).contains("no node runs any more");
        }
        assertThat(demo("DemoTraffic").endsWith(1)).contains("starting their clients");
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "own/cluster"})
    void otherDataAreNotTouched(String dir) throws Exception {
        Path file = Files.writeString(Files.createDirectory(home.resolve("own")).resolve("cluster"), "nodes=3");

        assertThat(demo("nothing", "--dir", dir).endsWith(1)).contains("neither an empty folder nor that of a demo");

        assertThat(file).hasContent("nodes=3");
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 10, 11, 12, 20, 21, 22})
    void aPortInUseIsNamedBeforeAnythingStarts(int offset) throws Exception {
        try (ServerSocket other = new ServerSocket(BASE_PORT + offset, 1, InetAddress.getLoopbackAddress())) {
            assertThat(demo("nothing").endsWith(1)).contains("port " + other.getLocalPort() + " is in use");
        }
        assertThat(home.resolve("highwater-demo")).doesNotExist();
    }

    @ParameterizedTest
    @ValueSource(strings = {"up", "--secure", "--dir", "--dir=", "--base-port=x", "--base-port=0", "--base-port=65514"})
    void wrongUsageIsNamed(String word) throws Exception {
        assertThat(demo("nothing", word).endsWith(2)).contains(word.replaceAll("=.*", ""), "see highwater demo --help");
    }

    private Script demo(String failing, String... more) throws IOException {
        return installation.echo(
                List.of("FAILS=" + failing, "HIGHWATER_CACHE=none", "HIGHWATER_CLUSTER_DIR=own"),
                Stream.concat(Stream.of("bin/highwater", "--base-port=" + BASE_PORT, "demo"), Stream.of(more))
                        .toArray());
    }

    /** Without those that have ended and are not yet reaped, which have no command. */
    private List<ProcessHandle> running() throws IOException {
        return Files.readAllLines(home.resolve("echo/pids")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .filter(process -> process.info().command().isPresent())
                .toList();
    }
}
