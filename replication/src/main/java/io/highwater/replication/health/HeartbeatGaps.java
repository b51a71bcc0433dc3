package io.highwater.replication.health;

/**
 * Remembers the longest time between two heartbeats of a broker in the last one to two minutes, and so knows how long
 * it may be silent. On a busy machine heartbeats come late, and longer gaps are normal.
 */
final class HeartbeatGaps {
    /** The broker may always be silent for this time: after two seconds without a network, it needs a new connection. */
    static final long MIN_SILENCE_MS = 3_500;

    /** After so long, a broker has missed a heartbeat, whatever its gaps have been. */
    private static final long MAX_OVERDUE_MS = 3_000;

    /** The broker may be silent for this many times the longest gap. */
    static final int FACTOR = 4;

    /** The longest gap is that of this period and the previous one. */
    static final long PERIOD_MS = 60_000;

    private final long expectedMs;
    private long periodStartMs;
    private long longestMs;
    private long longestInPreviousPeriodMs;

    /** @param expectedMs the initial longest gap, {@code broker.heartbeat.interval.ms} */
    HeartbeatGaps(long expectedMs, long nowMs) {
        this.expectedMs = expectedMs;
        this.periodStartMs = nowMs;
        this.longestInPreviousPeriodMs = expectedMs;
    }

    /** A heartbeat came {@code gapMs} after the one before. */
    void add(long gapMs, long nowMs) {
        if (nowMs - periodStartMs > PERIOD_MS) {
            periodStartMs = nowMs;
            longestInPreviousPeriodMs = longestMs;
            longestMs = 0;
        }
        longestMs = Math.max(longestMs, gapMs);
    }

    /** Gaps only age when one is added, and heartbeats come only to the active controller. */
    void forgetOld(long nowMs) {
        if (nowMs - periodStartMs > 2 * PERIOD_MS) {
            periodStartMs = nowMs;
            longestInPreviousPeriodMs = expectedMs;
            longestMs = 0;
        }
    }

    /** A broker that is silent for this time has missed a heartbeat. One long gap does not delay a restart much. */
    long overdueMs() {
        return Math.min(2 * Math.max(longestMs, longestInPreviousPeriodMs), Math.max(MAX_OVERDUE_MS, 2 * expectedMs));
    }

    /** If the broker is silent for longer, it is frozen or disconnected. */
    long maxSilenceMs() {
        return Math.max(MIN_SILENCE_MS, FACTOR * Math.max(longestMs, longestInPreviousPeriodMs));
    }
}
