package io.highwater.cli.local;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What differs between systems in running a node in the background. A node is named by its folder. */
interface NodeProcesses {
    String PID = "pid";

    static NodeProcesses ofThisSystem() {
        return File.separatorChar == '\\' ? new WindowsProcesses() : new UnixProcesses();
    }

    /** Starts a process in the folder and notes its pid. It outlives this one, and gets no Ctrl-C of this terminal. */
    void launch(Path node, List<String> command) throws IOException;

    /** Whether this process still is the node. A noted pid may belong to another program by now. */
    boolean isNode(Path node, ProcessHandle process) throws IOException;

    /** Begins a clean shutdown, also of a paused node. */
    void askToStop(Path node, ProcessHandle process) throws IOException;

    boolean isPaused(ProcessHandle process) throws IOException;

    void setPaused(ProcessHandle process, boolean paused) throws IOException;

    /** Empty unless the node runs. */
    default Optional<ProcessHandle> find(Path node) throws IOException {
        try {
            long pid = Long.parseLong(Files.readString(node.resolve(PID)).strip());
            Optional<ProcessHandle> process = ProcessHandle.of(pid);
            return process.isPresent() && isNode(node, process.get()) ? process : Optional.empty();
        } catch (NoSuchFileException | NumberFormatException notNoted) {
            return Optional.empty();
        }
    }
}
