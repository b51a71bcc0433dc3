package io.highwater.storage.log;

import io.highwater.scheduling.Clock;
import io.highwater.storage.dir.DurableFiles;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.io.SyncFailedException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes a log to disk. A <em>sync</em> writes the batches, from which a recovery rebuilds the indexes. A <em>flush</em>
 * also writes the indexes, and advances the recovery point. For disk workers; needs no partition's lock.
 *
 * <p>Kafka must be able to open the directory after a power loss, which rules out three cheaper ways (ADR 2):
 *
 * <ul>
 *   <li>A journal for all logs of a directory would need one sync for any number of partitions. Kafka would not read
 *       it.
 *   <li>Syncing only the batches and moving the recovery point would save the regular flush. But if the log then rolls,
 *       a recovery skips a segment whose indexes were never written, and could show aborted records.
 *   <li>Preallocated segments would spare the file system the new length. Kafka's dump tool fails on their zeros.
 * </ul>
 */
final class LogFlush {
    private static final Logger log = LoggerFactory.getLogger(LogFlush.class);

    private final LogState state;
    private final Object flushingAll = new Object();

    /** The directory of a new log is not fsynced before its first flush. */
    private volatile boolean isDirectorySynced;

    private volatile long writtenBackOffset;

    LogFlush(LogState state) {
        this.state = state;
        this.isDirectorySynced = state.recoveryPoint() > state.localStartOffset();
    }

    /** See {@link SharedLog#sync}. */
    boolean sync() throws IOException {
        while (true) {
            int truncations = state.truncationVersion();
            long offset = state.logEndOffset;
            long from = state.syncedOffset();
            if (offset <= from) {
                return true;
            }
            boolean newFiles = false;
            try (LeasedSegments segments = LeasedSegments.between(state, from, offset)) {
                for (SegmentLease segment : segments.all()) {
                    if (!isClosed()) {
                        newFiles |= segment.baseOffset() >= from;
                        state.syncs.run(segment::syncBatches);
                    }
                }
            }
            if (isClosed()) {
                return state.syncedOffset() >= offset; // segments may have been left out
            }
            syncNames(newFiles);
            flushEpochs(); // writes only after a change of leader or a truncation
            if (state.synced(offset, truncations)) {
                return true;
            }
        }
    }

    /** Waits until all records so far are on disk. One flush serves all callers that have waited for the one before. */
    void all() throws IOException {
        int truncations = state.truncationVersion();
        long wanted = state.logEndOffset;
        synchronized (flushingAll) {
            if (wanted > state.recoveryPoint() || truncations != state.truncationVersion()) {
                upTo(state.logEndOffset);
            }
        }
    }

    /** Waits until all below {@code wanted} is on disk, or the whole log if it was truncated below that. */
    void upTo(long wanted) throws IOException {
        int truncations = state.truncationVersion();
        long offset = Math.min(wanted, state.logEndOffset);
        long from = state.recoveryPoint();
        if (offset <= from || isClosed()) {
            return;
        }
        boolean newFiles = false;
        long recoveryPoint = offset;
        try (LeasedSegments segments = LeasedSegments.between(state, from, offset)) {
            for (SegmentLease segment : segments.all()) {
                if (segment.condition().hasZeros()) {
                    // Only a recovery handles the zeros, and it begins at the recovery point.
                    recoveryPoint = Math.min(recoveryPoint, segment.baseOffset());
                }
                newFiles |= segment.baseOffset() >= from;
                state.syncs.run(segment::flush);
                segment.close();
            }
        }
        if (isClosed()) {
            return; // segments may have been left out
        }
        syncNames(newFiles);
        if (flushEpochs()) {
            state.flushed(recoveryPoint, truncations, Clock.SYSTEM.wallMs());
            trimIndexes(from, recoveryPoint);
        }
    }

