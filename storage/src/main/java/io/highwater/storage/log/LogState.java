package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.epoch.LeaderEpochHistory;
import io.highwater.storage.producer.ProducerStates;
import java.io.IOException;
import java.io.SyncFailedException;
import java.lang.invoke.VarHandle;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state that the parts of a {@link PartitionLog} share. Written under the partition's lock, read by any thread. The
 * exceptions are the recovery point and the synced offset, which disk workers advance.
 */
final class LogState {
    private static final Logger log = LoggerFactory.getLogger(LogState.class);

    final TopicPartition topicPartition;
    final LogFiles files;
    final SegmentList segments;
    final LeaderEpochHistory epochs;
    final ProducerStates producers;
    final KnownDamage damage;
    final LogOpenOptions.Aside aside;
    final LogChecks checks = new LogChecks(this);
    final RecentBatchSearch recentBatches;
    final LogSyncs syncs;
    final ReadAhead readAhead;
    final LogReader reader = new LogReader(this);

    /** See {@link LogOpenOptions#leaderEpoch}. */
    final int leaderEpochAtStart;

    /** See {@link SharedLog#endsEarly}. */
    final boolean endsEarly;

    volatile LogSettings settings;

    volatile Start start;

    /** The records below it were deleted on purpose, or before the log was opened. They are not kept aside. */
    volatile long ownStartOffset;

    /** See {@link SharedLog#erasedOffset}. */
    volatile long erasedOffset;

    /** See {@link LogAges#deletion}. */
    volatile LogAges.@Nullable Deletion lastDeletion;

    /** See {@link LogTiering#copiedEndOffset}. */
    volatile long copiedEndOffset = LogTiering.UNKNOWN;
    /** See {@link LogTiering#keepFrom}. */
    volatile long keptFromOffset = Long.MAX_VALUE;

    /** Next offset to be written; set after the bytes were written. */
    volatile long logEndOffset;

    /** No batch from here on {@linkplain LogFlush#isOfTransaction is of a transaction}, unless it is synced. */
    volatile long transactionsEndOffset;

    /** All below it has been compacted, if the log was ever compacted; see {@link LogCompaction#firstDirtyOffset}. */
    volatile long firstDirtyOffset;

    /** Whether a fetch has read from the log. Set before the read, so a truncation sees it or outdates the read. */
    volatile boolean wasServed;

    /** For {@link AvailableBytes}: usually that of the high watermark. */
    volatile AvailableBytes.@Nullable Position lastFoundPosition;

    /** The largest high watermark that the records of the log have had; a follower's can fall. For the owner. */
    long committedEndOffset;

    /** Whether the log was closed and refuses everything. */
    volatile boolean closed;

    /** Whether a {@link LogSnapshot} may have leased all segments. */
    volatile boolean hasSnapshot;

    /** Set when the disk failed in the middle of a change: memory and disk may differ until the log is recovered. */
    volatile @Nullable IOException broken;

    /** Why the checkpoints could not be written after the last truncation; nothing may be appended before they are. */
    volatile @Nullable IOException notCheckpointed;

    /** See {@link SharedLog#hasFailedSync}. */
    volatile boolean hasFailedSync;

    /** All below it is flushed. Guarded by this, for writing. */
    private volatile long recoveryPoint;

    /** The batches below it are on disk, but maybe not their indexes. Never below the recovery point. Guarded by this, for writing. */
    private volatile long syncedOffset;

    private volatile long lastFlushMs;

    /**
     * Grows with each step of a truncation that outdates what others have seen, and at its end. So reads, checks and
     * flushes, which take it first, notice a truncation whether they began before or during it.
     */
    private volatile int truncationVersion;

    /**
     * Where the log begins. One object, because the offsets between the two count as remote.
     *
     * @param log first offset of the log (inclusive)
     * @param local first offset that is read from this disk; above the log start only with tiered storage
     */
    record Start(long log, long local) {}

