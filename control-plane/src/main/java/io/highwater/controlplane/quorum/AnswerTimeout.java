package io.highwater.controlplane.quorum;

/**
 * How long to wait for a response of one node before a new connection is tried. The time is short, so that a dead
 * connection is soon replaced, and doubles for a node that is only slow. For one thread.
 */
final class AnswerTimeout {
    static final int FIRST_MS = 1_500;
    static final int MAX_MS = 30_000;
    static final int FORGET_AFTER_MS = 60_000;

    private int timeoutMs = FIRST_MS;
    private long slowAtMs;

    /** An open connection was given up, because a response did not come in time. */
    void onTimedOut(long nowMs) {
        timeoutMs = Math.min(MAX_MS, 2 * timeoutMs(nowMs));
        slowAtMs = nowMs;
    }

    void onAnswered(long tookMs, long nowMs) {
        if (tookMs >= FIRST_MS) {
            timeoutMs = timeoutMs(nowMs);
            slowAtMs = nowMs;
        }
    }

    /** No connection could be made, so the node was not just slow. */
    void onUnreachable() {
        timeoutMs = FIRST_MS;
    }

    int timeoutMs(long nowMs) {
        return nowMs - slowAtMs >= FORGET_AFTER_MS ? FIRST_MS : timeoutMs;
    }
}
