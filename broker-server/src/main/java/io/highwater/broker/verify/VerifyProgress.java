package io.highwater.broker.verify;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;

/** Counts what was read, and prints that now and then. */
public final class VerifyProgress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PrintStream out;
    private long printedNanos = System.nanoTime();
    private long expected;
    private long partitions;
    private long bytes;

    public VerifyProgress(PrintStream out) {
        this.out = out;
    }

    /** How many were begun. */
    public long partitions() {
        return partitions;
    }

    /** How many were read. */
    public long bytes() {
        return bytes;
    }

    void expect(Object where, int count) {
        expected += count;
        out.println("Checking " + count + " partitions of " + where);
    }

    void onPartition() {
        partitions++;
    }

    void onRead(int count) {
        bytes += count;
        long nowNanos = System.nanoTime();
        if (nowNanos - printedNanos >= INTERVAL_NANOS) {
            printedNanos = nowNanos;
            out.println("Partition " + partitions + " of " + expected + ", " + (bytes >> 20) + " MiB read");
        }
    }
}
