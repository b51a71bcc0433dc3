package io.highwater.storage.log;

import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.log.SnapshotReader.Leased;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.errors.CorruptRecordException;

/**
 * The records of a log below an offset, as they were at one moment. It leases their segments, so retention, compaction
 * and the deletion of the log go on. Only if the log is closed with more segments than can be open do reads fail. A log
 * has one at a time. For one thread, without the partition's lock.
 */
public final class LogSnapshot implements AutoCloseable {
    private final LogState state;
    private final long startOffset;
    private final long localStartOffset;
    private final long endOffset;
    private final long firstDirtyOffset;
    private final int truncations;
    private final List<LeaderEpoch> epochs;

    /** By base offset. Other threads may look. */
    private final NavigableMap<Long, Leased> segments = new ConcurrentSkipListMap<>();

    private final SnapshotReader reader;

    /** What only the snapshot keeps on the disk, with open files, because the log has given it up. */
    public record Kept(int segments, long bytes) {}

    LogSnapshot(LogState state, LogView view, long endOffset) {
        this.state = state;
        this.endOffset = endOffset;
        this.startOffset = Math.min(view.logStartOffset(), endOffset);
        this.localStartOffset = Math.min(view.localStartOffset(), endOffset);
        this.firstDirtyOffset = state.firstDirtyOffset;
        this.truncations = state.truncationVersion();
        this.epochs = state.epochs.entries();
        this.reader = new SnapshotReader(state, epochs);
        for (SegmentLease lease : view.keepSegments(localStartOffset, endOffset).all()) {
            segments.put(lease.baseOffset(), new Leased(lease, lease.sizeBytes(), lease.endOffset(), lease.isOpen()));
        }
    }

    /** The log start offset. */
    public long startOffset() {
        return startOffset;
    }

    /** The first offset that {@link #read} finds. Those before it are in the remote store. */
    public long localStartOffset() {
        return localStartOffset;
    }

    /** The end (exclusive). */
    public long endOffset() {
        return endOffset;
    }

    /** See {@link SharedLog#firstDirtyOffset}. */
    public long firstDirtyOffset() {
        return firstDirtyOffset;
    }

    /** Of the segments that are still leased. Any thread. */
    public long sizeBytes() {
        return segments.values().stream().mapToLong(Leased::sizeBytes).sum();
    }

    /** Any thread. */
    public Kept kept() {
        List<Leased> kept = new ArrayList<>();
        segments.forEach((base, leased) -> {
            if (state.closed || !leased.lease().condition().isSame(state.segments.conditionAt(base))) {
                kept.add(leased);
            }
        });
        return new Kept(kept.size(), kept.stream().mapToLong(Leased::sizeBytes).sum());
    }

    /**
     * Reads and checks the next whole batches whose last offsets are in [from, to). Waits for the disk.
     *
     * @param buffer receives them, unless the first is larger
     * @return empty if there are none
     * @throws IOException if a batch is damaged or missing; the log then checks that segment, which leads to its repair
     */
    public ByteBuffer read(long from, long to, ByteBuffer buffer) throws IOException {
        if (from >= to) {
            return ByteBuffer.allocate(0);
        }
        Long first = segments.floorKey(from);
        long base = first == null ? from : first;
        try {
            for (Leased segment : segments.subMap(base, to).values()) {
                base = segment.lease().baseOffset();
                ByteBuffer batches = reader.read(segment, from, to, buffer);
                if (batches != null) {
                    requireSameRecords();
                    return batches;
                }
            }
            requireSameRecords();
            reader.requireNoGap(from, to);
            return ByteBuffer.allocate(0);
        } catch (CorruptRecordException | InvalidRecordException e) {
            requireSameRecords();
            for (long offset : new TreeSet<>(List.of(from, base))) {
                state.checks.check(offset, SegmentReader.throughCache(SegmentReader.Pace.FREE));
            }
            if (reader.learnsOfGaps()) {
                return read(from, to, buffer);
            }
            throw new IOException("it is damaged at offset " + from + " or behind: " + e.getMessage(), e);
        }
    }

    /** Returns the leases of the segments that end at or below an offset. */
    public void releaseBelow(long offset) {
        Long needed = offset >= endOffset ? Long.valueOf(Long.MAX_VALUE) : segments.floorKey(offset);
        if (needed != null) {
            Map<Long, Leased> done = segments.headMap(needed);
            List<Leased> released = List.copyOf(done.values());
            done.clear();
            released.forEach(Leased::release);
        }
    }

    @Override
    public void close() {
        releaseBelow(endOffset);
        state.hasSnapshot = false;
    }

    /** A lease does not protect against a truncation, which removes committed records after an unclean election. */
    private void requireSameRecords() throws IOException {
        long last = endOffset - 1;
        if (state.truncationVersion() != truncations
                && (state.logEndOffset <= last
                        || state.epochs.epochAt(last) != LeaderEpochHistory.epochAt(epochs, last))) {
            throw new IOException("it was truncated below offset " + endOffset);
        }
    }
}
