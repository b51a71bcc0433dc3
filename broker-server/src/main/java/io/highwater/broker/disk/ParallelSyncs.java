package io.highwater.broker.disk;

/**
 * Decides how many logs of a directory are written back at once. If syncs are slow only by their round trip, as on a
 * network volume, more of them write more. If the disk is at its full speed, more only wait in its queue, and so does
 * each flushed write and each read. So there are as many as take little longer than one that runs alone. No clock, I/O
 * or lock.
 */
final class ParallelSyncs {
    /** The other threads of the queue are kept for the syncs that writes wait for. */
    static final int MAX = SyncQueue.MAX_THREADS - 8;

    /** The disk and the size of the syncs change, so one runs alone again after this time. */
    private static final long ALONE_EVERY_MS = 5_000;

    private static final double TOLERATED_FACTOR = 1.5;

    /** A shorter delay may as well come from the processors. */
    private static final long TOLERATED_MS = 10;

    /** A disk that takes only one at a time is tried with two again after so many. */
    private static final int TRY_AGAIN_AFTER = 16;

    private double limit = 2;
    private int aloneInARow;
    private long aloneTookMs;
    private long nextAloneMs = Long.MIN_VALUE;

    int limit(long nowMs) {
        return nowMs >= nextAloneMs ? 1 : (int) limit;
    }

    /** A sync has ended beside which no other has run. */
    void onAlone(long tookMs, long nowMs) {
        aloneTookMs = tookMs;
        nextAloneMs = nowMs + ALONE_EVERY_MS;
        aloneInARow = Math.min(TRY_AGAIN_AFTER, aloneInARow + 1);
        if (aloneInARow == TRY_AGAIN_AFTER) {
            limit = Math.max(2, limit);
        }
    }

    /** A sync has ended that began as the last of so many. */
    void onOneOf(int count, long tookMs) {
        aloneInARow = 0;
        double tolerated = count * (TOLERATED_FACTOR * aloneTookMs + TOLERATED_MS) / Math.max(1, tookMs);
        limit = Math.max(1, Math.min(MAX, (limit + tolerated) / 2));
    }
}
