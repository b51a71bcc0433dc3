package io.highwater.harness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs sh")
class ChildProcessTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    @TempDir
    Path directory;

    @Test
    void theLogHasTheOutputOfAllStarts() throws IOException {
        assertThat(start("echo first; exit 3", LONG).awaitExitCode()).isEqualTo(3);
        assertThat(start("echo second >&2", LONG).awaitExitCode()).isZero();

        assertThat(directory.resolve("log")).hasContent("first\nsecond");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aPausedProcessHasStoppedAndCanBeKilledByAnInterruptedThread() throws IOException {
        ChildProcess process = start("exec cat", LONG);

        process.pause();
        String status = Files.readString(Path.of("/proc/" + process.pid() + "/status"));
        Thread.currentThread().interrupt();
        process.kill();

        assertThat(Thread.interrupted()).isTrue();
        assertThat(status).contains("(stopped)");
        assertThat(process.isRunning()).isFalse();
    }

    @Test
    void aWaitThatReachesItsLimitNamesTheLog() throws IOException {
        ChildProcess process = start("exec cat", Duration.ZERO);
        try {
            assertThatThrownBy(process::awaitExitCode).hasMessageContainingAll("did not end", directory.toString());
        } finally {
            ProcessHandle.of(process.pid()).ifPresent(ProcessHandle::destroyForcibly);
        }
    }

    private ChildProcess start(String script, Duration maxWait) throws IOException {
        return ChildProcess.start(new ProcessBuilder("sh", "-c", script), directory.resolve("log"), maxWait);
    }
}
