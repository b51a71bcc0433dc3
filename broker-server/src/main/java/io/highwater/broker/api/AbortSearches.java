package io.highwater.broker.api;

import io.highwater.broker.disk.DirectoryDisk;
import io.highwater.broker.disk.DiskWorkers;
import io.highwater.broker.disk.ReadSequence;
import io.highwater.scheduling.Stopwatch;
import io.vertx.core.Future;
import java.util.concurrent.TimeUnit;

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

    /** For one read of the partitions of a fetch. */
    public Search begin(ApiRequest request) {
        return new Search(request);
    }

    /** Its work fails without reading if the client has gone before its turn. One thread at a time. */
    public final class Search implements ReadSequence.Workers {
        private final ApiRequest request;
        private boolean hasBegun;
        private final Stopwatch searching = new Stopwatch();

        private Search(ApiRequest request) {
            this.request = request;
        }

        @Override
        public Future<?> run(DirectoryDisk directory, Runnable work) {
            return queue.search(
                    request,
                    directory,
                    () -> disk.read(directory, () -> {
                        if (!hasBegun) {
                            hasBegun = true;
                            searching.restart();
                        }
                        work.run();
                    }));
        }

        /** Whether the remaining partitions are left to the next fetch. */
        public boolean isLate() {
            return hasBegun && searching.elapsedNanos() > MAX_NANOS;
        }
    }
}
