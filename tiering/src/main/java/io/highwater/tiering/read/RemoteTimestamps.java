package io.highwater.tiering.read;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.highwater.storage.segment.TimestampedOffset;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicIdPartition;

/**
 * The timestamps of remote offsets at which groups stand, for their lag in seconds. A group that stands still costs one
 * small download; one that moves finds its batch among those that it has just read. No call waits. Any thread.
 */
public final class RemoteTimestamps {
    private static final int MAX_OFFSETS = 10_000;
    private static final long UNKNOWN = -1;

    private final Cache<Place, Long> known = Caffeine.newBuilder()
            .maximumSize(MAX_OFFSETS)
            .executor(Runnable::run)
            .build();

    private record Place(TopicIdPartition partition, long offset) {}

    /**
     * The timestamp of the record at an offset; -1 until a later call finds it downloaded.
     *
     * @param read begins a read of its batch
     */
    public long at(TopicIdPartition partition, long offset, Supplier<CompletableFuture<RemoteRecords>> read) {
        Place place = new Place(partition, offset);
        if (known.getIfPresent(place) == null) {
            // A failure is left to the consumers' reads, which report it.
            CompletableFuture<RemoteRecords> batch = read.get();
            boolean isDownload = !batch.isDone();
            var unused = batch.thenAccept(records -> {
                if (isDownload) {
                    records.onTaken().accept(0);
                }
                ByteBuffer batches = records.batches();
                long timestampMs = UNKNOWN;
                try {
                    timestampMs = batches.hasRemaining() ? TimestampedOffset.timestampAt(batches, offset) : UNKNOWN;
                } finally {
                    known.put(place, timestampMs); // also after a failure, or each scrape would download it again
                    records.release().run();
                }
            });
        }
        return Objects.requireNonNullElse(known.getIfPresent(place), UNKNOWN);
    }
}
