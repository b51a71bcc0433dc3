package io.highwater.tiering.read;

import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.TimestampedOffset;
import io.highwater.tiering.access.Activity;
import io.highwater.tiering.access.RemoteStore;
import io.highwater.tiering.plan.Span;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.LongSupplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.log.remote.storage.RemoteLogSegmentMetadata;
import org.apache.kafka.server.log.remote.storage.RemoteStorageManager.IndexType;

/** Reads for consumers. No call waits, and what is in the cache is returned at once. Any thread. */
public final class RemoteReader {
    /** Ranges that are read ahead of a consumer. */
    private static final int AHEAD = 4;

    /** Smaller ranges cost S3 more CPU and time. With a small cache they are smaller all the same. */
    private static final int MAX_RANGE_BYTES = (4 << 20) - Long.BYTES;

    private static final int MIN_RANGE_BYTES = 256 << 10;
    private static final int RANGES_IN_CACHE = 32;

    private final RemoteStore store;
    private final ThreadPoolExecutor readers;
    private final RemoteCache cache;
    private final RangeBuffers buffers;
    private final int rangeBytes;

    /** What is cached: of a segment, or of its range at a position. */
    private record Key(Uuid segmentId, Class<?> type, int position) {
        static final int WHOLE = -1;

        Key(RemoteLogSegmentMetadata segment, Class<?> type, int position) {
            this(segment.remoteLogSegmentId().id(), type, position);
        }
    }

    /** @param readers with a bounded queue */
    public RemoteReader(RemoteStore store, ThreadPoolExecutor readers, long cacheBytes, LongSupplier monotonicMs) {
        this.store = store;
        this.readers = readers;
        this.rangeBytes = (int) Math.max(MIN_RANGE_BYTES, Math.min(MAX_RANGE_BYTES, cacheBytes / RANGES_IN_CACHE));
        this.cache = new RemoteCache(cacheBytes, readers, monotonicMs);
        // A quarter more, for the ranges that are being read and those that are still being sent.
        this.buffers = new RangeBuffers(rangeBytes + Long.BYTES, cacheBytes + cacheBytes / 4);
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
                        found.complete(
                                new TimestampSearch(store, buffers, log, timestampMs, rangeBytes).below(endOffset));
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
        cache.dropIdle();
    }

    /** Bytes in the cache. */
    public long cachedBytes() {
        return cache.sizeBytes();
    }

    private CompletableFuture<RemoteRecords> read(
            TieredLog log, RemoteFetch fetch, Span span, RangeIndex index, int position) {
        RemoteLogSegmentMetadata segment = span.segment();
        RemoteCache.Lease<Range> lease =
                cache.lease(new Key(segment, Range.class, position), Range.class, loader(segment, index, position));
        CompletableFuture<RemoteRecords> read = lease.value().thenCompose(range -> {
            if (index.overlaps(range)) {
                return CompletableFuture.failedFuture(new RemoteDamageException(RemoteStore.nameOf(segment)
                        + " is damaged behind byte " + position + ": a batch begins at offset " + range.startOffset()));
            }
            if (range.endOffset() > fetch.offset()) {
                readAhead(log, span, index, range.endPosition());
                return records(log, fetch, span, range, lease::release);
            }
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
        return new RemoteRecords(batch.flip(), fetch.withAborted() ? List.of() : null, () -> {});
    }

    private CompletableFuture<RemoteRecords> records(
            TieredLog log, RemoteFetch fetch, Span span, Range range, Runnable release) {
        long end = Math.min(fetch.upperBound(), Math.min(range.endOffset(), span.endOffset()));
        ByteBuffer batches = range.slice(fetch.offset(), end, fetch.maxBytes());
        if (!fetch.withAborted()) {
            return CompletableFuture.completedFuture(new RemoteRecords(batches, null, release));
        }
        // The bounds are part of the key: they change when an earlier segment is deleted, or a transaction ends.
        long start = Math.max(range.startOffset(), span.startOffset());
        Object key = List.of(new Key(span.segment(), Aborts.class, range.position()), start, end);
        return cache.get(key, Aborts.class, () -> aborts(log, start, end))
                .thenApply(aborts -> new RemoteRecords(
                        batches,
                        aborts.list().stream()
                                .filter(txn -> txn.lastOffset() >= fetch.offset())
                                .toList(),
                        release));
    }

    /** They are below the last stable offset, so the result does not change. */
    private Aborts aborts(TieredLog log, long start, long end) throws IOException {
        List<AbortedTxn> found = new ArrayList<>();
        for (Span span : log.remote().withAbortsFrom(start)) {
            Key key = new Key(span.segment(), Aborts.class, Key.WHOLE);
            if (cache.getNow(key, Aborts.class, () -> Aborts.read(store, span.segment()))
                    .collect(span, start, end, found)) {
                return new Aborts(found);
            }
        }
        long remoteEnd = log.remote().endFrom(start);
        for (AbortedTxn txn : log.local().tiering().abortedTransactions(start, end)) {
            if (txn.lastOffset() >= remoteEnd && !found.contains(txn)) {
                found.add(txn);
            }
        }
        if (log.local().localStartOffset() > remoteEnd) {
            throw new NotReadyException(remoteEnd); // a marker may have been in a segment that has left the disk
        }
        found.sort(Comparator.comparingLong(AbortedTxn::lastOffset));
        return new Aborts(found);
    }

    private void readAhead(TieredLog log, Span span, RangeIndex index, int from) {
        int left = readAhead(span.segment(), index, from, AHEAD);
        Span next = left > 0 && span.endOffset() < log.local().localStartOffset() ? log.spanAt(span.endOffset()) : null;
        if (next != null) {
            var unused = indexOf(next.segment())
                    .thenAccept(its -> readAhead(next.segment(), its, its.positionBefore(next.startOffset()), left));
        }
    }

    /** Returns how many ranges were left at the end of the segment. */
    private int readAhead(RemoteLogSegmentMetadata segment, RangeIndex index, int from, int ranges) {
        int left = ranges;
        for (int position = from; position < segment.segmentSizeInBytes(); position = index.endOf(position)) {
            // Half of the queue is for reads that somebody waits for.
            boolean hasRoom = readers.getQueue().size() < readers.getQueue().remainingCapacity();
            if (left-- == 0
                    || !hasRoom
                    || !cache.readAhead(
                            new Key(segment, Range.class, position),
                            buffers.capacityFor(index.sizeAt(position)),
                            loader(segment, index, position))
                    || index.endOf(position) < 0) {
                return 0;
            }
        }
        return left;
    }

    private CompletableFuture<RangeIndex> indexOf(RemoteLogSegmentMetadata segment) {
        return cache.get(
                new Key(segment, RangeIndex.class, Key.WHOLE),
                RangeIndex.class,
                () -> new RangeIndex(segment, store.index(Activity.FETCH, segment, IndexType.OFFSET), rangeBytes));
    }

    private RemoteCache.Loader<Range> loader(RemoteLogSegmentMetadata segment, RangeIndex index, int position) {
        return () -> {
            Range range = Range.read(store, buffers, segment, position, index.sizeAt(position));
            index.onRead(range);
            return range;
        };
    }
}
