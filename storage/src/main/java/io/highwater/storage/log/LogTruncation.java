package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.TruncationPoint;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes records: from the end when a follower's log differs from its leader's, from the start when that is raised. Under the
 * partition's lock.
 */
final class LogTruncation {
    private static final Logger log = LoggerFactory.getLogger(LogTruncation.class);

    /** Checkpoints that could not be written are tried again after this time. */
    private static final long CHECKPOINT_AGAIN_MS = 1_000;

    private final LogState state;
    private final LogFlush flush;

    private final SegmentsToDelete segmentsToDelete;

    LogTruncation(LogState state, LogFlush flush, SegmentsToDelete segmentsToDelete) {
        this.state = state;
        this.flush = flush;
        this.segmentsToDelete = segmentsToDelete;
    }

    /** See {@link PartitionLog#truncateTo}. */
    boolean truncateTo(long wanted, long nowMs) throws IOException {
        if (wanted >= state.logEndOffset) {
            if (state.epochs.truncateFromEnd(state.logEndOffset)) {
                flush.flushEpochsSoon();
            }
            return false;
        }
        Segment last = state.segments.floor(wanted);
        if (last == null) {
            restartAt(wanted, nowMs);
            return true;
        }
        try {
            // The log must end between batches: the leader sends whole ones, and one that begins below the log end is
            // refused.
            TruncationPoint point;
            try (SegmentLease lease = Objects.requireNonNull(last.lease())) {
                point = pointIn(lease, wanted);
            }
            point.passed().forEach(damage -> state.checks.onFound(last.condition(), damage));
            long offset = point.offset();
            state.checks.beforeTruncation();
            log.info("[{}] truncating from offset {} to {}", state.topicPartition, state.logEndOffset, offset);
            if (last != state.segments.active()) {
                state.damage.forgetSizes(last.baseOffset(), Long.MAX_VALUE);
            }
            state.producers.holdFirstUnstableOffset(firstReopenedBy(offset));
            boolean wasCommitted = offset < state.committedEndOffset;
            state.truncated(offset); // readers stop here from now on
            segmentsToDelete.deleteFiles();
            List<Segment> above = state.segments.all().stream()
                    .filter(segment -> segment.baseOffset() > offset)
                    .toList();
            state.segments.removeAll(above);
            for (int i = above.size() - 1; i >= 0; i--) { // last one first, so that a crash leaves no gap
                segmentsToDelete.deleteFiles(above.get(i), true);
            }
            Segment active = state.segments.active();
            // Copy only if consumers may have got these records: they may not verify checksums, and followers do.
            boolean mayBeSent = wasCommitted && state.wasServed;
            active.truncateAt(point.position(), offset, nowMs, mayBeSent, state::outdateReads);
            if (active.isEmpty() && active.isTruncatedPartInUse()) { // a roll would need the same base offset
                active = replaceActive(active.baseOffset(), nowMs);
                active.endsAt(offset);
                DurableFiles.syncDirectory(state.files.directory());
            }
            if (point.isInGap()) {
                state.damage.allowGapsBelow(
                        offset); // the compaction that explains it may be forgotten by the next start
            }
            if (active.condition().hasZeros()) {
                state.recoverFrom(active.baseOffset());
            }
            state.firstDirtyOffset = Math.min(state.firstDirtyOffset, active.baseOffset());
            state.epochs.truncateFromEnd(offset);
            flush.flushEpochs();
            rebuildProducers(offset, nowMs);
            end();
            checkpoint();
        } catch (DamagedSegmentException e) {
            state.recoverFrom(e.baseOffset());
            state.fail(e);
            throw new CorruptRecordException(e.getMessage(), e); // the log has failed, not its disk
        } catch (IOException e) {
            state.fail(e);
            throw e;
        }
        return true;
    }

    /**
     * Where the first aborted transaction begins that loses its marker, but not all of its records. Without their index
     * entry these would pass for committed.
     */
    private long firstReopenedBy(long offset) throws IOException {
        try {
            return LogView.inOneState(state, view -> view.abortedTransactions(offset, offset)).stream()
                    .mapToLong(AbortedTxn::firstOffset)
                    .min()
                    .orElse(offset);
        } catch (KafkaStorageException unknown) {
            return 0; // an index is corrupt, so any transaction may be one
        }
    }

    private void rebuildProducers(long endOffset, long nowMs) throws IOException {
        boolean compacted = (state.settings.compaction().compact() || state.firstDirtyOffset > 0)
                && !state.settings.tiering().enabled(); // there, an open transaction may have only remote batches
        List<Damage> known = state.damage.list();
        try (LeasedSegments segments = LeasedSegments.of(state.segments.all())) {
            ProducerStateRebuild.rebuild(
                    state.producers, segments, state.damage, state.logStartOffset(), endOffset, compacted, nowMs);
        }
        state.producers.releaseFirstUnstableOffset();
        state.checks.onProducersRebuilt(known);
        state.recentBatches.onProducersLoaded();
    }

    private void end() {
        state.outdateReads();
        state.checks.onTruncated();
    }

