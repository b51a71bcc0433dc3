package io.highwater.controlplane.controller;

import java.util.function.LongConsumer;
import org.apache.kafka.common.utils.Time;

/**
 * The controller's clock. It reports a long gap between two readings before the second one returns, so that the controller
 * does not end sessions for heartbeats that it could not read. A timer would come too late for that. Any thread.
 */
final class PauseNoticingTime implements Time {
    private final Time time;
    private final long longGapNs;
    private LongConsumer onPause = gapNs -> {};
    private long readAtNs;

    PauseNoticingTime(Time time, long longGapNs) {
        this.time = time;
        this.longGapNs = longGapNs;
        this.readAtNs = time.nanoseconds();
    }

    /** @param listener gets the length of the gap; must not wait */
    synchronized void onPause(LongConsumer listener) {
        onPause = listener;
    }

    @Override
    public synchronized long nanoseconds() {
        long beforeNs = readAtNs;
        readAtNs = time.nanoseconds();
        if (readAtNs - beforeNs > longGapNs) {
            onPause.accept(readAtNs - beforeNs);
        }
        return readAtNs;
    }

    @Override
    public long milliseconds() {
        return time.milliseconds();
    }

    @Override
    public void sleep(long ms) {
        time.sleep(ms);
    }
}
