package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.damage.KnownDamage;
import io.highwater.storage.epoch.LeaderEpoch;
import io.highwater.storage.epoch.LeaderEpochHistory.EpochEndOffset;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.segment.LogSlice;
import io.highwater.storage.segment.SegmentCondition;
import io.highwater.storage.segment.SegmentLease;
import io.highwater.storage.segment.SegmentVersion;
import io.highwater.storage.segment.TimestampedOffset;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What any thread may do with the log of a replica, also while its owner changes it: read, look up, check and flush. The
 * changes are in {@link PartitionLog}. Hot: {@link #read}.
 *
 * <p>Methods that throw {@link IOException} may wait for the disk; {@link #read} does so only if the data is not in memory
 * (see {@link #isHot}). The high watermark belongs to replication and is passed in where it is needed. After a disk failure
 * in the middle of a change the log refuses everything, as a closed one does: with
 * {@link org.apache.kafka.common.errors.KafkaStorageException} or KAFKA_STORAGE_ERROR.
 */
public abstract sealed class SharedLog implements LogOffsets permits PartitionLog {
    final LogState state;
    final LogFlush flush;
    final WritePreparation preparation;
    final LogWriter writer;
    final SegmentsToDelete segmentsToDelete;
    final LogTruncation truncation;
    final LogRetention retention;
    private final LogReader reads;

    SharedLog(LogState state) {
        this.state = state;
        this.flush = new LogFlush(state);
        this.preparation = new WritePreparation(state);
        this.writer = new LogWriter(state, flush, preparation);
        this.segmentsToDelete = new SegmentsToDelete(state);
        this.truncation = new LogTruncation(state, flush, segmentsToDelete);
        this.retention = new LogRetention(state, writer, truncation, segmentsToDelete);
        this.reads = state.reader;
    }

    // ---- state ----

    /** The partition of this log. */
    public TopicPartition topicPartition() {
        return state.topicPartition;
    }

    /** The partition's directory. */
    public Path directory() {
        return state.files.directory();
    }

    /** The topic's current settings. */
    public LogSettings settings() {
        return state.settings;
    }

    @Override
    public long logStartOffset() {
        return state.logStartOffset();
    }

    /**
     * {@link #logStartOffset}, for a checkpoint. A start believes that only as far as the history of epochs does, so this
     * is written first if it lags. May wait for the disk.
     */
    public long logStartToStore() {
        long start = state.logStartOffset();
        flush.flushStartOfEpochs();
        return start;
    }

    @Override
    public long localStartOffset() {
        return state.localStartOffset();
    }

    @Override
    public long logEndOffset() {
        return state.logEndOffset;
    }

    /** The log end, or the start of the damaged records with which the log ends. */
    public long readableEndOffset() {
        long end = state.logEndOffset;
        Damage last = state.damage.from(end - 1, Damage.Kind.RECORDS);
        return last == null ? end : last.firstOffset();
    }

    /**
     * Whether the log may lack its newest records: when it was opened, its end was cut or damaged, or lay below the
     * stored high watermark or the recovery point of a clean stop.
     */
    public boolean endsEarly() {
        return state.endsEarly;
    }

    /** All below it is flushed. */
    public long recoveryPoint() {
        return state.recoveryPoint();
    }

    /** The records below it survive a power loss. Never below the recovery point. */
    public long syncedOffset() {
        return state.syncedOffset();
    }

    /** Whether {@code flush.messages} or a transaction requires a {@link #sync} before the log's end is committed. */
    public boolean mustSync() {
        return flush.isOverdue();
    }

    /** Called after an unexpected exception: the log refuses everything until the next open recovers it. */
    public void fail(Throwable cause) {
        state.broken = new IOException(cause);
    }

    /** For the owner of a closed log: a segment that something else has removed, or null. */
    public @Nullable Path missingFile() {
        return state.segments.conditions().stream()
                .map(SegmentCondition::path)
                .filter(Files::notExists)
                .findFirst()
                .orElse(null);
    }

    /** Whether a change was interrupted, or a flush has failed: the log has to be closed and recovered. */
    public boolean isBroken() {
        return state.broken != null || state.syncs.hasFailed();
    }

    /** Whether the system has failed a sync of this log, with whatever error. The log refuses everything then. */
    public boolean hasFailedSync() {
        return state.hasFailedSync;
    }

    /** Bytes of batches in all segments. */
    public long sizeBytes() {
        return state.segments.sizeBytes();
    }

    /** Number of segments, at least 1. */
    public int segmentCount() {
        return state.segments.size();
    }

    /** Base offset of the oldest segment that a start would find, at or below the log start. */
    public long firstSegmentBaseOffset() {
        return Math.min(state.segments.firstBaseOffset(), segmentsToDelete.firstBaseOffset());
    }

    /** Base offset of the segment that {@code offset} belongs to. */
    public long segmentBaseOffset(long offset) {
        SegmentCondition segment = state.segments.conditionAt(offset);
        return segment == null ? state.segments.firstBaseOffset() : segment.baseOffset();
    }

    /** DeleteRecords has asked to delete all below it; 0 if this process has not learned of such a request. */
    public long erasedOffset() {
        return state.erasedOffset;
    }

    /** All below it has been compacted; 0 if nothing has. */
    public long firstDirtyOffset() {
        return state.firstDirtyOffset;
    }

    @Override
    public int latestEpoch() {
        return state.epochs.latestEpoch();
    }

    /** What is known to be damaged. See {@link #firstRefusedOffset}. */
    public KnownDamage damage() {
        return state.damage;
    }

    /** Finds damage. */
    public LogChecks checks() {
        return state.checks;
    }

    /** The number of known idempotent producers; may be out of date. */
    public int producerCount() {
        return state.producers.producerCount();
    }

    /** See {@link ProducerStates#weight}; may be out of date. */
    public int producerWeight() {
        return state.producers.weight();
    }

    /** False if no transaction is open. */
    public boolean mayHaveTransactions() {
        return state.producers.firstUnstableOffset() != ProducerStates.ALL_STABLE;
    }

    /** {@code producer.id.expiration.ms} has changed. */
    public void expireProducersAfter(long idleMs) {
        state.producers.expireAfter(idleMs);
    }

    /** For a repair. To be closed. */
    public LogCorrection correction() {
        return new LogCorrection(state);
    }

    /** For tiered storage. */
    public LogTiering tiering() {
        return new LogTiering(state);
    }

    // ---- append ----

    /** For appends and retention under a lock. Without it, they create the files that they need themselves. */
    public WritePreparation preparation() {
        return preparation;
    }

    // ---- read ----

    /**
     * Runs a read until it has seen one state of the log; see {@link LogView}. Whatever bounds it, such as the high
     * watermark, is taken inside it.
     */
    public <T extends @Nullable Object, E extends Exception> T inOneState(LogView.Read<T, E> read) throws E {
        return LogView.inOneState(state, read);
    }

    /**
     * Reads batches of one segment, from the one that contains {@code fetchOffset} on; {@code maxBytes} may cut the
     * last one. The slice is a lease: call {@link LogSlice#release}.
     *
     * @param maxBytes limit in bytes; if the first batch is larger, nothing is returned unless {@code minOneBatch}
     * @param upperBound only batches below this offset (exclusive): high watermark, last stable offset or log end
     * @param minOneBatch whether the first batch is returned whatever its size
     * @return empty if there is nothing below the bound; null if the offset is outside the log
     * @throws IOException if the disk failed
     * @throws io.highwater.storage.damage.DamagedReadException if a batch is damaged; others can still be read
     */
    public @Nullable LogSlice read(long fetchOffset, int maxBytes, long upperBound, boolean minOneBatch)
            throws IOException {
        return inOneState(view -> {
            LogSlice slice = view.read(fetchOffset, maxBytes, upperBound, minOneBatch);
            view.keepSlice();
            return slice;
        });
    }

    /**
     * The first offset from this one on that known damage keeps from a reader; {@link Long#MAX_VALUE} if there is none.
     *
     * @param committedOnly whether the reader needs the {@link LogView#abortedTransactions}, which a wrong index withholds
     */
    public long firstRefusedOffset(long offset, boolean committedOnly) {
        return reads.firstRefused(offset, committedOnly);
    }

    /**
     * The work that {@link LogView#abortedTransactions} may have for a read from this offset, in index entries. It stops
     * counting at {@code enough}, and opens no file.
     */
    public long abortSearchSteps(long fetchOffset, long enough) {
        return state.segments.abortSearchSteps(fetchOffset, enough);
    }

    /** For fetches of old records. */
    public ReadAhead readAhead() {
        return state.readAhead;
    }

    /** For a fetch that waits at this offset. */
    public AvailableBytes availableFrom(long fetchOffset) {
        return new AvailableBytes(state, fetchOffset);
    }

    /** Whether a read from this offset needs only what was written just now. Any other read may wait for the disk. */
    public boolean isHot(long fetchOffset) {
        return reads.isHot(fetchOffset);
    }

    /** Whether a reader of this offset lacks only the last few MiB that were appended, which are usually in memory. */
    public boolean isNearEnd(long fetchOffset) {
        return state.segments.activeCondition().isNearEnd(fetchOffset);
    }

    /**
     * The last stable offset (exclusive): no transaction below it is open. It is never below the log start offset, also
     * if an open transaction began with records that are deleted: readers start there.
     */
    public long lastStableOffset(long highWatermark) {
        return Math.min(highWatermark, Math.max(logStartOffset(), state.producers.firstUnstableOffset()));
    }

    // ---- lookups ----

    @Override
    public EpochEndOffset endOffsetForEpoch(int leaderEpoch) {
        return state.epochs.endOffsetFor(leaderEpoch, state.logEndOffset);
    }

    /** The history of leader epochs, ascending. */
    public List<LeaderEpoch> epochs() {
        return state.epochs.entries();
    }

    /** The leader epoch in which an offset was written; -1 if the history begins later. */
    public int epochAt(long offset) {
        return state.epochs.epochAt(offset);
    }

    /** The lost offsets that may have been written in an epoch which the history lacks; null if none. See {@link LostEpochs}. */
    public @Nullable Damage lostEndThatMayHave(int leaderEpoch) {
        return LostEpochs.endThatMayHave(state, leaderEpoch);
    }

    /** The log start offset; timestamp -1. */
    public TimestampedOffset earliest() {
        return reads.withEpoch(state.logStartOffset());
    }

    /** The local start offset; timestamp -1. */
    public TimestampedOffset earliestLocal() {
        return reads.withEpoch(state.localStartOffset());
    }

    // ---- retention and compaction ----

    /** What retention goes by; null if the log is closed. May wait for the disk. */
    public @Nullable LogAges ages() throws IOException {
        return inOneState(view -> LogAges.of(state, view));
    }

    /** Reads the timestamps that {@link PartitionLog#retain} will ask for, and confirms them from the batches. Without that, the age of a segment from before the start does not delete it. Waits for the disk. */
    public void prepareRetention(long nowMs) throws IOException {
        TimestampConfirmation.forRetention(state, logStartOffset(), nowMs);
    }

    /** Leases on the segments as they are now, for a compaction; null if the log is closed. To be closed. */
    public @Nullable LogCompaction compaction() {
        return inOneState(view -> state.closed ? null : new LogCompaction(state, view, segmentsToDelete));
    }

    /** Keeps the records below {@code endOffset} readable as they are now. To be closed. */
    public LogSnapshot snapshot(long endOffset) {
        state.hasSnapshot = true;
        return inOneState(view -> new LogSnapshot(state, view, endOffset));
    }

    /** A lease on the first segment that begins above {@code baseOffset}; null if none does. */
    public @Nullable SegmentLease leaseAbove(long baseOffset) {
        return inOneState(view -> {
            SegmentLease next = view.segmentAbove(baseOffset);
            view.keepSegment();
            return next;
        });
    }

    /** What each segment holds, also after the log was closed. */
    public List<SegmentVersion> segmentVersions() {
        return state.segments.conditions().stream()
                .map(SegmentCondition::version)
                .toList();
    }

    // ---- flush ----

    /**
     * Waits until all records appended so far survive a power loss. Writes no index, so
     * it moves no recovery point: a recovery must rebuild the indexes.
     *
     * @return false if the log was closed without them
     */
    public boolean sync() throws IOException {
        return flush.sync();
    }

    /** Lets the recovery point follow the syncs, by a flush of what they have written. */
    public void flushSynced() throws IOException {
        flush.upTo(state.syncedOffset());
    }

    /** Waits until all records appended so far are on disk, with their indexes; for disk workers. */
    public void flush() throws IOException {
        flush.all();
    }

    /**
     * Waits until the system has written the newest batches. Unlike a {@link #sync}, it promises nothing.
     *
     * @return false if they had been synced already
     */
    public boolean writeBack() throws IOException {
        return flush.writeBack();
    }

    /** Whether records have been unflushed for {@code flush.ms}. */
    public boolean isFlushDue(long nowMs) {
        return flush.isDue(nowMs);
    }
}
