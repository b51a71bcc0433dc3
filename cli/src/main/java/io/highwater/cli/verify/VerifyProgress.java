package io.highwater.cli.verify;

import io.highwater.scheduling.Clock;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Counts what was read, and prints that now and then. */
public final class VerifyProgress {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final PrintStream out;
    private final List<String> tieredTopics = new ArrayList<>();
    private long printedNanos = Clock.SYSTEM.nanos();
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

    /** Those whose remote part was left out. */
    public List<String> tieredTopics() {
        return List.copyOf(tieredTopics);
    }

    void onTiered(String topic) {
        tieredTopics.add(topic);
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
        long nowNanos = Clock.SYSTEM.nanos();
        if (nowNanos - printedNanos >= INTERVAL_NANOS) {
            printedNanos = nowNanos;
            out.println("Partition " + partitions + " of " + expected + ", " + (bytes >> 20) + " MiB read");
        }
    }
}
