package io.highwater.storage.log;

import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.producer.ProducerStates;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * The log of one replica, as its owner has it: append, truncate, retain, close. The owner is the thread that holds the
 * partition's lock, or has borrowed the log from it; all others get only a {@link SharedLog}. Elsewhere, methods that need
 * the same right are marked <em>Owner</em>. {@link LogInvariants} says what holds after each change. Hot: {@link #append},
 * which waits only for a disk that is full.
 */
public final class PartitionLog extends SharedLog implements AutoCloseable {
    PartitionLog(LogState state) {
        super(state);
    }

    /**
     * Opens the log in a directory, which is created if it is missing; recovers it after an unclean shutdown. Waits for
     * the disk, for minutes if much has to be recovered.
     *
     * @param tasks runs the log's background work
     * @param nowMs wall clock
     * @throws IOException if the disk failed, or a segment cannot be read and must not be truncated
     */
    public static PartitionLog open(LogOpenOptions options, BackgroundTasks tasks, long nowMs) throws IOException {
        return new PartitionLog(LogLifecycle.open(options, false, tasks, nowMs));
    }

    /** As {@link #open}, for a log that has failed in this process: first writes again what a sync may have lost. */
    public static PartitionLog openFailed(LogOpenOptions options, BackgroundTasks tasks, long nowMs)
            throws IOException {
        return new PartitionLog(LogLifecycle.open(options, true, tasks, nowMs));
    }

    /** New settings apply from the next append, roll or retention on. */
    public void updateSettings(LogSettings settings) {
        boolean wasTiered = state.settings.tiering().enabled();
        state.settings = settings;
        if (settings.tiering().enabled() && !wasTiered) {
            // From now on the first segment no longer shows the start, and the store may still have deleted records.
            state.files.tasks().checkpointLogStart();
        }
        if (!settings.tiering().enabled()) {
            state.copiedEndOffset = LogTiering.UNKNOWN; // the copies are deleted
        }
    }

    /** The idempotent producers that have written here. */
    public LogProducers producers() {
        return new LogProducers(state.producers);
    }

    /**
     * Appends a batch as leader: sets offsets and epoch, checks the producer's epoch and sequence, rolls if
     * needed, writes. If the result is an error, the log is unchanged and usable.
     *
     * @param records from {@code BatchValidator}; refused if they were refused there
     * @param leaderEpoch of this leader
     * @param nowMs wall clock
     */
    public AppendResult append(ValidatedRecords records, AppendOrigin origin, int leaderEpoch, long nowMs) {
        MoveState move = state.settings.messages().move();
        if (origin.isClient() && move != Objects.requireNonNullElse(origin.placing(), MoveState.NONE)) {
            return AppendResult.refused(Errors.POLICY_VIOLATION, move.refusal());
        }
        if (move != MoveState.NONE
                && !origin.isClient()
                && records.batch().header().isControlBatch()
                && state.producers.firstUnstableOffset() == ProducerStates.ALL_STABLE) {
            // The marker of a transaction whose records were refused. It would take an offset of the move's source.
            return AppendResult.duplicate(-1, -1, -1, false);
        }
        FetchedRecords placed = records.placed();
        return placed == null ? writer.append(records, origin, leaderEpoch, nowMs) : place(placed, leaderEpoch, nowMs);
    }

    /** As a follower, except that the batches must begin exactly at the log end, and get this leader's epoch. */
    private AppendResult place(FetchedRecords batches, int leaderEpoch, long nowMs) {
        if (batches.firstOffset() != state.logEndOffset) {
            return AppendResult.refused(
                    Errors.OFFSET_OUT_OF_RANGE,
                    "the batches begin at offset " + batches.firstOffset() + ", and the log ends at "
                            + state.logEndOffset);
        }
        if (batches.sizeBytes() > state.settings.segment().bytes()) {
            return AppendResult.refused(Errors.RECORD_LIST_TOO_LARGE, "the batches are larger than a segment may be");
        }
        MemoryRecords.readableRecords(batches.bytes())
                .batches()
                .forEach(batch -> batch.setPartitionLeaderEpoch(leaderEpoch));
        return appendAsFollower(batches, nowMs);
    }

    /**
     * Appends what was fetched from the leader, with its offsets and epochs. Refused with CORRUPT_MESSAGE if the
     * records are corrupt or begin below the log end.
     *
     * @return first and last offset are -1 if there was nothing to append
     */
    public AppendResult appendAsFollower(FetchedRecords records, long nowMs) {
        return new FollowerAppend(state, writer, flush, truncation, records, nowMs).run();
    }

    /**
     * Refuses fetched records for now if they skip offsets that the leader should have; null if they may be appended.
     *
     * @param nowMs monotonic clock
     */
    public @Nullable AppendResult checkOffsetGaps(FetchedRecords fetched, long leaderHighWatermark, long nowMs) {
        return state.checks.checkOffsetGaps(fetched, leaderHighWatermark, nowMs);
    }

    /** Corrects the history of leader epochs as checks have found necessary; returns what has changed, or null. */
    public @Nullable String correctEpochs() {
        return state.checks.correctEpochs();
    }

    /** Adds a leader epoch that begins at the log end, even if no record is ever written in it. */
    public void startEpoch(int leaderEpoch) {
        writer.startEpoch(leaderEpoch);
        setRemovals(logEndOffset(), 0); // an unclean election can end a copy
    }

    /**
     * Changes {@link KnownDamage#removedBelow}, and stores it soon.
     *
     * @param atLeast wins over the other bound
     */
    public void setRemovals(long atMost, long atLeast) {
        long before = state.damage.removedBelow();
        if (before > Math.max(atMost, atLeast)) {
            state.damage.limitRemovalsTo(Math.max(atMost, atLeast));
        } else if (before < atLeast) {
            state.damage.noteRemovalsBelow(atLeast);
        } else {
            return;
        }
        state.checks.storeSoon();
    }

    /** In {@link WritePreparation#run}. Rolls if that segment is the active one; returns whether it has. */
    public boolean tryRollBehind(long baseOffset, long nowMs) throws IOException {
        return state.segments.active().baseOffset() == baseOffset
                && state.logEndOffset > baseOffset
                && writer.tryRoll(nowMs);
    }

    /**
     * The high watermark has moved: a transaction whose marker is below it no longer holds back
     * {@link #lastStableOffset}.
     */
    public void onHighWatermark(long highWatermark) {
        state.committedEndOffset = Math.max(state.committedEndOffset, highWatermark);
        if (state.producers.firstUnstableOffset() != ProducerStates.ALL_STABLE) {
            state.producers.onHighWatermark(highWatermark);
        }
    }

    /**
     * Removes the batch that contains {@code offset} and everything behind it; the log then ends where that
     * batch began, or before a gap that no compaction explains. Damage before that becomes known. May have to read a whole segment, so a disk worker may do it for the owner; readers do not wait.
     *
     * @return false if the log ended there or earlier
     * @throws IOException if the disk failed; the log is then unusable until it has been recovered
     */
    public boolean truncateTo(long offset, long nowMs) throws IOException {
        boolean hasRemoved = truncation.truncateTo(offset, nowMs);
        LogInvariants.afterChange(state);
        return hasRemoved;
    }

    /**
     * Removes all records; the log is then empty and begins at {@code offset}.
     *
     * @throws IOException if the disk failed; the log is then unusable until it has been recovered
     */
    public void truncateFullyAndStartAt(long offset, long nowMs) throws IOException {
        truncation.restartAt(offset, nowMs);
        LogInvariants.afterChange(state);
    }

    /**
     * Removes all local records, and continues behind a remote segment.
     *
     * @throws IOException if the disk failed; the log is then unusable until it has been recovered
     */
    public void restartAt(RemoteEnd end, long nowMs) throws IOException {
        truncation.restartAt(end, nowMs);
        LogInvariants.afterChange(state);
    }

    /** If tiered storage has been switched off, the log now starts on this disk. Returns whether that is news. */
    public boolean forgetRemotePartIfOff() {
        return truncation.forgetRemotePart();
    }

    /**
     * Sets {@link LogTiering#copiedEndOffset}, so that local retention may delete the segments below it.
     *
     * @param epochs the history that the store was compared with; if it has changed since, nothing happens
     */
    public void onCopied(long endOffset, List<LeaderEpoch> epochs) {
        if (state.settings.tiering().enabled() && epochs.equals(state.epochs.entries())) {
            state.copiedEndOffset = Math.min(endOffset, state.logEndOffset);
        }
    }

    /** Replaces a history of epochs that has lost its beginning, unless it has changed meanwhile. */
    public void restoreEpochs(List<LeaderEpoch> incomplete, List<LeaderEpoch> whole) {
        if (incomplete.equals(state.epochs.entries())) {
            state.epochs.replace(whole);
            state.epochs.truncateFromStart(state.logStartOffset());
            flush.flushEpochsSoon();
        }
    }

    /**
     * Increases the log start offset; the next {@link #retain} deletes the segments before it.
     *
     * @param offset at most the log end; the caller keeps it at or below the high watermark
     * @return false if the log starts there or later
     */
    public boolean raiseLogStartOffset(long offset) {
        boolean isRaised = truncation.raiseStart(offset);
        state.ownStartOffset = Math.max(state.ownStartOffset, offset);
        return isRaised;
    }

    /** As {@link #raiseLogStartOffset}, and keeps time and reason for {@link #ages}. */
    public boolean deleteBelow(long offset, String reason, long nowMs) {
        boolean isRaised = raiseLogStartOffset(offset);
        if (isRaised) {
            state.lastDeletion = new LogAges.Deletion(nowMs, offset, reason);
        }
        return isRaised;
    }

    /**
     * As {@link #raiseLogStartOffset}, because a new leader's log begins there. It may have lost files, so segments
     * that this log's own retention would not delete yet are kept aside.
     */
    public boolean followLogStartOffset(long offset) {
        return truncation.raiseStart(offset);
    }

    /** Raises {@link #erasedOffset}, at most to the log start. */
    public void noteErasureBelow(long offset) {
        state.erasedOffset = Math.max(state.erasedOffset, Math.min(offset, logStartOffset()));
    }

    /** Keeps such segments aside before the log begins anew at its leader's start. Waits for the disk; nothing may be appended. */
    public void keepAsideBelow(long leaderLogStart, long nowMs) throws IOException {
        retention.keepAsideBelow(leaderLogStart, nowMs);
    }

    /**
     * Deletes segments before the log start offset and, if {@code cleanup.policy} contains delete, those above
     * the topic's retention size or time.
     *
     * @param highWatermark no segment that reaches beyond it is deleted
     * @return number of deleted segments; a background task deletes their files
     */
    public int retain(long nowMs, long highWatermark) throws IOException {
        int deleted = retention.retain(nowMs, highWatermark);
        LogInvariants.afterChange(state);
        return deleted;
    }

    /**
     * Closes cleanly: trims indexes, takes a producer snapshot and flushes everything, so that the next start
     * needs no recovery. Slices that are in use stay readable. May be called twice.
     *
     * @throws IOException if the disk failed, now or in an earlier change. The log is closed, but has to be recovered
     *     at the next start
     */
    @Override
    public void close() throws IOException {
        LogLifecycle.close(state, flush, segmentsToDelete);
    }

    /**
     * Closes without flushing records, because the directory will be deleted or its disk has failed. Only tries to
     * store a raised log start, which the next opening would not believe otherwise. Idempotent.
     */
    public void abandon() {
        flush.flushStartOfEpochs();
        LogLifecycle.abandon(state, segmentsToDelete);
    }
}
