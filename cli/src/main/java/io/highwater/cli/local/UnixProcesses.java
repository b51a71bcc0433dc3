package io.highwater.cli.local;

import io.highwater.scheduling.Clock;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Nodes on Linux and macOS: known by their command line, and controlled by signals. */
final class UnixProcesses implements NodeProcesses {
    private static final boolean HAS_PROC = Files.isDirectory(Path.of("/proc/self"));
    private static final int MAX_COMMAND_BYTES = 256 << 10;
    private static final Duration MAX_WITHOUT_COMMAND = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(5);

    /** Java cannot give a process a group of its own. */
    @Override
    public void launch(Path node, List<String> command) throws IOException {
        String script = "set -m; \"$@\" >> " + ClusterFolder.LOG + " 2>&1 < /dev/null & echo $! > " + PID;
        ProcessBuilder shell = new ProcessBuilder("bash", "-c", script, "bash").directory(node.toFile());
        shell.command().addAll(command);
        ToolRun run = ToolRun.of(JvmCommand.withUsersVariables(shell).redirectErrorStream(true), "");
        if (!run.succeeded()) {
            throw new IOException(run.output().strip());
        }
    }

    @Override
    public boolean isNode(Path node, ProcessHandle process) throws IOException {
        return commandOf(process).contains("-c " + node.resolve(ClusterFolder.SETTINGS));
    }

    @Override
    public void askToStop(Path node, ProcessHandle process) throws IOException {
        if (isPaused(process)) {
            setPaused(process, false);
        }
        if (!process.destroy() && process.isAlive()) {
            throw new IOException("no right to stop process " + process.pid());
        }
    }

    @Override
    public boolean isPaused(ProcessHandle process) throws IOException {
        return stateOf(process).startsWith("T");
    }

    @Override
    public void setPaused(ProcessHandle process, boolean paused) throws IOException {
        String script = (paused ? "kill -STOP " : "kill -CONT ") + process.pid();
        ToolRun run = ToolRun.of(new ProcessBuilder("bash", "-c", script).redirectErrorStream(true), "");
        if (!run.succeeded()) {
            throw new IOException(run.output().strip());
        }
    }

    /** Java's own answer is cut after 4 KiB. A process has no command line while it replaces its program, or ends. */
    private static String commandOf(ProcessHandle process) throws IOException {
        long deadlineNs = Clock.SYSTEM.nanos() + MAX_WITHOUT_COMMAND.toNanos();
        while (true) {
            String command = HAS_PROC ? proc(process, "cmdline").replace('\0', ' ') : ps(process, "command=");
            boolean isKnown = !command.isEmpty() && !command.startsWith("(");
            if (isKnown || stateOf(process).matches("([ZX].*)?") || Clock.SYSTEM.nanos() - deadlineNs > 0) {
                return command;
            }
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    /** Begins with the letter of the state; empty if the process is gone. */
    private static String stateOf(ProcessHandle process) throws IOException {
        if (!HAS_PROC) {
            return ps(process, "state=");
        }
        String stat = proc(process, "stat");
        return stat.substring(stat.lastIndexOf(')') + 1).strip();
    }

    /** In one read, because a second one could see another program. */
    private static String proc(ProcessHandle process, String file) {
        try (InputStream in = new FileInputStream("/proc/" + process.pid() + "/" + file)) {
            byte[] bytes = new byte[MAX_COMMAND_BYTES];
            return new String(bytes, 0, Math.max(0, in.read(bytes)), ToolRun.CHARSET);
        } catch (IOException hasEnded) {
            return "";
        }
    }

    private static String ps(ProcessHandle process, String column) throws IOException {
        ProcessBuilder ps = new ProcessBuilder("ps", "-ww", "-p", Long.toString(process.pid()), "-o", column);
        return ToolRun.of(ps.redirectError(Redirect.DISCARD), "").output().strip();
    }
}
