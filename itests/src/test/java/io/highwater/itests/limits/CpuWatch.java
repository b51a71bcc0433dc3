package io.highwater.itests.limits;

/** Tells a node that waits from one that is still at work, which takes any time on a busy machine. */
final class CpuWatch {
    /** An idle node uses less of a core than one part in so many. */
    private static final int IDLE_PART = 10;

    private final ProcessHandle process;
    private final long startNanos = System.nanoTime();
    private final long startCpuNanos;

    /** Begins to watch. */
    CpuWatch(long pid) {
        process = ProcessHandle.of(pid).orElseThrow();
        startCpuNanos = cpuNanos();
    }

    boolean hasBeenIdle() {
        return (cpuNanos() - startCpuNanos) * IDLE_PART < System.nanoTime() - startNanos;
    }

    private long cpuNanos() {
        return process.info().totalCpuDuration().orElseThrow().toNanos();
    }
}
