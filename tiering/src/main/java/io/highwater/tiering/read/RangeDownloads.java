package io.highwater.tiering.read;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.read.RangeIndex.Extent;
import java.util.concurrent.ThreadPoolExecutor;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Decides which ranges are downloaded, so that each stays in the cache until its reader has taken it. The range that a
 * fetch needs first is always downloaded. Those of its other partitions, and those ahead of a reader, only while the cache
 * has room for them. No call waits. Any thread.
 */
final class RangeDownloads {
    /** Smaller ranges cost S3 more CPU and time. With a small cache they are smaller all the same. */
    private static final int MAX_RANGE_BYTES = (4 << 20) - Long.BYTES;

    private static final int MIN_RANGE_BYTES = 256 << 10;
    private static final int RANGES_IN_CACHE = 32;
    /** What is read ahead of a reader comes in so many ranges. */
    private static final int AHEAD = 4;
    // Up to these shares of the cache may be awaited. So reading ahead leaves room for what fetches wait for.
    private static final double SHARE_AHEAD = 0.5;
    private static final double SHARE_OPTIONAL = 0.75;

    private final RemoteStore store;
    private final ThreadPoolExecutor readers;
    private final RateBucket quota;
    private final Clock clock;
    private final RemoteCache cache;
    private final RangeBuffers buffers;
    private final int maxRangeBytes;

    private record Key(Uuid segmentId, int position) {}

    /**
     * What a reader needs.
     *
     * @param fetchBytes the most that it takes at once
     * @param recentBytes see {@link ReaderSpeeds}
     */
    record Demand(int fetchBytes, long recentBytes) {}

    /** @param cacheBytes for ranges and indexes, of which {@code rangeCache} has the most */
    RangeDownloads(
            RemoteStore store,
            ThreadPoolExecutor readers,
            RateBucket quota,
            Clock clock,
            RemoteCache rangeCache,
            long cacheBytes,
            long maxBatchBytes) {
        this.store = store;
        this.readers = readers;
        this.quota = quota;
        this.clock = clock;
        this.cache = rangeCache;
        this.maxRangeBytes = (int) Math.max(MIN_RANGE_BYTES, Math.min(MAX_RANGE_BYTES, cacheBytes / RANGES_IN_CACHE));
        // A quarter more, for the ranges that are being read and those that are still being sent.
        this.buffers = new RangeBuffers(maxRangeBytes + Long.BYTES, cacheBytes + cacheBytes / 4, maxBatchBytes);
    }

    /** The range with the batch at a position; null if there is no room or quota for it now. */
    RemoteCache.@Nullable Lease<Range> lease(
            RemoteLogSegmentMetadata segment, RangeIndex index, int position, int fetchBytes, boolean isOptional) {
        // No larger than the fetch: there may be no room to keep a rest.
        Extent extent = rangeAt(segment, index, position, fetchBytes);
        return request(segment, extent, isOptional ? SHARE_OPTIONAL : 1)
                ? cache.lease(keyOf(segment, extent.position()), Range.class, loader(segment, extent))
                : null;
    }

    /** How far ahead of this reader ranges are downloaded. */
    long bytesAhead(Demand demand) {
        return Math.min(demand.recentBytes(), (long) AHEAD * maxRangeBytes);
    }

    /** Returns how many of the bytes are left at the end of the segment. */
    long readAhead(RemoteLogSegmentMetadata segment, RangeIndex index, int from, Demand demand, long bytes) {
        long left = bytes;
        for (int position = from; position < segment.segmentSizeInBytes(); ) {
            Extent extent =
                    rangeAt(segment, index, position, Math.max(demand.fetchBytes(), bytesAhead(demand) / AHEAD));
            // Half of the queue is for reads that somebody waits for.
            boolean hasThread = readers.getQueue().size() < readers.getQueue().remainingCapacity();
            if (left < extent.sizeBytes() / 2
                    || !hasThread
                    || !request(segment, extent, SHARE_AHEAD)
                    || !extent.endsWithBatch()) {
                return 0;
            }
            left -= extent.end() - position;
            position = extent.end();
        }
        return left;
    }

    /** Searches on the calling thread, beside the cache. */
    TimestampSearch search(TieredLog log, long timestampMs) {
        return new TimestampSearch(store, buffers, log, timestampMs, MIN_RANGE_BYTES);
    }

    private Extent rangeAt(RemoteLogSegmentMetadata segment, RangeIndex index, int position, long wantedBytes) {
        return index.rangeAt(
                position, (int) Math.min(maxRangeBytes, wantedBytes), start -> cache.has(keyOf(segment, start)));
    }

    private boolean request(RemoteLogSegmentMetadata segment, Extent extent, double share) {
        return cache.request(
                keyOf(segment, extent.position()),
                buffers.capacityFor(extent.sizeBytes()),
                share,
                () -> quota.takeUnlessInDebt(extent.sizeBytes(), clock.nanos()) == 0,
                loader(segment, extent));
    }

    private RemoteCache.Loader<Range> loader(RemoteLogSegmentMetadata segment, Extent extent) {
        return () -> Range.read(store, buffers, segment, extent.position(), extent.sizeBytes());
    }

    private static Key keyOf(RemoteLogSegmentMetadata segment, int position) {
        return new Key(segment.remoteLogSegmentId().id(), position);
    }
}