    /** @throws IOException if the log has failed before it was flushed: the caller must not acknowledge anything */
    private boolean isClosed() throws IOException {
        state.syncs.refuseAfterFailure();
        boolean isClosed = state.closed;
        IOException broken = state.broken;
        if (isClosed && broken != null) {
            throw new IOException("the log of " + state.topicPartition + " has failed before it was flushed", broken);
        }
        return isClosed;
    }

    private void syncNames(boolean newFiles) throws IOException {
        boolean mayBeFirst = !isDirectorySynced;
        try {
            if (mayBeFirst) {
                DurableFiles.syncName(state.files.directory());
            }
            if (newFiles || mayBeFirst) {
                DurableFiles.syncDirectory(state.files.directory());
                isDirectorySynced = true;
            }
        } catch (SyncFailedException e) {
            state.syncs.failed(e);
            throw e;
        }
    }

    /** See {@link SharedLog#writeBack}. One thread at a time. */
    boolean writeBack() throws IOException {
        long endOffset = state.logEndOffset;
        if (endOffset <= state.syncedOffset()) {
            return false;
        }
        long from = Math.max(state.syncedOffset(), Math.min(writtenBackOffset, endOffset));
        try (LeasedSegments segments = LeasedSegments.between(state, from, Long.MAX_VALUE)) {
            for (SegmentLease segment : segments.all()) {
                if (!state.closed && segment.isOpen()) {
                    state.syncs.run(segment::syncBatches);
                }
            }
        }
        writtenBackOffset = endOffset;
        return true;
    }

    /**
     * Trims the indexes of the rolled segments in [from, to), as far as they are flushed: that tells a recovery that
     * they are whole.
     */
    void trimIndexes(long from, long to) throws IOException {
        try (LeasedSegments segments = LeasedSegments.between(state, from, to)) {
            for (SegmentLease segment : segments.all()) {
                if (!state.closed && segment.endOffset() <= state.recoveryPoint()) {
                    segment.trimIndexes();
                }
            }
        }
    }

    /**
     * Writes the file of leader epochs if it is out of date. A full disk does no harm here: the recovery point does not
     * advance, so that a recovery would read the epochs from the batches, and the next flush tries again.
     *
     * @return whether the file is up to date
     */
    boolean flushEpochs() {
        try {
            state.epochs.flush();
            return true;
        } catch (IOException e) {
            log.warn("[{}] cannot write the leader epochs, will try again: {}", state.topicPartition, e.toString());
            return false;
        }
    }

    /** As {@link #flushEpochs}, if the log start has moved since. */
    void flushStartOfEpochs() {
        if (!state.closed && state.epochs.isStartUnflushed()) {
            flushEpochs();
        }
    }

    /** As {@link #flushEpochs}, on a disk worker. */
    void flushEpochsSoon() {
        state.files.tasks().soon("write the leader epochs of " + state.topicPartition, this::flushEpochs);
    }

    /** Whether a transaction depends on the batch: its records, offsets and markers, and its coordinator's state. */
    static boolean isOfTransaction(TopicPartition partition, RecordBatch batch) {
        return batch.isTransactional() || partition.topic().equals(Topic.TRANSACTION_STATE_TOPIC_NAME);
    }

    /** Whether a leader must sync before it acknowledges this batch. A plain one never needs it for a transaction. */
    boolean isNeededFor(RecordBatch batch) {
        return hasTooManyRecords()
                || (state.settings.flush().transactions() && isOfTransaction(state.topicPartition, batch));
    }

    /** Whether a replica must sync before its whole log counts towards a commit. */
    boolean isOverdue() {
        return hasTooManyRecords()
                || (state.settings.flush().transactions() && state.transactionsEndOffset > state.syncedOffset());
    }

    private boolean hasTooManyRecords() {
        return state.logEndOffset - state.syncedOffset()
                >= state.settings.flush().messages();
    }

    /** Whether records have been unflushed for longer than {@code flush.ms}. */
    boolean isDue(long nowMs) {
        return state.logEndOffset > state.recoveryPoint()
                && Math.abs(nowMs - state.lastFlushMs())
                        >= state.settings.flush().ms(); // the clock can go back
    }
}
