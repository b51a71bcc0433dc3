package io.highwater.benchmark.nodes;

import io.highwater.benchmark.measure.ProcFiles;
import io.highwater.harness.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Owns the processes and the data of a run, so that closing it leaves neither. May be closed by any thread. */
public final class Workspace implements AutoCloseable {
    /** More than the topics of both clusters hold at any time. */
    private static final long ROOM_BYTES = 3L << 30;

    /** For six brokers and the client. */
    private static final long PROCESS_BYTES = 6L << 30;

    private static final Duration MAX_WAIT = Duration.ofSeconds(Poll.MAX_SECONDS);

    private final Path data;
    private final Path logs;
    private final @Nullable Path profiles;
    private final List<ChildProcess> processes = new ArrayList<>();
    private final List<Runnable> beforeClose = new ArrayList<>();
    private boolean closed;

    /** Keeps the data in a new directory in {@code parent}. */
    public Workspace(Path parent, Path logs) throws IOException {
        this(parent, logs, null);
    }

    /** @param profiles the directory for a flight recording of each node, if they are wanted */
    public Workspace(Path parent, Path logs, @Nullable Path profiles) throws IOException {
        this.profiles = profiles == null ? null : Files.createDirectories(profiles.toAbsolutePath());
        this.logs = Files.createDirectories(logs);
        data = Files.createTempDirectory(parent.toAbsolutePath(), "highwater-benchmark-");
    }

    /** The place for data: the chosen one, or else the memory file system if it has room, or else the fallback. */
    public static Path place(@Nullable Path chosen, Path fallback) throws IOException {
        Path memory = Path.of("/dev/shm");
        if (chosen == null && hasRoom(memory) && ProcFiles.availableBytes() >= ROOM_BYTES + PROCESS_BYTES) {
            return memory;
        }
        Path place = chosen == null ? fallback : chosen;
        if (!hasRoom(place)) {
            throw new IOException(place + " is not a writable directory with " + (ROOM_BYTES >> 30)
                    + " GiB free: choose one with --data");
        }
        return place;
    }

    public String fileSystem() throws IOException {
        String type = Files.getFileStore(data).type();
        return type.equals("tmpfs") ? "tmpfs (memory)" : type;
    }

    public Path log(String name) {
        return logs.resolve(name + ".log");
    }

    Optional<Path> profiles() {
        return Optional.ofNullable(profiles);
    }

    /** If it is closed already, the step runs at once. */
    synchronized void beforeClose(Runnable step) throws IOException {
        beforeClose.add(step);
        if (closed) {
            step.run();
        }
        checkOpen();
    }

    synchronized Path newDirectory() throws IOException {
        checkOpen();
        return Files.createTempDirectory(data, "cluster-");
    }

    /** Starts a program with the Java of this process, and appends its output to the log. */
    synchronized ChildProcess start(List<String> command, Path log) throws IOException {
        checkOpen();
        ChildProcess process = ChildProcess.start(new ProcessBuilder(command), log, MAX_WAIT);
        processes.add(process);
        return process;
    }

    /** Runs a program, which must succeed. */
    void run(List<String> command, Path log) throws IOException {
        int exitCode = start(command, log).awaitExitCode();
        if (exitCode != 0) {
            throw new IOException(command.get(0) + " exited with " + exitCode + " (see " + log + ")");
        }
    }

    public synchronized boolean isClosed() {
        return closed;
    }

    @Override
    public synchronized void close() {
        closed = true;
        beforeClose.forEach(Runnable::run);
        processes.forEach(ChildProcess::kill);
        delete(data);
    }

    synchronized void delete(Path directory) {
        try {
            Utils.delete(directory.toFile());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot delete " + directory, e);
        }
    }

    public static String javaTool(String name) {
        return Path.of(System.getProperty("java.home"), "bin", name).toString();
    }

    private void checkOpen() throws IOException {
        if (closed) {
            throw new IOException("the benchmark is stopping");
        }
    }

    private static boolean hasRoom(Path place) throws IOException {
        return Files.isDirectory(place)
                && Files.isWritable(place)
                && Files.getFileStore(place).getUsableSpace() >= ROOM_BYTES;
    }
}
