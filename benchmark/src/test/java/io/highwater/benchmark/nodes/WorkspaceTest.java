package io.highwater.benchmark.nodes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class WorkspaceTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the programs cat and false")
    void closingLeavesOnlyTheLogs(@TempDir Path data, @TempDir Path logs) throws IOException {
        Workspace workspace = new Workspace(data, logs);
        Files.writeString(workspace.newDirectory().resolve("segment"), "records");
        ChildProcess process = workspace.start(List.of("cat"), workspace.log("node"));

        workspace.close();

        assertThat(process.isRunning()).isFalse();
        assertThat(data).isEmptyDirectory();
        assertThat(workspace.log("node")).exists();
        assertThatThrownBy(() -> workspace.start(List.of("cat"), workspace.log("late")))
                .hasMessageContaining("stopping");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs the programs cat and false")
    void aProgramThatFailsIsNamedWithItsLog(@TempDir Path data) throws IOException {
        try (Workspace workspace = new Workspace(data, data)) {
            assertThatThrownBy(() -> workspace.run(List.of("false"), workspace.log("format")))
                    .hasMessageContainingAll("false exited with 1", "format.log");
        }
    }

    @Test
    void aChosenPlaceThatIsMissingIsNotReplaced(@TempDir Path data) {
        assertThatThrownBy(() -> Workspace.place(data.resolve("missing"), data))
                .hasMessageContaining("missing is not a writable directory");
    }
}
