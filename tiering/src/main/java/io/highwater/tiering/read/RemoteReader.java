package io.highwater.tiering.read;

import io.highwater.scheduling.Clock;
import io.highwater.scheduling.RateBucket;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.TimestampedOffset;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.plan.Span;
import io.highwater.tiering.read.RangeDownloads.Demand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.IntConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** Reads for consumers. No call waits, and what is in the cache is returned at once. Any thread. */
public final class RemoteReader {
    /** Indexes have this part of the cache for themselves, so that records never push them out. */
    private static final int INDEX_PART = 8;

    private final RemoteStore store;
    private final ThreadPoolExecutor readers;
    private final RateBucket quota;
    private final Clock clock;
    private final RemoteCache indexes;
    private final RemoteCache ranges;
    private final RangeDownloads downloads;
    private final ReaderSpeeds speeds;

    /** What is cached: of a segment, or of its range at a position. */
    private record Key(Uuid segmentId, Class<?> type, int position) {
        static final int WHOLE = -1;

        Key(RemoteLogSegmentMetadata segment, Class<?> type, int position) {
            this(segment.remoteLogSegmentId().id(), type, position);
        }
    }

    /**
     * Reads nothing yet.
     *
     * @param readers with a bounded queue
     * @param quota for what is downloaded
     */
    public RemoteReader(
            RemoteStore store,
            ThreadPoolExecutor readers,
            RateBucket quota,
            long cacheBytes,
            long maxBatchBytes,
            Clock clock) {
        this.store = store;
        this.readers = readers;
        this.quota = quota;
        this.clock = clock;
        indexes = new RemoteCache(cacheBytes / INDEX_PART, readers, clock::monotonicMs);
        ranges = new RemoteCache(cacheBytes - cacheBytes / INDEX_PART, readers, clock::monotonicMs);
        downloads = new RangeDownloads(store, readers, quota, clock, ranges, cacheBytes, maxBatchBytes);
        speeds = new ReaderSpeeds(clock::monotonicMs);
    }

    /**
     * Batches of one range. Fails with {@link NotReadyException} or {@link RejectedExecutionException} if it is worth
     * asking again soon.
     */
    public CompletableFuture<RemoteRecords> read(TieredLog log, RemoteFetch fetch) {
        Span span = log.spanAt(fetch.offset());
        if (span == null) {
            return CompletableFuture.failedFuture(new NotReadyException(fetch.offset()));
        }
        if (span.segment().segmentSizeInBytes() == 0) {
            return CompletableFuture.completedFuture(restOf(span, fetch, log));
        }
        return indexOf(span.segment())
                .thenCompose(index -> read(log, fetch, span, index, index.positionBefore(fetch.offset())));
    }

    /** The first record below {@code endOffset} with this timestamp or a later one. */
    public CompletableFuture<Optional<TimestampedOffset>> find(TieredLog log, long timestampMs, long endOffset) {
        CompletableFuture<Optional<TimestampedOffset>> found = new CompletableFuture<>();
        try {
            readers.execute(() -> {
                try {
                    if (!found.isDone()) { // else the caller has given up
                        found.complete(downloads.search(log, timestampMs).below(endOffset));
                    }
                } catch (IOException | RuntimeException | OutOfMemoryError e) {
                    found.completeExceptionally(e);
                }
            });
        } catch (RejectedExecutionException e) {
            found.completeExceptionally(e);
        }
        return found;
    }

    /** Frees what nobody has asked for in a while. */
    public void dropIdle() {
        indexes.dropIdle();
        ranges.dropIdle();
    }

    /** Bytes in the cache. */
    public long cachedBytes() {
        return indexes.sizeBytes() + ranges.sizeBytes();
    }

    private CompletableFuture<RemoteRecords> read(
            TieredLog log, RemoteFetch fetch, Span span, RangeIndex index, int position) {
        RemoteLogSegmentMetadata segment = span.segment();
        Demand demand = new Demand(fetch.maxBytes(), speeds.recentBytes(segment.topicIdPartition(), fetch.offset()));
        RemoteCache.Lease<Range> lease =
                downloads.lease(segment, index, position, fetch.maxBytes(), fetch.isOptional());
        if (lease == null) {
            return putOff();
        }
        CompletableFuture<RemoteRecords> read = lease.value().thenCompose(range -> {
            if (index.overlaps(range)) {
                lease.onTaken(false);
                return CompletableFuture.failedFuture(
                        new RemoteDamageException(RemoteStore.nameOf(segment) + " is damaged behind byte "
                                + range.position() + ": a batch begins at offset " + range.startOffset()));
            }
            index.onRead(range);
            if (range.endOffset() > fetch.offset()) {
                readAhead(log, span, index, range.endPosition(), demand);
                return records(log, fetch, span, range, lease);
            }
            lease.onTaken(false);
            int next = range.endPosition();
            lease.release();
            if (next < segment.segmentSizeInBytes()) {
                return read(log, fetch, span, index, next);
            }
            return CompletableFuture.completedFuture(restOf(span, fetch, log));
        });
        return read.whenComplete((records, failure) -> {
            if (failure != null) {
                lease.release();
            }
        });
    }

