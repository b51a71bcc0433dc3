package io.highwater.broker.api;

import io.highwater.broker.disk.DiskWorkers;
import io.vertx.core.Future;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Runs the reads that may have to look at many aborted transactions: all that ended while one of the fetched records'
 * transactions was open. They take turns with other {@link LongWork}. Any thread.
 */
public final class AbortSearches {
    /** So many index entries take about as long as the time slice of a connection. */
    public static final long MANY_STEPS = 4_096;

    /** After so long, a fetch that has records reads no further partitions. */
    private static final long MAX_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final DiskWorkers disk;
    private final LongWork queue;

    public AbortSearches(LongWork queue, DiskWorkers disk) {
        this.queue = queue;
        this.disk = disk;
    }

    /** Reads the partitions of a fetch. */
    @FunctionalInterface
    public interface Read {
        /** Leaves the remaining partitions to the next fetch once {@code isLate} is true. */
        void run(BooleanSupplier isLate) throws IOException;
    }

    /** Fails without reading if the client has gone before its turn. */
    public Future<Void> run(ApiRequest request, Read read) {
        return queue.search(
                request,
                () -> disk.run(() -> {
                    long startNanos = System.nanoTime();
                    read.run(() -> System.nanoTime() - startNanos > MAX_NANOS);
                }));
    }
}