    LogState(
            LogOpenOptions options,
            LogFiles files,
            LeaderEpochHistory epochs,
            ProducerStates producers,
            LoadedLog loaded) {
        this.topicPartition = options.topicPartition();
        this.settings = options.settings();
        this.syncs = new LogSyncs(topicPartition, this::flushFailed);
        this.readAhead = new ReadAhead(this, options.openSegments().clock());
        this.files = files;
        this.epochs = epochs;
        this.producers = producers;
        this.damage = loaded.damage();
        this.aside = options.aside();
        this.leaderEpochAtStart = options.leaderEpoch();
        this.endsEarly = loaded.endsEarly();
        this.segments = loaded.segments();
        this.ownStartOffset = loaded.logStartOffset();
        this.start = new Start(ownStartOffset, Math.max(ownStartOffset, segments.firstBaseOffset()));
        this.logEndOffset = loaded.logEndOffset();
        this.recoveryPoint = loaded.recoveryPoint();
        this.syncedOffset = recoveryPoint;
        this.transactionsEndOffset = loaded.hasUnflushedTransactions() ? logEndOffset : 0;
        this.firstDirtyOffset = options.firstDirtyOffset() <= loaded.logEndOffset() ? options.firstDirtyOffset() : 0;
        this.recentBatches = new RecentBatchSearch(this);
    }

    long logStartOffset() {
        return start.log;
    }

    long localStartOffset() {
        return start.local;
    }

    long recoveryPoint() {
        return recoveryPoint;
    }

    long syncedOffset() {
        return syncedOffset;
    }

    long lastFlushMs() {
        return lastFlushMs;
    }

    int truncationVersion() {
        return truncationVersion;
    }

    /** The batches below {@code offset} are on disk. False if the log was truncated meanwhile, so that they may not be. */
    synchronized boolean synced(long offset, int truncationsBefore) {
        if (truncationVersion != truncationsBefore) {
            return false;
        }
        syncedOffset = Math.max(syncedOffset, offset);
        return true;
    }

    /** All below {@code offset} is on disk, unless the log was truncated meanwhile. */
    synchronized void flushed(long offset, int truncationsBefore, long nowMs) {
        if (synced(offset, truncationsBefore)) {
            lastFlushMs = nowMs;
            recoveryPoint = Math.max(recoveryPoint, offset);
        }
    }

    /** After a failed sync, what lies behind the recovery point may be in the page cache only, and must not be used. */
    private void flushFailed(IOException cause) {
        if (cause instanceof SyncFailedException) {
            hasFailedSync = true;
            broken = cause;
            FailedSyncMark.set(files.directory());
        }
    }

    /** The log ends at {@code offset} now. */
    synchronized void truncated(long offset) {
        logEndOffset = offset;
        recoveryPoint = Math.min(recoveryPoint, offset);
        syncedOffset = Math.min(syncedOffset, offset);
        transactionsEndOffset = Math.min(transactionsEndOffset, offset);
        start = new Start(Math.min(logStartOffset(), offset), Math.min(localStartOffset(), offset));
        ownStartOffset = Math.min(ownStartOffset, offset);
        erasedOffset = Math.min(erasedOffset, offset);
        copiedEndOffset = Math.min(copiedEndOffset, offset);
        committedEndOffset = Math.min(committedEndOffset, offset);
        outdateReads();
    }

    /** A truncation has made a step; see {@link #truncationVersion}. */
    synchronized void outdateReads() {
        truncationVersion++;
        VarHandle.storeStoreFence(); // the next step may be plain stores into a mapped file
    }

    /** A recovery must read the log from {@code offset} on, although it is flushed. */
    synchronized void recoverFrom(long offset) {
        recoveryPoint = Math.min(recoveryPoint, offset);
    }

    /** The log has no local records, and goes on at {@code offset}. */
    synchronized void startedAt(long logStart, long offset) {
        start = new Start(logStart, offset);
        ownStartOffset = 0;
        erasedOffset = Math.min(erasedOffset, logStart);
        committedEndOffset = 0;
        copiedEndOffset = LogTiering.UNKNOWN;
        logEndOffset = offset;
        recoveryPoint = offset;
        syncedOffset = offset;
        transactionsEndOffset = 0;
        outdateReads();
    }

    /** The disk failed in the middle of a change; from now on the log refuses everything. */
    void fail(IOException cause) {
        log.error(
                "[{}] the log failed in the middle of a change and refuses everything until it is recovered",
                topicPartition,
                cause);
        broken = cause;
    }

    /** Whether an index of the segment with this base offset is known to be wrong. Hot. */
    boolean hasWrongIndex(long baseOffset) {
        return !damage.isEmpty()
                && damage.list().stream()
                        .anyMatch(
                                known -> known.kind() == Damage.Kind.INDEX && known.segmentBaseOffset() == baseOffset);
    }

    /** Why the log cannot be used any more; null if it can. */
    @Nullable
    String whyUnusable() {
        if (broken != null) {
            return "the log of " + topicPartition + " has failed: " + broken.getMessage();
        }
        return closed ? "the log of " + topicPartition + " is closed" : null;
    }
}
