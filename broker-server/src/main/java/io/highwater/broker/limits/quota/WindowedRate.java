package io.highwater.broker.limits.quota;

import io.highwater.scheduling.Clock;
import java.util.Arrays;

/**
 * Bytes per second over the last windows: when a new one begins, the oldest is removed. Like Kafka's SimpleRate, it
 * divides by the time since the start of the oldest window, but at least by the length of one window. Any thread, under
 * its monitor.
 */
final class WindowedRate {
    private final long windowMs;
    private final Clock clock;
    private final long[] bytes;

    /** The start of each window (monotonic). Unused ones have a time in the distant past. */
    private final long[] beganMs;

    private int current;

    WindowedRate(int windows, long windowMs, Clock clock) {
        this.windowMs = windowMs;
        this.clock = clock;
        this.bytes = new long[windows];
        this.beganMs = new long[windows];
        // The first window begins with the first bytes: the idle time before them would let a burst through.
        Arrays.fill(beganMs, clock.monotonicMs() - (windows + 1) * windowMs);
    }

    synchronized void record(long more) {
        long nowMs = clock.monotonicMs();
        if (nowMs - beganMs[current] >= windowMs) {
            current = (current + 1) % bytes.length;
            bytes[current] = 0;
            beganMs[current] = nowMs;
        }
        bytes[current] += more;
    }

    synchronized double bytesPerSecond() {
        long nowMs = clock.monotonicMs();
        long sum = 0;
        long oldestMs = nowMs;
        for (int i = 0; i < bytes.length; i++) {
            if (nowMs - beganMs[i] < bytes.length * windowMs) {
                sum += bytes[i];
                oldestMs = Math.min(oldestMs, beganMs[i]);
            }
        }
        return sum * 1000.0 / Math.max(windowMs, nowMs - oldestMs);
    }
}
