package io.highwater.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The way of Windows needs only the JDK, so it runs on each system. */
class BackgroundNodesTest {
    /** Below the ports that the test kit and the integration tests choose. */
    private static final int BASE_PORT = 7_292;

    private static final Duration LONG = Duration.ofMinutes(2);

    private final List<ProcessHandle> started = new ArrayList<>();
    private ClusterFolder folder;

    static Stream<NodeProcesses> systems() {
        return OS.WINDOWS.isCurrentOs()
                ? Stream.of(new WindowsProcesses())
                : Stream.of(new WindowsProcesses(), new UnixProcesses());
    }

    @BeforeEach
    void describeCluster(@TempDir Path directory) throws IOException {
        folder = ClusterFolder.create(directory.resolve("my cluster"), 1, BASE_PORT, "secure=no");
        NodeSettingsFile.writeIfMissing(folder, 1, List.of());
    }

    @AfterEach
    void endProcesses() throws Exception {
        started.forEach(ProcessHandle::destroyForcibly);
        assertThat(Polling.until(LONG, () -> !new NodeHttp(folder).isReady(1))).isTrue();
    }

    @ParameterizedTest
    @MethodSource("systems")
    @Tag("long")
    @Tag("portable")
    void aStopIsCleanAndAKillIsNot(NodeProcesses system) throws Exception {
        start(system).stop(1);
        assertThat(cleanStops()).isEqualTo(1);

        start(system).kill(1);
        assertThat(cleanStops()).isEqualTo(1);

        start(system).stopAll();
        assertThat(cleanStops()).isEqualTo(2);
        assertThat(new BackgroundNodes(folder, system).status(1))
                .isEqualTo("1\tpid -\tstopped\t127.0.0.1:7292\thttp://127.0.0.1:7294");
    }

    @ParameterizedTest
    @MethodSource("systems")
    void anotherProgramWithTheNotedPidIsNoNode(NodeProcesses system) throws Exception {
        BackgroundNodes nodes = start(system);
        nodes.kill(1);

        for (String pid : List.of(ProcessHandle.current().pid() + "\n", "", "x")) {
            Files.writeString(folder.node(1).resolve("pid"), pid);
            assertThat(nodes.running()).isEmpty();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs signals")
    void aPausedNodeIsNamedAndCanBeStopped() throws Exception {
        BackgroundNodes nodes = start(new UnixProcesses());

        nodes.setPaused(1, true);

        assertThat(Polling.until(LONG, () -> nodes.status(1).contains("\tpaused\t")))
                .isTrue();
        assertThatThrownBy(() -> new ClusterStart(folder, LONG, System.err).one(1))
                .hasMessageContaining("node 1 is paused");
        nodes.stop(1);
        assertThat(cleanStops()).isEqualTo(1);
    }

    @Test
    void windowsSaysThatItCannotPause() throws Exception {
        BackgroundNodes nodes = start(new WindowsProcesses());

        assertThatThrownBy(() -> nodes.setPaused(1, true)).hasMessageContaining("no signal to pause");
        nodes.stop(1);
    }

    @Test
    void aForeignBrokerOnTheSamePortIsReported(@TempDir Path directory) throws Exception {
        BackgroundNodes foreign = start(NodeProcesses.ofThisSystem());
        ClusterFolder second = ClusterFolder.create(directory, 1, BASE_PORT, "secure=no");

        assertThatThrownBy(() -> new ClusterStart(second, LONG, System.err).all(id -> List.of()))
                .hasMessageContaining("another broker answers on port 7294");
        assertThat(second.node(1).resolve("pid")).doesNotExist();
        foreign.stop(1);
    }

    private BackgroundNodes start(NodeProcesses system) throws Exception {
        system.launch(
                folder.node(1),
                List.of(
                        ToolRun.ofJdk("java"),
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        StandInNode.class.getName(),
                        "start",
                        "-c",
                        folder.node(1).resolve(ClusterFolder.SETTINGS).toString()));
        started.add(system.find(folder.node(1)).orElseThrow());
        BackgroundNodes nodes = new BackgroundNodes(folder, system);
        assertThat(Polling.until(LONG, () -> nodes.status(1).contains("\tready\t")))
                .isTrue();
        return nodes;
    }

    private int cleanStops() throws IOException {
        return Collections.frequency(OutputTail.of(folder.node(1).resolve(ClusterFolder.LOG)), "clean stop");
    }
}
