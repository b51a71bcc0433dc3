package io.highwater.storage.compaction;

import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** The log that a {@link Cleaner} compacts. Implementations take the partition's lock where the log requires it. */
public interface CleanableLog {
    /** The topic's settings. */
    LogSettings settings();

    /** All below is committed (exclusive). */
    long highWatermark();

    /** No open transaction and nothing uncommitted is below it (exclusive). */
    long lastStableOffset();

    /**
     * The last batch of each producer, by producer id.
     *
     * @throws CleaningAbortedException if that is not known because the log is being truncated
     */
    Map<Long, LastBatch> lastBatches() throws CleaningAbortedException;

    /**
     * Checks segments that the pass has read. It would hide their damage: it trusts offsets and indexes, writes new
     * indexes, and its gaps look like missing records.
     *
     * @throws CleaningAbortedException if the log is damaged
     */
    void check(List<SegmentLease> read) throws IOException, CleaningAbortedException;

    /** Tombstones and markers from this offset on must stay for now, because a replica has not reached them. */
    long removableBelow();

    /** The next {@link #replace} removes tombstones or markers below this offset. Stores that, and waits for the disk. */
    void beforeRemovalsBelow(long offset) throws IOException;

    /** See {@link LogCompaction#replace}. */
    boolean replace(LogCompaction compaction, List<SegmentLease> sources, List<Segment> compacted);

    /** See {@link LogCompaction#complete}. */
    boolean complete(LogCompaction compaction, long endOffset);
}