    /**
     * A compaction has removed the rest of a segment, before the topic was tiered. An empty batch takes the reader to the
     * next segment, which may be on the disk.
     */
    private static RemoteRecords restOf(Span span, RemoteFetch fetch, TieredLog log) {
        long end = Math.min(span.endOffset(), fetch.upperBound());
        ByteBuffer batch = ByteBuffer.allocate(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        if (end > fetch.offset()) {
            DefaultRecordBatch.writeEmptyHeader(
                    batch,
                    RecordBatch.MAGIC_VALUE_V2,
                    RecordBatch.NO_PRODUCER_ID,
                    RecordBatch.NO_PRODUCER_EPOCH,
                    RecordBatch.NO_SEQUENCE,
                    fetch.offset(),
                    Math.min(end - 1, fetch.offset() + Integer.MAX_VALUE),
                    log.local().epochAt(fetch.offset()),
                    TimestampType.CREATE_TIME,
                    RecordBatch.NO_TIMESTAMP,
                    false,
                    false);
        }
        return new RemoteRecords(batch.flip(), fetch.withAborted() ? List.of() : null, bytes -> {}, () -> {});
    }

    private CompletableFuture<RemoteRecords> records(
            TieredLog log, RemoteFetch fetch, Span span, Range range, RemoteCache.Lease<Range> lease) {
        long end = Math.min(fetch.upperBound(), Math.min(range.endOffset(), span.endOffset()));
        ByteBuffer batches = range.slice(fetch.offset(), end, fetch.maxBytes());
        IntConsumer onTaken = bytes -> {
            long next = fetch.offset();
            for (int at = 0;
                    at < batches.limit() && at + BatchHeader.sizeInBytes(batches, at) <= bytes;
                    at += BatchHeader.sizeInBytes(batches, at)) {
                next = BatchHeader.lastOffset(batches, at) + 1;
            }
            lease.onTaken(bytes > 0 && next < end);
            speeds.onTaken(span.segment().topicIdPartition(), fetch.offset(), next, bytes);
        };
        if (!fetch.withAborted()) {
            return CompletableFuture.completedFuture(new RemoteRecords(batches, null, onTaken, lease::release));
        }
        // The bounds are part of the key: they change when an earlier segment is deleted, or a transaction ends.
        long start = Math.max(range.startOffset(), span.startOffset());
        Object key = List.of(new Key(span.segment(), Aborts.class, range.position()), start, end);
        return indexes.get(key, Aborts.class, () -> aborts(log, start, end))
                .thenApply(aborts -> new RemoteRecords(
                        batches,
                        aborts.list().stream()
                                .filter(txn -> txn.lastOffset() >= fetch.offset())
                                .toList(),
                        onTaken,
                        lease::release));
    }

    /** They are below the last stable offset, so the result does not change. */
    private Aborts aborts(TieredLog log, long start, long end) throws IOException {
        List<AbortedTxn> found = new ArrayList<>();
        for (Span span : log.remote().withAbortsFrom(start)) {
            Key key = new Key(span.segment(), Aborts.class, Key.WHOLE);
            if (indexes.getNow(key, Aborts.class, () -> Aborts.read(store, span.segment()))
                    .collect(span, start, end, found)) {
                return new Aborts(found);
            }
        }
        long remoteEnd = log.remote().endFrom(start);
        SharedLog local = log.local();
        List<AbortedTxn> ofLocalMarkers = local.inOneState(view -> {
            if (view.localStartOffset() > remoteEnd || local.lastStableOffset(end) < end) {
                throw new NotReadyException(remoteEnd); // a marker may have left the disk, or was truncated
            }
            return view.abortedTransactions(start, end);
        });
        ofLocalMarkers.stream().filter(txn -> txn.lastOffset() >= remoteEnd).forEach(found::add);
        found.sort(Comparator.comparingLong(AbortedTxn::lastOffset));
        return new Aborts(found);
    }

    private void readAhead(TieredLog log, Span span, RangeIndex index, int from, Demand demand) {
        long left = downloads.readAhead(span.segment(), index, from, demand, downloads.bytesAhead(demand));
        Span next = left > 0 && span.endOffset() < log.local().localStartOffset() ? log.spanAt(span.endOffset()) : null;
        if (next != null && next.segment().segmentSizeInBytes() > 0) {
            var unused = indexOf(next.segment())
                    .thenAccept(its -> downloads.readAhead(
                            next.segment(), its, its.positionBefore(next.startOffset()), demand, left));
        }
    }

    private static <T> CompletableFuture<T> putOff() {
        return CompletableFuture.failedFuture(
                new RejectedExecutionException("the cache or the quota has no room for another read now"));
    }

    private CompletableFuture<RangeIndex> indexOf(RemoteLogSegmentMetadata segment) {
        Key key = new Key(segment, RangeIndex.class, Key.WHOLE);
        if (!indexes.has(key) && quota.take(0, clock.nanos()) > 0) {
            return putOff();
        }
        return indexes.get(key, RangeIndex.class, () -> {
            ByteBuffer offsetIndex = store.index(Activity.FETCH, segment, IndexType.OFFSET);
            quota.take(offsetIndex.remaining(), clock.nanos());
            return new RangeIndex(segment, offsetIndex);
        });
    }
}
