package io.highwater.storage.compaction;

import io.highwater.storage.codec.Codecs;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.validation.RecordWeights;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecords.FilterResult;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.apache.kafka.common.utils.internals.CloseableIterator;
import org.jspecify.annotations.Nullable;

/**
 * Compacts one log, by Kafka's rules: finds the newest offset of each key in the dirty range, as far as memory allows,
 * and rewrites all segments up to there without older records of these keys. Offsets, epochs and sequences do not
 * change. Appends, reads and retention continue meanwhile.
 *
 * <p>In one case the result differs from Kafka's. If a pass begins inside a segment, Kafka takes committed transactions
 * for aborted if the same producer aborted one earlier in that segment, and a deleted key can get its old value back.
 */
public final class Cleaner {
    private final CleanerSettings settings;
    private final CleanableLog log;
    private final DirtyRange range;
    private final CleaningPace pace;
    private final long nowMs;
    private final LogSettings logSettings;
    private final LogCompaction compaction;
    private final BatchReader reader;
    private final ByteBuffer output;
    private final BufferSupplier decompression = BufferSupplier.create();

    /** All segments up to the end of the dirty range. */
    private final List<SegmentLease> segments;

    private long readBytes;
    private long writtenBytes;
    private long withoutKey;

    private Cleaner(
            CleanerSettings settings,
            CleanableLog log,
            LogCompaction compaction,
            DirtyRange range,
            CleaningPace pace,
            long nowMs) {
        this.settings = settings;
        this.log = log;
        this.range = range;
        this.pace = pace;
        this.nowMs = nowMs;
        this.logSettings = log.settings();
        this.compaction = compaction;
        this.segments = compaction.segments().stream()
                .filter(segment -> segment.baseOffset() < range.endOffset())
                .toList();
        this.reader = new BatchReader(settings.ioBytes());
        this.output = ByteBuffer.allocate(settings.ioBytes());
    }

    /**
     * Compacts the log once. Takes minutes if it is large; for threads that may wait for the disk.
     *
     * @param compaction from before {@code range} was determined
     * @param nowMs wall clock
     * @throws CleaningAbortedException if {@code pace} ends it, the log was truncated or is damaged, or its policy has
     *     changed
     * @throws IOException if the disk failed
     * @throws RuntimeException if the log cannot be cleaned, because a batch is damaged or too large for the heap
     */
    public static CleaningResult clean(
            CleanerSettings settings,
            CleanableLog log,
            LogCompaction compaction,
            DirtyRange range,
            CleaningPace pace,
            long nowMs)
            throws IOException, CleaningAbortedException {
        Cleaner cleaner = new Cleaner(settings, log, compaction, range, pace, nowMs);
        try {

            return cleaner.run();
        } catch (IOException | RuntimeException e) {
            if (cleaner.compaction.isOutdated()) {
                throw new CleaningAbortedException("the log was truncated: " + e.getMessage());
            }
            throw e;
        }
    }

    private CleaningResult run() throws IOException, CleaningAbortedException {
        OffsetMap newest = findNewest();
        boolean done = false;
        while (!done) { // each further round has fewer segments
            done = rewriteRemaining(newest);
        }
        if (!log.complete(compaction, newest.endOffset())) {
            throw new CleaningAbortedException("the log was truncated");
        }
        return new CleaningResult(
                newest.endOffset(), readBytes, writtenBytes, (double) newest.keys() / settings.mostKeys(), withoutKey);
    }

    // ---- the newest offset of each key ----

    private OffsetMap findNewest() throws IOException, CleaningAbortedException {
        OffsetMap newest = OffsetMap.forRange(range.startOffset(), range.endOffset(), settings);
        OpenTransactions transactions = new OpenTransactions();
        transactions.addAborted(compaction.abortedTransactions(range.startOffset(), range.endOffset()));
        long readUpTo = range.startOffset();
        for (SegmentLease segment : segments) {
            long end = endOf(segment);
            if (end > range.startOffset()) {
                boolean hasRoom = findNewest(segment, newest, transactions);
                log.check(List.of(segment)); // while it is in the page cache
                readUpTo = end;
                if (!hasRoom) {
                    break;
                }
                newest.completeUpTo(end);
            }
        }
        log.check(compaction.withAbortsBehind(readUpTo));
        return newest;
    }

    /** Puts the segment's keys into the map; returns false if it became full. */
    private boolean findNewest(SegmentLease segment, OffsetMap newest, OpenTransactions transactions)
            throws IOException, CleaningAbortedException {
        int position = segment.positionBefore(range.startOffset());
        for (MemoryRecords batches = read(segment, position); batches != null; batches = read(segment, position)) {
            for (RecordBatch batch : batches.batches()) {
                batch.ensureValid();
                if (batch.isControlBatch()) {
                    boolean unused = transactions.isSuperfluous(batch);
                } else if (!transactions.isAborted(batch) && !putAll(batch, newest)) {
                    return false;
                }
                if (batch.lastOffset() >= range.startOffset()) {
                    newest.completeUpTo(batch.nextOffset());
                }
            }
            position += batches.validBytes();
        }
        return true;
    }

    private boolean putAll(RecordBatch batch, OffsetMap newest) {
        requireReadable(batch);
        try (CloseableIterator<Record> records = batch.streamingIterator(decompression)) {
            while (records.hasNext()) {
                Record record = records.next();
                if (record.hasKey()
                        && record.offset() >= range.startOffset()
                        && !newest.put(record.key(), record.offset())) {
                    return false;
                }
            }
        }
        return true;
    }

