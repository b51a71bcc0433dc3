package io.highwater.broker.disk;

/**
 * Decides how long writers wait while a disk is slower than they are. The wait grows with the backlog, until they write
 * what the disk takes, and with the size of a write, so that small ones are hardly held back. No clock or I/O.
 */
final class WritePace {
    /** Up to this backlog nobody waits. */
    static final long FREE_BYTES = 64 << 20;

    /** Far below the timeouts of clients and followers. */
    static final long MAX_WAIT_MS = 2_000;

    private static final double MIB = 1 << 20;
    private static final double FIRST_MS_PER_MIB = 16;
    private static final double DOUBLING_BYTES = 16 << 20;

    private WritePace() {}

    static long waitMs(long backlogBytes, int sizeBytes) {
        if (backlogBytes <= FREE_BYTES) {
            return 0;
        }
        double msPerMib = FIRST_MS_PER_MIB * Math.pow(2, (backlogBytes - FREE_BYTES) / DOUBLING_BYTES);
        return (long) Math.min(MAX_WAIT_MS, msPerMib * sizeBytes / MIB);
    }
}
