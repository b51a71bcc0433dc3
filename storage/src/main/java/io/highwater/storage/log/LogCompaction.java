package io.highwater.storage.log;

import io.highwater.storage.dir.DiskSpace;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentFactory;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Leases on a log's segments for a compaction, which replaces some of them by new ones. Appends, retention and
 * truncation do not wait for a compaction: if they have changed the replaced segments since then, the new
 * ones are refused. The methods that change the log ask for the {@link PartitionLog}, which only its owner has. All
 * others may wait for the disk.
 */
public final class LogCompaction implements AutoCloseable {
    /** A compaction leaves this much room for appends. */
    private static final long ROOM_FOR_APPENDS_BYTES = 16 << 20;

    private final LogState state;
    private final SegmentsToDelete segmentsToDelete;
    private final List<SegmentLease> leases;
    private final int truncations;
    private final long stableOffset;

    LogCompaction(LogState state, LogView view, SegmentsToDelete segmentsToDelete) {
        this.state = state;
        this.segmentsToDelete = segmentsToDelete;
        this.truncations = state.truncationVersion();
        this.stableOffset = Math.min(view.logEndOffset(), state.producers.firstUnstableOffset());
        this.leases = view.keepSegments(0, Long.MAX_VALUE).all();
    }

    /** All segments, the last one active. */
    public List<SegmentLease> segments() {
        return leases;
    }

    /** Each transaction that begins below it has its marker in {@link #segments}. */
    public long stableOffset() {
        return stableOffset;
    }

    /** Whether retention has deleted the segment meanwhile, and so all before it. */
    public boolean isDeleted(SegmentLease segment) {
        return segment.baseOffset() < state.segments.firstBaseOffset();
    }

    /** All below has been compacted; the log start if nothing has. */
    public long firstDirtyOffset() {
        return Math.max(state.localStartOffset(), state.firstDirtyOffset);
    }

    /** Whether the disk has room for so many bytes more. */
    public boolean hasRoomFor(long sizeBytes) throws IOException {
        return DiskSpace.of(state.files.directory()).usableBytes() + state.aside.sizeBytes()
                >= sizeBytes + ROOM_FOR_APPENDS_BYTES;
    }

    /** Whether the log was truncated since the snapshot: the batches in its segments may have been overwritten. */
    public boolean isOutdated() {
        return state.truncationVersion() != truncations || state.whyUnusable() != null;
    }

    /** The aborted transactions with records or a marker from {@code from} (inclusive) to {@code to} (exclusive). */
    public List<AbortedTxn> abortedTransactions(long from, long to) throws IOException {
        List<AbortedTxn> found = new ArrayList<>();
        for (int i = 0; i < leases.size(); i++) {
            boolean before = i + 1 < leases.size() && leases.get(i + 1).baseOffset() <= from;
            if (!before && leases.get(i).collectAborted(from, to, found)) {
                break;
            }
        }
        return found;
    }

    /** The segments from an offset on whose indexes {@link #abortedTransactions} uses for the records below it. */
    public List<SegmentLease> withAbortsBehind(long offset) throws IOException {
        List<SegmentLease> found = new ArrayList<>();
        for (SegmentLease lease : leases) {
            if (lease.baseOffset() >= offset && lease.hasAborted()) {
                found.add(lease);
                if (lease.collectAborted(offset, offset, new ArrayList<>())) {
                    break;
                }
            }
        }
        return found;
    }

    /** Creates an empty segment for the records to keep; call {@link Segment#finish} or {@link Segment#discard}. */
    public Segment create(long baseOffset, long nowMs) throws IOException {
        return SegmentFactory.createCleaned(
                state.files.directory(), baseOffset, state.files.shape(state.settings), nowMs);
    }

    /**
     * Replaces neighbours by the segments made from them; call {@link #deleteReplaced} afterwards.
     *
     * @return false if the log has changed too much since the snapshot; then discard the new segments
     */
    public boolean replace(PartitionLog owned, List<SegmentLease> group, List<Segment> compacted) {
        return state.settings.compaction().compact() && swap(owned, group, compacted);
    }

    /** As {@link #replace}, whatever the topic's policy: for a repair. */
    public boolean swap(PartitionLog owned, List<SegmentLease> group, List<Segment> compacted) {
        assert owned.state == state;
        compacted.get(compacted.size() - 1).endsAt(group.get(group.size() - 1).endOffset());
        List<Segment> sources = isOutdated() ? List.of() : state.segments.replaceLeased(group, compacted);
        if (sources.isEmpty()) {
            return false;
        }
        segmentsToDelete.add(sources, compacted);
        return true;
    }

    /**
     * The pass has ended: all below {@code endOffset} has been compacted.
     *
     * @return false if the log was truncated since the snapshot
     */
    public boolean complete(PartitionLog owned, long endOffset) {
        assert owned.state == state;
        if (isOutdated()) {
            return false;
        }
        state.firstDirtyOffset = endOffset;
        LogInvariants.afterChange(state); // not after a swap, whose caller would discard the new segment
        return true;
    }

    /**
     * Deletes the files of replaced segments, and gives the new ones their names. Ends the leases on those that retention
     * has deleted.
     */
    public void deleteReplaced() throws IOException {
        leases.stream().takeWhile(this::isDeleted).forEach(SegmentLease::close);
        segmentsToDelete.deleteFiles();
        DurableFiles.syncDirectory(state.files.directory());
        state.checks.noteSizes();
        state.checks.noteTxnIndexes();
    }

    /** Returns the leases. */
    @Override
    public void close() {
        leases.forEach(SegmentLease::close);
    }
}
