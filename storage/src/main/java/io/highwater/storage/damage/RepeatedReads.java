package io.highwater.storage.damage;

/**
 * Notices a reader that does not get past an offset. Watches only the lowest offset that was read lately, since a stuck
 * reader falls behind the others. Any thread, without a lock: a lost update only delays the suspicion. Hot.
 */
public final class RepeatedReads {
    /** Longer than the pauses of followers and clients after an error. */
    private static final long FORGET_AFTER_MS = 3_000;

    private static final int MIN_READS = 3;

    /** Several readers at the end of a log ask for the same offset, but within a shorter time. */
    private static final long MIN_DURATION_MS = 1_000;

    private static final long AGAIN_AFTER_MS = 30_000;

    private long offset = Long.MAX_VALUE;
    private int reads;
    private long lastReadMs;
    private long dueMs;

    /** Records from an offset on were served. Returns whether they should be checked now. */
    public boolean onRead(long fetchOffset, long nowMs) {
        boolean hasPaused = nowMs - lastReadMs > FORGET_AFTER_MS;
        if (fetchOffset < offset || (fetchOffset > offset && hasPaused)) {
            offset = fetchOffset;
            reads = 0;
            dueMs = nowMs + MIN_DURATION_MS;
        }
        if (fetchOffset != offset) {
            return false;
        }
        lastReadMs = nowMs;
        // A response from a file that was cut never ends, so its reader comes back only after a timeout.
        if ((++reads < MIN_READS && !hasPaused) || nowMs < dueMs) {
            return false;
        }
        dueMs = nowMs + AGAIN_AFTER_MS;
        return true;
    }
}
