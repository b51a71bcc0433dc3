package io.highwater.cli.local;

import io.highwater.broker.boot.StartRefusedException;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Nodes where Java sees no command lines and has no signals: known by their start time, stopped by a {@link StopFile}. */
final class WindowsProcesses implements NodeProcesses {
    private static final String STARTED = "started";
    private static final String STOP = "stop";

    /** A process that inherits no stream gets a hidden console of its own. */
    @Override
    public void launch(Path node, List<String> command) throws IOException {
        Files.deleteIfExists(node.resolve(STOP));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(node.toFile())
                .redirectErrorStream(true)
                .redirectOutput(
                        Redirect.appendTo(node.resolve(ClusterFolder.LOG).toFile()));
        builder.environment().put(StopFile.VARIABLE, STOP);
        Process process = builder.start();
        try {
            process.getOutputStream().close();
            Files.writeString(node.resolve(STARTED), startOf(process.toHandle()).orElse(""));
            Files.writeString(node.resolve(PID), process.pid() + "\n");
        } catch (IOException e) {
            process.destroyForcibly(); // no command could find it
            throw e;
        }
    }

    @Override
    public boolean isNode(Path node, ProcessHandle process) throws IOException {
        return startOf(process).equals(Optional.of(Files.readString(node.resolve(STARTED))));
    }

    @Override
    public void askToStop(Path node, ProcessHandle process) throws IOException {
        Files.writeString(node.resolve(STOP), "");
    }

    @Override
    public boolean isPaused(ProcessHandle process) {
        return false;
    }

    @Override
    public void setPaused(ProcessHandle process, boolean paused) {
        throw new StartRefusedException("Windows has no signal to pause or resume a process: use stop, kill and start");
    }

    private static Optional<String> startOf(ProcessHandle process) {
        return process.info().startInstant().map(Instant::toString);
    }
}
