package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.dir.FileTree;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.producer.SnapshotCheck;
import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentFiles;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentVersion;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A sealed segment that is copied to a remote store. Stores take paths, which a lease does not protect: ask
 * {@link #isUnchanged} after the copy. For one thread, without the partition's lock.
 */
public final class SegmentExport implements AutoCloseable {
    private final LogState state;
    private final SegmentLease lease;
    private final long endOffset;
    private final SegmentVersion version;
    private final List<LeaderEpoch> epochs;

    /** A temporary directory for files that the log does not have. */
    private @Nullable Path scratch;

    SegmentExport(LogState state, SegmentLease lease, long endOffset) {
        this.state = state;
        this.lease = lease;
        this.endOffset = endOffset;
        this.version = lease.version();
        this.epochs = epochsOfSegment();
    }

    /** Base offset, size and identity of the segment. */
    public SegmentVersion version() {
        return version;
    }

    /** The base offset of the next segment. */
    public long endOffset() {
        return endOffset;
    }

    /** The largest timestamp of a record, or else the time of the last write. May read batches to confirm it. */
    public long maxTimestampMs() throws IOException {
        TimestampConfirmation.confirm(state, lease);
        long largest = lease.maxTimestampMs();
        return largest >= 0 ? largest : lease.modifiedMs();
    }

    /** Reads the whole segment as the scrubber does, and adds the findings to the log's known damage. */
    public void check() throws IOException {
        lease.trimIndexes();
        state.checks.check(version.baseOffset(), SegmentReader.throughCache(SegmentReader.Pace.FREE));
    }

    /** Known damage of this segment, also wrong leader epochs that have been or will be corrected; null if there is none. */
    public @Nullable Damage damage() {
        if (state.checks.hasWrongEpochs() || !epochs.equals(epochsOfSegment())) {
            return new Damage(
                    Damage.Kind.INDEX,
                    version.baseOffset(),
                    version.baseOffset(),
                    endOffset,
                    "its leader epochs are wrong");
        }
        return state.damage.list().stream()
                .filter(damage -> !damage.isEmpty()
                        && damage.endOffset() > version.baseOffset()
                        && damage.firstOffset() < endOffset)
                .findFirst()
                .orElse(null);
    }

    /** One of its files, by the suffixes of {@link SegmentFiles}. */
    public Path file(String kind) {
        return SegmentFiles.file(state.files.directory(), version.baseOffset(), kind);
    }

    /** Whether it has a marker of an aborted transaction, and so a transaction index. */
    public boolean hasAborted() {
        return lease.hasAborted();
    }

    /** The producer snapshot at its end. If the log has no good one, it is made from the batches. */
    public Path producerSnapshot(long nowMs) throws IOException {
        Path own = snapshotIn(state.files.directory(), endOffset);
        if (SnapshotCheck.isWhole(own)) {
            return own;
        }
        Path directory = Files.createTempDirectory("highwater-snapshot-");
        scratch = directory;
        long start = state.localStartOffset();
        List<SegmentCondition> segments = state.segments.conditions();
        for (int i = segments.size() - 1; i >= 0; i--) {
            long base = segments.get(i).baseOffset();
            Path earlier = snapshotIn(state.files.directory(), base);
            if (base < endOffset && SnapshotCheck.isWhole(earlier)) {
                Files.copy(earlier, snapshotIn(directory, base));
                start = base - 1; // a snapshot at the start itself would not be loaded
                break;
            }
        }
        ProducerStates producers = ProducerStates.open(directory, Long.MAX_VALUE);
        try (LeasedSegments leased = LeasedSegments.between(state, 0, endOffset)) {
            if (state.closed || !leased.reachesBackTo(start + 1)) {
                throw new IOException("the segments from which its producers are rebuilt have left the log");
            }
            ProducerStateRebuild.rebuild(producers, leased, state.damage, start, endOffset, false, nowMs);
        }
        return snapshotIn(directory, endOffset);
    }

    /** Whether the log still has this segment, with the same bytes. */
    public boolean isUnchanged() {
        SegmentCondition now = state.segments.conditionAt(version.baseOffset());
        return now != null && now.version().equals(version) && state.whyUnusable() == null;
    }

    @Override
    public void close() throws IOException {
        lease.close();
        if (scratch != null) {
            FileTree.delete(scratch);
        }
    }

    private List<LeaderEpoch> epochsOfSegment() {
        List<LeaderEpoch> history = state.epochs.entries();
        int first = LeaderEpochHistory.epochAt(history, Math.max(version.baseOffset(), state.logStartOffset()));
        return history.stream()
                .filter(epoch -> epoch.epoch() >= first && epoch.startOffset() < endOffset)
                .map(epoch -> epoch.epoch() == first ? new LeaderEpoch(first, 0) : epoch)
                .toList();
    }

    private static Path snapshotIn(Path directory, long offset) {
        return SegmentFiles.file(directory, offset, ".snapshot");
    }
}