    /** Checks every batch before the point: a wrong header that nobody has noticed must not move it. */
    TruncationPoint pointIn(SegmentLease segment, long wanted) throws IOException {
        TruncationPoint point = new TruncationPoint(
                segment.baseOffset(), wanted, state.checks.gapsBelow() >= wanted && !state.damage.covers(wanted - 1));
        if (wanted > segment.baseOffset()) {
            state.checks.walk(segment).run(point);
        }
        return point;
    }

    /** If the checkpoints cannot be written, for example on a full disk, the log refuses appends until they are. */
    private void checkpoint() {
        try {
            state.files.tasks().checkpointShorterLog();
            state.notCheckpointed = null;
        } catch (IOException e) {
            log.warn(
                    "[{}] refuses records until the checkpoints are written after its truncation: {}",
                    state.topicPartition,
                    e.toString());
            state.notCheckpointed = e;
            state.files.tasks().later("checkpoint a truncated log", CHECKPOINT_AGAIN_MS, this::checkpoint);
        }
    }

    /** See {@link PartitionLog#truncateFullyAndStartAt}. */
    void restartAt(long offset, long nowMs) throws IOException {
        startAt(offset, nowMs);
        checkpoint();
    }

    /**
     * As {@link #restartAt}, but without checkpoints and so without waiting for the disk; for a log without records.
     */
    void startAt(long offset, long nowMs) throws IOException {
        log.info("[{}] deleting all records; the log now begins at offset {}", state.topicPartition, offset);
        state.checks.beforeTruncation();
        state.startedAt(offset, offset);
        try {
            replaceSegments(offset, nowMs);
            state.epochs.clear();
            flush.flushEpochsSoon();
            state.producers.truncateFullyAndStartAt(offset);
            end();
        } catch (IOException e) {
            state.fail(e);
            throw e;
        }
    }

    /**
     * See {@link PartitionLog#restartAt}. The new segment comes last: without it, a start finds an empty log, and drops
     * the epochs and the snapshot.
     */
    void restartAt(RemoteEnd end, long nowMs) throws IOException {
        restartAt(end.logStartOffset(), nowMs);
        state.checks.beforeTruncation();
        try {
            state.epochs.replace(end.epochs());
            state.epochs.truncateFromEnd(end.offset());
            state.epochs.truncateFromStart(end.logStartOffset());
            state.epochs.flush();
            state.producers.addSnapshot(end.offset(), end.producerSnapshot());
            state.startedAt(end.logStartOffset(), end.offset());
            replaceSegments(end.offset(), nowMs);
            DurableFiles.syncDirectory(state.files.directory());
            state.producers.reload(end.logStartOffset(), end.offset(), nowMs);
            state.recentBatches.onProducersLoaded();
            end();
        } catch (IOException e) {
            state.fail(e);
            throw e;
        }
        state.files.tasks().checkpointLogStart(); // it may lie inside a remote segment
    }

    private void replaceSegments(long offset, long nowMs) throws IOException {
        state.damage.forgetSizes(0, Long.MAX_VALUE);
        segmentsToDelete.deleteFiles();
        List<Segment> sealed = state.segments.all().subList(0, state.segments.size() - 1);
        state.segments.removeAll(sealed);
        state.files.delete(sealed, List.of(), state.settings);
        replaceActive(offset, nowMs);
        state.firstDirtyOffset = Math.min(state.firstDirtyOffset, offset);
    }

    /** Puts an empty segment with new files into the place of the active one. */
    private Segment replaceActive(long baseOffset, long nowMs) throws IOException {
        Segment old = state.segments.active();
        List<Path> renamed = old.renameToDeleted(true);
        Segment empty = state.files.create(baseOffset, state.settings, nowMs);
        state.segments.replace(List.of(old), List.of(empty));
        state.files.delete(List.of(), renamed, state.settings);
        old.limitReadersTo(state.settings.retention().fileDeleteDelayMs());
        old.close();
        return empty;
    }

    /** See {@link PartitionLog#raiseLogStartOffset}. */
    boolean raiseStart(long offset) {
        if (offset > state.logEndOffset) {
            throw new IllegalStateException("log start " + offset + " of " + state.topicPartition
                    + " would be past the log end " + state.logEndOffset);
        }
        if (offset <= state.logStartOffset()) {
            return false;
        }
        boolean hasChanged = state.epochs.truncateFromStart(offset); // first: see PartitionLog.logStartToStore
        raiseStarts(offset, offset);
        if (hasChanged) {
            flush.flushEpochsSoon();
        }
        state.producers.onLogStartOffset(offset);
        Segment first = state.segments.floor(offset);
        if (state.settings.tiering().enabled() || (first != null && first.baseOffset() < offset)) {
            state.files.tasks().checkpointLogStart();
        }
        LogInvariants.ofOffsets(state);
        return true;
    }

    /** The records below an offset are no longer read from this disk. */
    void raiseLocalStart(long offset) {
        raiseStarts(state.logStartOffset(), offset);
    }

    private void raiseStarts(long logStart, long localStart) {
        long before = state.localStartOffset();
        state.start = new LogState.Start(logStart, Math.max(before, localStart));
        if (localStart > before) {
            state.checks.onLogStartRaised();
        }
    }

    /** See {@link PartitionLog#forgetRemotePartIfOff}. */
    boolean forgetRemotePart() {
        return !state.settings.tiering().enabled() && raiseStart(state.localStartOffset());
    }
}
