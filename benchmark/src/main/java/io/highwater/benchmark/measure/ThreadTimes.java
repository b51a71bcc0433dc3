package io.highwater.benchmark.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The CPU time of each thread of some JVMs. The total of a process would not do: it has steps of 10 ms, and contains
 * JIT compiler threads that have ended. The price is that a thread which ends during a turn is not counted in it.
 */
record ThreadTimes(Map<Path, Long> workNanos, Map<Path, Long> jitNanos) {
    static ThreadTimes of(Path proc, List<Long> pids) throws IOException {
        ThreadTimes times = new ThreadTimes(new HashMap<>(), new HashMap<>());
        for (long pid : pids) {
            try (Stream<Path> threads = Files.list(proc.resolve(pid + "/task"))) {
                for (Path thread : threads.toList()) {
                    times.read(thread);
                }
            }
        }
        return times;
    }

    double workSecondsSince(ThreadTimes before) {
        return seconds(before.workNanos, workNanos);
    }

    double jitSecondsSince(ThreadTimes before) {
        return seconds(before.jitNanos, jitNanos);
    }

    private void read(Path thread) throws IOException {
        try {
            boolean jit = Files.readString(thread.resolve("comm")).contains(" CompilerThre");
            String stat = Files.readString(thread.resolve("schedstat"));
            (jit ? jitNanos : workNanos).put(thread, Long.parseLong(stat.substring(0, stat.indexOf(' '))));
        } catch (IOException e) {
            if (Files.exists(thread)) {
                throw e;
            }
        }
    }

    private static double seconds(Map<Path, Long> before, Map<Path, Long> after) {
        return after.entrySet().stream()
                        .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                        .sum()
                / 1e9;
    }
}
