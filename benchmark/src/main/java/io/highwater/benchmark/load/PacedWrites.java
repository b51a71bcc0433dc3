package io.highwater.benchmark.load;

import io.highwater.benchmark.measure.Turn;
import io.highwater.benchmark.nodes.Poll;
import java.util.Arrays;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Histogram;

/**
 * Writes at a fixed rate, to the partition of each key or else to one after the other. Latency counts from when a
 * record was due, so a broker that holds up the client gains nothing.
 */
final class PacedWrites implements AutoCloseable {
    private final CountingWriter writer;
    private final long intervalNanos;
    private final long startNanos = System.nanoTime();
    private final Histogram micros = Turn.latencies();
    private final FutureTask<Boolean> task = new FutureTask<>(this::write, true);

    /** For each partition, when its last acknowledged record was due. */
    private final long[] ackedNanos;

    private volatile long endNanos = Long.MAX_VALUE;

    /** Starts a thread that writes until {@link #finish}. */
    PacedWrites(CountingWriter writer, int perSecond) {
        this.writer = writer;
        intervalNanos = 1_000_000_000L / perSecond;
        ackedNanos = new long[writer.topic().partitionCount()];
        new Thread(task, "paced-writes").start();
    }

    /** Waits until each partition has acknowledged a record that was due after this call. Not with keys. */
    void awaitAllPartitions() throws Exception {
        long nowNanos = elapsedNanos();
        Poll.until("all partitions to accept writes", () -> task.isDone() || oldestAckedNanos() > nowNanos);
    }

    /** Waits for all records that were due until now, and returns their latencies. */
    Histogram finish() throws Exception {
        endNanos = elapsedNanos();
        task.get();
        return micros;
    }

    /** The first record has the number 0. */
    long microsSinceDue(long number) {
        return (elapsedNanos() - number * intervalNanos) / 1000;
    }

    @Override
    public void close() {
        task.cancel(true);
    }

    private void write() {
        long dueNanos = 0;
        while (dueNanos <= endNanos && !task.isCancelled()) {
            long earlyNanos = dueNanos - elapsedNanos();
            if (earlyNanos > 0) {
                LockSupport.parkNanos(earlyNanos);
            } else {
                send(dueNanos);
                dueNanos += intervalNanos;
            }
        }
        writer.flush();
    }

    private void send(long dueNanos) {
        int partition = (int) (writer.sent() % ackedNanos.length);
        writer.send(writer.hasKeys() ? null : partition, () -> onAck(partition, dueNanos));
    }

    private synchronized void onAck(int partition, long dueNanos) {
        micros.recordValue((elapsedNanos() - dueNanos) / 1000);
        ackedNanos[partition] = dueNanos;
    }

    private synchronized long oldestAckedNanos() {
        return Arrays.stream(ackedNanos).min().orElseThrow();
    }

    private long elapsedNanos() {
        return System.nanoTime() - startNanos;
    }
}