    private void requireReadable(RecordBatch batch) {
        Codecs.requireForRecords(batch);
        if (RecordWeights.atMost(batch) <= settings.maxBatchBytes()) {
            return;
        }
        long heapBytes = RecordWeights.of(batch).totalBytes();
        if (heapBytes > settings.maxBatchBytes()) {
            throw new RecordTooLargeException("the records of the batch that ends at offset " + batch.lastOffset()
                    + " would take "
                    + (heapBytes >> 20) + " MiB of heap, and the cleaner may use " + (settings.maxBatchBytes() >> 20)
                    + " MiB for one batch, a fifth of the max heap");
        }
    }

    // ---- the records to keep ----

    /**
     * Rewrites the segments that retention has left. Returns false if retention has overtaken it: the rest is then a log
     * with a new start, whose transactions are followed anew.
     */
    private boolean rewriteRemaining(OffsetMap newest) throws IOException, CleaningAbortedException {
        OpenTransactions transactions = new OpenTransactions();
        RecordRetention retention = new RecordRetention(
                nowMs,
                logSettings.compaction().tombstoneMs(),
                newest,
                transactions,
                log.lastBatches(),
                log.highWatermark());
        List<SegmentLease> covered = segments.stream()
                .dropWhile(compaction::isDeleted)
                .filter(segment -> segment.baseOffset() < newest.endOffset())
                .toList();
        long oldTombstonesGoBeforeMs = oldTombstonesGoBeforeMs();
        for (List<SegmentLease> group : SegmentGroups.of(covered, range.endOffset(), logSettings.segment())) {
            if (compaction.isDeleted(group.get(0))
                    || !rewrite(group, transactions, retention, oldTombstonesGoBeforeMs)) {
                if (compaction.isDeleted(group.get(0))) {
                    return false;
                }
                throw new CleaningAbortedException("the log has changed meanwhile");
            }
            group.forEach(SegmentLease::close); // first, or all their files would be kept open
            compaction.deleteReplaced();
        }
        withoutKey = retention.withoutKey();
        return true;
    }

    /** Returns whether the group was replaced. */
    private boolean rewrite(
            List<SegmentLease> group,
            OpenTransactions transactions,
            RecordRetention retention,
            long oldTombstonesGoBeforeMs)
            throws IOException, CleaningAbortedException {
        long groupBytes = group.stream().mapToLong(SegmentLease::sizeBytes).sum();
        // A segment that is too large already is not split.
        long maxSegmentBytes = Math.max(groupBytes, logSettings.segment().bytes());
        CompactedCopy target = new CompactedCopy(compaction, compaction::hasRoomFor, maxSegmentBytes, nowMs);
        boolean isReplaced = false;
        try {
            target.begin(group.get(0).baseOffset(), groupBytes);
            retention.removeOnlyBelow(log.removableBelow());
            for (SegmentLease source : group) {
                transactions.addAborted(compaction.abortedTransactions(source.baseOffset(), endOf(source)));
                retention.keepOldTombstones(source.modifiedMs() > oldTombstonesGoBeforeMs);
                copy(source, target, retention);
            }
            SegmentLease last = group.get(group.size() - 1);
            List<Segment> compacted = target.finish(transactions.takeKept(), last.modifiedMs());
            log.check(group);
            log.check(compaction.withAbortsBehind(endOf(last)));
            log.beforeRemovalsBelow(retention.removedBelow());
            isReplaced = log.replace(compaction, group, compacted);
        } finally {
            if (!isReplaced) {
                target.discard();
            }
        }
        return isReplaced;
    }

    private void copy(SegmentLease source, CompactedCopy target, RecordRetention retention)
            throws IOException, CleaningAbortedException {
        int position = 0;
        for (MemoryRecords batches = read(source, position); batches != null; batches = read(source, position)) {
            batches.batches().forEach(RecordBatch::ensureValid); // a rewritten batch gets a new checksum
            batches.batches().forEach(this::requireReadable);
            FilterResult result = batches.filterTo(retention, output.clear(), decompression, Integer.MAX_VALUE);
            position += result.bytesRead();
            readBytes += result.bytesRead();
            ByteBuffer kept = result.outputBuffer().flip();
            if (kept.hasRemaining()) {
                pace.before(kept.remaining());
                writtenBytes += kept.remaining();
                target.append(kept);
            }
        }
    }

    /**
     * Tombstones in batches of old formats have no delete horizon: they are removed if their segment is so much older
     * than the last clean one.
     */
    private long oldTombstonesGoBeforeMs() {
        long newestMs = 0;
        for (SegmentLease segment : segments) {
            if (segment.baseOffset() < range.startOffset()) {
                newestMs = segment.modifiedMs() - logSettings.compaction().tombstoneMs();
            }
        }
        return newestMs;
    }

    private @Nullable MemoryRecords read(SegmentLease segment, int position)
            throws IOException, CleaningAbortedException {
        pace.before(Math.min(settings.ioBytes(), Math.max(0, segment.sizeBytes() - position)));
        if (compaction.isOutdated()) {
            throw new CleaningAbortedException("the log was truncated or has failed");
        }
        if (!log.settings().compaction().compact()) {
            throw new CleaningAbortedException("cleanup.policy no longer contains compact");
        }
        return reader.read(segment, position);
    }

    private long endOf(SegmentLease segment) {
        int next = segments.indexOf(segment) + 1;
        return next < segments.size() ? segments.get(next).baseOffset() : range.endOffset();
    }
}
