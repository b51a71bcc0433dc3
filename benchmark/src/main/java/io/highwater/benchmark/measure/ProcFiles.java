package io.highwater.benchmark.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** What Linux says about the machine and its processes. */
public final class ProcFiles {
    private static final double TICKS_PER_SECOND = 100;

    private ProcFiles() {}

    public static String processor() throws IOException {
        return field("cpuinfo", "model name").orElse(System.getProperty("os.arch"));
    }

    public static long availableBytes() throws IOException {
        return bytes("meminfo", "MemAvailable");
    }

    /** Resident memory without mapped files, which belong to the page cache. */
    public static long anonymousBytes(long pid) throws IOException {
        return bytes(pid + "/status", "RssAnon");
    }

    /** What a process has read from block devices so far. */
    public static long diskReadBytes(long pid) throws IOException {
        return Long.parseLong(field(pid + "/io", "read_bytes").orElse("0"));
    }

    /** All CPU time of a process so far, with that of its children that have ended. */
    public static double cpuSeconds(long pid) throws IOException {
        return seconds(statAfterName(pid), 11, 12, 13, 14);
    }

    public static double cpuSecondsOfEndedChildren(long pid) throws IOException {
        return seconds(statAfterName(pid), 13, 14);
    }

    private static String statAfterName(long pid) throws IOException {
        String stat = Files.readString(Path.of("/proc/" + pid + "/stat"));
        return stat.substring(stat.lastIndexOf(')') + 2);
    }

    /** CPU time that was not available to this process and its ended children. Only differences have a meaning. */
    public static double otherCpuSeconds() throws IOException {
        List<String> stat = Files.readAllLines(Path.of("/proc/stat"));
        long cores = stat.stream().filter(line -> line.matches("cpu\\d.*")).count();
        // From idle time, which the kernel measures; busy time is only sampled.
        return cores * (System.nanoTime() / 1e9)
                - seconds(stat.get(0), 4, 5)
                - cpuSeconds(ProcessHandle.current().pid());
    }

    private static double seconds(String line, int... columns) {
        String[] ticks = line.split(" +", -1);
        return IntStream.of(columns)
                        .mapToLong(column -> Long.parseLong(ticks[column]))
                        .sum()
                / TICKS_PER_SECOND;
    }

    private static long bytes(String file, String name) throws IOException {
        String size = field(file, name).orElseThrow(() -> new IOException("/proc/" + file + " has no " + name));
        return Long.parseLong(size.replace(" kB", "")) * 1024;
    }

    private static Optional<String> field(String file, String name) throws IOException {
        return Files.readAllLines(Path.of("/proc", file)).stream()
                .filter(line -> line.startsWith(name))
                .map(line -> line.substring(line.indexOf(':') + 1).trim())
                .findFirst();
    }
}
