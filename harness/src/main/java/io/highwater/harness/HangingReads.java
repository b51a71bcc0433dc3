package io.highwater.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Lets all reads of one process from one {@link Disk} hang in the kernel's block layer, page faults included. Needs root
 * on Linux, and the controller blkio or io of its control groups; otherwise it throws an {@link IllegalStateException}.
 */
public final class HangingReads implements AutoCloseable {
    private static final Path VERSION_1 = Path.of("/sys/fs/cgroup/blkio");

    private final Path disk;
    private final boolean isVersion1 = Files.isDirectory(VERSION_1);
    private final Path group;

    /** Ends the hang when its input ends, so also if this process is killed. */
    private final Process guard;

    public HangingReads(Disk disk) throws IOException {
        this.disk = disk.path();
        group = (isVersion1 ? VERSION_1 : Path.of("/sys/fs/cgroup")).resolve("highwater-" + UUID.randomUUID());
        Shell.run("mkdir \"$0\"", group);
        guard = new ProcessBuilder(
                        "sh",
                        "-c",
                        "trap '' HUP INT TERM; read line; " + limit(false) + "; rmdir " + group,
                        this.disk.toString())
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try {
            end();
        } catch (IllegalStateException e) {
            close();
            throw e;
        }
    }

    /** From now on, what the process reads from the device does not arrive. */
    public void begin(long pid) {
        Shell.run("echo " + pid + " > " + group + "/cgroup.procs && " + limit(true), disk);
    }

    /** The reads that wait go on. */
    public void end() {
        Shell.run(limit(false), disk);
    }

    /** The threads that wait for a disk now. Two results share an element only if its thread has not run in between. */
    public static Set<String> waitingThreads(long pid) {
        Set<String> waiting = new HashSet<>();
        try (Stream<Path> threads = Files.list(Path.of("/proc/" + pid + "/task"))) {
            for (Path thread : threads.toList()) {
                List<String> status = statusOf(thread);
                if (status.contains("State:\tD (disk sleep)")) {
                    waiting.add(String.join(
                            ", ",
                            status.stream()
                                    .filter(line -> line.matches("(Name|Pid|voluntary_ctxt_switches):.*"))
                                    .toList()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return waiting;
    }

    private static List<String> statusOf(Path thread) {
        try {
            return Files.readAllLines(thread.resolve("status"));
        } catch (IOException ended) {
            return List.of();
        }
    }

    /** Two bytes a second are the least, at which one page takes half an hour. */
    private String limit(boolean hangs) {
        String rule = isVersion1 ? (hangs ? "2" : "0") : (hangs ? "rbps=2" : "rbps=max");
        return "echo \"$(mountpoint -d \"$0\") " + rule + "\" > "
                + group.resolve(isVersion1 ? "blkio.throttle.read_bps_device" : "io.max");
    }

    /** Call it after the process has ended, and before the disk is closed. */
    @Override
    public void close() throws IOException {
        guard.getOutputStream().close();
        Shell.awaitExitCode(guard);
    }
}
