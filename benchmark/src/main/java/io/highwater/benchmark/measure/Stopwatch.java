package io.highwater.benchmark.measure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Measures time and CPU, from its creation on. */
public final class Stopwatch {
    private static final Path PROC = Path.of("/proc");
    private static final List<Long> CLIENT = List.of(ProcessHandle.current().pid());

    /** All in seconds. The CPU of brokers and client is without their JIT compilers. */
    public record Cost(double seconds, double brokerCpu, double brokerJit, double clientCpu) {}

    private final List<Long> pids;
    private final ThreadTimes brokers;
    private final ThreadTimes client;
    private final long startNanos;

    public Stopwatch(List<Long> pids) throws IOException {
        this.pids = pids;
        brokers = ThreadTimes.of(PROC, pids);
        client = ThreadTimes.of(PROC, CLIENT);
        startNanos = System.nanoTime();
    }

    public double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    public Cost stop() throws IOException {
        double seconds = seconds();
        double clientCpu = ThreadTimes.of(PROC, CLIENT).workSecondsSince(client);
        ThreadTimes now = ThreadTimes.of(PROC, pids);
        return new Cost(seconds, now.workSecondsSince(brokers), now.jitSecondsSince(brokers), clientCpu);
    }
}
