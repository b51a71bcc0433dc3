package io.highwater.broker.cluster.fencing;

/**
 * Whether this controller has stopped answering heartbeats, as when its metadata log cannot be written. Each broker waits
 * for its answer, so its silence says nothing of it then. Pure; for one thread.
 */
final class UnansweredHeartbeats {
    private static final long STALLED_FROM_MS = 1_000;

    private int count;
    private long progressAtMs;

    void onArrived(long nowMs) {
        if (count++ == 0) {
            progressAtMs = nowMs;
        }
    }

    void onAnswered(long nowMs) {
        count--;
        progressAtMs = nowMs;
    }

    boolean isStalled(long nowMs) {
        return count > 0 && nowMs - progressAtMs >= STALLED_FROM_MS;
    }
}
