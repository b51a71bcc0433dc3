package io.highwater.harness;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A node or another program in its own process, which can be stopped, killed and paused. A wait that reaches its limit
 * throws an {@link IllegalStateException}.
 */
public final class ChildProcess {
    private final Process process;
    private final Path log;
    private final Duration maxWait;

    private ChildProcess(Process process, Path log, Duration maxWait) {
        this.process = process;
        this.log = log;
        this.maxWait = maxWait;
    }

    /** Appends its output to the log. A script that starts Java gets the Java of this process. */
    public static ChildProcess start(ProcessBuilder command, Path log, Duration maxWait) throws IOException {
        command.redirectErrorStream(true).redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
        command.environment().put("JAVA_HOME", System.getProperty("java.home"));
        return new ChildProcess(command.start(), log, maxWait);
    }

    public long pid() {
        return process.pid();
    }

    public boolean isRunning() {
        return process.isAlive();
    }

    public void onExit(Runnable action) {
        var unused = process.onExit().thenRun(action);
    }

    public boolean endsWithin(Duration time) {
        try {
            return process.waitFor(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw new IllegalStateException("interrupted while process " + pid() + " runs (see " + log + ")", e);
        }
    }

    public int awaitExitCode() {
        if (isRunning() && !endsWithin(maxWait)) {
            throw timeout("end");
        }
        return process.exitValue();
    }

    /** SIGTERM. Returns when it has ended. */
    public void stop() {
        process.destroy();
        awaitExitCode();
    }

    /** SIGKILL, also to what it has started. Returns when it has ended, even if this thread is interrupted. */
    public void kill() {
        if (isRunning()) {
            List<ProcessHandle> children = process.descendants().toList();
            process.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
            process.onExit()
                    .completeOnTimeout(process, maxWait.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (isRunning()) {
                throw timeout("end");
            }
        }
    }

    /** SIGSTOP. It takes effect only when a thread runs next, so this waits until all threads have stopped. */
    public void pause() {
        signal("STOP");
        long startNanos = System.nanoTime();
        while (!isPaused() && !endsWithin(Duration.ofMillis(1))) {
            if (System.nanoTime() - startNanos > maxWait.toNanos()) {
                throw timeout("pause");
            }
        }
    }

    /** SIGCONT. */
    public void resume() {
        signal("CONT");
    }

    private void signal(String name) {
        Shell.run("kill -" + name + " $0", pid());
    }

    private boolean isPaused() {
        Path threads = Path.of("/proc", Long.toString(pid()), "task");
        if (!Files.exists(threads)) {
            return true; // not Linux, or it has ended
        }
        try (Stream<Path> all = Files.list(threads)) {
            for (Path thread : all.toList()) {
                if (!new String(Files.readAllBytes(thread.resolve("status")), UTF_8)
                        .matches("(?s).*State:\\s+[TZ].*")) {
                    return false;
                }
            }
            return true;
        } catch (IOException | UncheckedIOException threadHasEnded) {
            return false;
        }
    }

    private IllegalStateException timeout(String verb) {
        return new IllegalStateException(
                "process " + pid() + " did not " + verb + " in " + maxWait.toSeconds() + " s (see " + log + ")");
    }
}
