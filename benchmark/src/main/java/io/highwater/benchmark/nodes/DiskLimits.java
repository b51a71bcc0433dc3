package io.highwater.benchmark.nodes;

/**
 * What a disk does at most in a second. Zero means no limit.
 *
 * @param operations holds for reads and for writes separately
 */
public record DiskLimits(int readMiB, int writeMiB, int operations) {
    public static final DiskLimits NONE = new DiskLimits(0, 0, 0);
}
