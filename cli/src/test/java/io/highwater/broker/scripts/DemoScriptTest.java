package io.highwater.broker.scripts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How {@code highwater demo} begins and ends, with nodes that only wait. {@code PrometheusIT} runs real ones. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs bash")
class DemoScriptTest {
    /** A node or the clients end at once if their arguments contain $FAILS. */
    private static final String JAVA = """
        #!/usr/bin/env bash
        [[ $* != *-Dhighwater.terminals=* ]] || exec "$REAL_JAVA" "$@"
        [[ $* != *"$FAILS"* ]] || exit 1
        echo $$ >> "$JAVA_HOME/pids"
        exec "$REAL_JAVA" -XX:TieredStopAtLevel=1 io.highwater.cli.local.StandInNode "$@"
        """;

    /** Below the ports that the test kit and the integration tests choose. */
    private static final int BASE_PORT = 7_192;

    @TempDir
    Path home;

    private Installation installation;

    @BeforeEach
    void install() throws IOException {
        installation = Installation.in(home);
        Script.executable(home.resolve("echo/bin/java"), JAVA);
        Files.writeString(
                home.resolve("echo/release"),
                "JAVA_VERSION=\"" + Runtime.version().feature() + "\"\n");
        Files.createFile(home.resolve("echo/pids"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"INT", "TERM", "HUP"})
    @Tag("long")
    @Tag("portable")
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

    @ParameterizedTest
    @ValueSource(strings = {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"})
    @Tag("long")
    @Tag("portable")
    void theVariablesThatEachJvmReadsReachOnlyTheNodes(String name) throws Exception {
        List<String> variables = new ArrayList<>(variables("DemoTraffic"));
        variables.add(name + "=-Dfor.nodes");

        Script demo = installation.echo(variables, "bin/highwater", "--base-port=" + BASE_PORT, "demo");

        assertThat(demo.endsWith(1)).doesNotContain("for.nodes");
        assertThat(home.resolve("highwater-demo/node-2/broker.log")).content().contains(name + ": -Dfor.nodes");
        await().until(() -> running().isEmpty());
    }

    @Test
    @Tag("long")
    @Tag("portable")
    void aFolderIsUsedAgainOnlyWhenItsDemoHasEnded() throws Exception {
        try (Script first = demo("nothing")) {
            first.awaitOutput("Ctrl-C");

            assertThat(demo("nothing").endsWith(1)).contains("a demo already runs");
            assertThat(running()).hasSize(4);

            installation
                    .echo(variables("nothing"), "bin/highwater", "cluster", "down", "--dir=highwater-demo")
                    .endsWith(0);
            assertThat(first.endsWith(1)).contains("no node runs any more");
        }
        assertThat(demo("DemoTraffic").endsWith(1)).contains("starting their clients");
    }

    private Script demo(String failing) throws IOException {
        return installation.echo(variables(failing), "bin/highwater", "--base-port=" + BASE_PORT, "demo");
    }

    private static List<String> variables(String failing) {
        return List.of(
                "FAILS=" + failing,
                "HIGHWATER_CACHE=none",
                "HIGHWATER_CLUSTER_DIR=own",
                "REAL_JAVA=" + Path.of(System.getProperty("java.home"), "bin", "java"),
                "CLASSPATH=" + System.getProperty("java.class.path"));
    }

    /** Without those that have ended and are not yet reaped, which have no command. */
    private List<ProcessHandle> running() throws IOException {
        return Files.readAllLines(home.resolve("echo/pids")).stream()
                .flatMap(pid -> ProcessHandle.of(Long.parseLong(pid)).stream())
                .filter(process -> process.info().command().isPresent())
                .toList();
    }
}
