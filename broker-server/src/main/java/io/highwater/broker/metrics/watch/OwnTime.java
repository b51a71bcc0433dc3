package io.highwater.broker.metrics.watch;

import java.util.concurrent.TimeUnit;

/**
 * The part of a stall that the code has caused, and not the machine: blocking calls and CPU time. It is added up from
 * samples. A sample counts for one interval at most, so a pause of the process or of its processor adds no more.
 */
final class OwnTime {
    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(StallWatch.SHORT_INTERVAL_MS);

    private long blockedNanos;
    private long cpuNanos;
    private long pageFaults = -1;

    /** @param usedNanos the thread's CPU time since the last sample */
    void add(CallKind call, SystemState state, long usedNanos) {
        // The system books page faults as CPU time, and in a virtual machine they can take any time.
        boolean faulted = pageFaults >= 0 && state.pageFaults() != pageFaults;
        pageFaults = state.pageFaults();
        if (call == CallKind.BLOCKING && state.waits()) {
            blockedNanos += INTERVAL_NANOS;
        } else if (call != CallKind.PERMITTED && !faulted) {
            cpuNanos += Math.min(usedNanos, INTERVAL_NANOS);
        }
    }

    /** The time in blocking calls alone. */
    long blockedMs() {
        return TimeUnit.NANOSECONDS.toMillis(blockedNanos);
    }

    /** @param warmUpNanos the CPU time that is excused because the JVM has compiled and loaded classes */
    long ms(long warmUpNanos) {
        return TimeUnit.NANOSECONDS.toMillis(blockedNanos + Math.max(0, cpuNanos - warmUpNanos));
    }
}
