package io.highwater.broker.disk;

/**
 * Estimates how fast a disk writes, and how far it is with the syncs that run. A long sync frees room all the time;
 * counting that only at its end would let writers go in bursts. No clock, I/O or lock.
 */
final class WriteSpeed {
    /** The speed is that of about so many bytes. */
    private static final double REMEMBERED_BYTES = 64 << 20;

    private long runningBytes;

    /** Of those, at {@link #sinceMs}. */
    private long doneBytes;

    private long sinceMs;

    /** How long syncs have run since the last one ended. */
    private long busyMs;

    private double recentBytes;
    private double recentMs;

    /** Of the syncs that run. */
    long doneBytes(long nowMs) {
        double bytesPerMs = recentBytes / Math.max(1, recentMs);
        return Math.min(runningBytes, doneBytes + (long) (bytesPerMs * (nowMs - sinceMs)));
    }

    void onBegin(long bytes, long nowMs) {
        advance(nowMs);
        runningBytes += bytes;
    }

    /** @param wasWritten false if the sync had nothing to do, which says nothing of the disk */
    void onEnd(long bytes, boolean wasWritten, long nowMs) {
        advance(nowMs);
        runningBytes -= bytes;
        if (wasWritten) {
            doneBytes = Math.max(0, doneBytes - bytes);
            double kept = Math.exp(-bytes / REMEMBERED_BYTES);
            recentBytes = kept * recentBytes + bytes;
            recentMs = kept * recentMs + busyMs;
            busyMs = 0;
        }
    }

    private void advance(long nowMs) {
        doneBytes = doneBytes(nowMs);
        busyMs += runningBytes > 0 ? nowMs - sinceMs : 0;
        sinceMs = nowMs;
    }
}
