package io.highwater.broker.partition;

import io.highwater.broker.disk.DiskFull;
import io.highwater.scheduling.Clock;
import io.highwater.storage.compaction.CleanableLog;
import io.highwater.storage.compaction.Cleaner;
import io.highwater.storage.compaction.CleanerSettings;
import io.highwater.storage.compaction.CleaningAbortedException;
import io.highwater.storage.compaction.CleaningPace;
import io.highwater.storage.compaction.CleaningResult;
import io.highwater.storage.compaction.DirtyRange;
import io.highwater.storage.damage.SegmentReader;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.producer.LastBatch;
import io.highwater.storage.segment.Segment;
import io.highwater.storage.segment.SegmentLease;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The compaction of a replica's log. Appends, reads and changes of the role do not wait for it: it takes the
 * partition's lock for a look at the producers, and to put a compacted segment in the place of others. For cleaner
 * threads.
 */
public final class LogCleaning implements CleanableLog {
    private final Uuid topicId;
    private final SharedLog log;
    private final PartitionLock lock;
    private final PublishedState state;
    private final Clock clock;
    private final DirectoryTasks tasks;
    private volatile boolean uncleanable;

    LogCleaning(
            Uuid topicId, SharedLog log, PartitionLock lock, PublishedState state, Clock clock, DirectoryTasks tasks) {
        this.topicId = topicId;
        this.log = log;
        this.lock = lock;
        this.state = state;
        this.clock = clock;
        this.tasks = tasks;
    }

    /** Whether the log has known damage, or a pass has failed because of what is in it; that lasts until it is opened again. */
    public boolean isUncleanable() {
        return uncleanable
                || (log.settings().compaction().compact() && !log.damage().isEmpty());
    }

    /**
     * What the next pass would clean; null if the topic is not compacted, or the log cannot be compacted now.
     *
     * @throws RuntimeException if it never can: the log {@link #isUncleanable}
     */
    public @Nullable DirtyRange dirtyRange() {
        if (!log.settings().compaction().compact() || isUncleanable() || isEnding()) {
            return null;
        }
        try (LogCompaction compaction = log.compaction()) {
            return compaction == null ? null : DirtyRange.of(this, compaction, clock.wallMs());
        } catch (IOException e) {
            tasks.directory().failed(log, e);
            return null;
        } catch (RuntimeException e) {
            throw givenUp(e);
        }
    }

    /**
     * Compacts the log once, and writes down how far.
     *
     * @param pace called before each read and write
     * @throws CleaningAbortedException if it ended early: the log is truncated or closed, or its disk is full or has
     *     failed
     * @throws RuntimeException as {@link #dirtyRange}
     */
    public CleaningResult clean(CleanerSettings settings, CleaningPace pace) throws CleaningAbortedException {
        tasks.beginCompaction();
        try (LogCompaction compaction = log.compaction()) {
            checkNotEnding();
            if (compaction == null) {
                throw new CleaningAbortedException("the log is closed");
            }
            long nowMs = clock.wallMs();
            DirtyRange range = DirtyRange.of(this, compaction, nowMs);
            flush(range);

            // After a crash, an older high watermark would hide the records that have replaced those below it.
            tasks.directory().checkpointHighWatermarks();
            CleaningResult result = checkAndClean(settings, compaction, range, pace, nowMs);
            tasks.directory().checkpointFirstDirtyOffsets();
            return result;
        } catch (IOException e) {
            if (e instanceof ClosedChannelException || log.isBroken()) {
                tasks.directory().failed(log, e);
            } else if (!DiskFull.causes(e)) { // else there is room again, now that what was written has been deleted
                tasks.directory().failed(new IOException("cannot compact " + log.topicPartition() + ": " + e, e));
            }
            throw new CleaningAbortedException(e.toString());
        } catch (RuntimeException e) {
            throw givenUp(e);
        } finally {
            tasks.endCompaction();
        }
    }

    /** The repair of the log, which takes turns with its compaction. */
    public LogRepairing repairing() {
        return new LogRepairing(topicId, log, lock, this, clock, tasks);
    }

    /** Whether the log is about to be closed, so that a pass has to end. */
    public boolean isEnding() {
        return tasks.isEnded() || state.gone() != Errors.NONE;
    }

    /** A recovery does not read what has been compacted. */
    private void flush(DirtyRange range) throws IOException, CleaningAbortedException {
        if (log.recoveryPoint() < range.endOffset()) {
            log.flush();
        }
        if (log.recoveryPoint() < range.endOffset()) {
            throw new CleaningAbortedException("the log is not flushed up to offset " + range.endOffset());
        }
        if (log.firstDirtyOffset() == 0) {
            // If the first pass ends early, no cleaner offset would tell a recovery that its gaps are no losses.
            tasks.directory().checkpointRecoveryPoints();
        }
    }

    private CleaningResult checkAndClean(
            CleanerSettings settings, LogCompaction compaction, DirtyRange range, CleaningPace pace, long nowMs)
            throws IOException, CleaningAbortedException {
        // Once gaps are allowed, damage can no longer be repaired by range.
        List<SegmentLease> sources = compaction.segments().stream()
                .filter(segment -> segment.baseOffset() < range.endOffset())
                .toList();
        check(sources, pace);
        log.damage().allowGapsBelow(range.endOffset());
        log.damage().noteRemovalsBelow(0); // or the next start would take this pass for one of an older release
        log.damage().store();
        try {
            return Cleaner.clean(settings, this, compaction, range, bytes -> takeTurn(pace, bytes), nowMs);
        } catch (IOException | RuntimeException e) {
            if (!DiskFull.causes(e)) {
                check(compaction.segments(), pace); // damage is no failure of the log or its disk
            }
            throw e;
        }
    }

    private void check(List<SegmentLease> segments, CleaningPace pace) throws IOException, CleaningAbortedException {
        SegmentReader reader = SegmentReader.throughCache(bytes -> {
            try {
                takeTurn(pace, bytes);
            } catch (CleaningAbortedException e) {
                throw new InterruptedIOException(e.getMessage());
            }
        });
        try {
            long checkedBelow = 0; // some may have been deleted or merged since
            for (SegmentLease segment : segments) {
                if (segment.baseOffset() >= checkedBelow) {
                    checkedBelow = log.checks().check(segment.baseOffset(), reader);
                }
            }
        } catch (InterruptedIOException e) {
            throw new CleaningAbortedException(String.valueOf(e.getMessage()));
        }
        if (!log.damage().isEmpty()) {
            throw new CleaningAbortedException("the log is damaged");
        }
    }

    private void takeTurn(CleaningPace pace, int bytes) throws CleaningAbortedException {
        pace.before(bytes);
        checkNotEnding();
    }

    private void checkNotEnding() throws CleaningAbortedException {
        if (isEnding()) {
            throw new CleaningAbortedException("the log is being closed");
        }
    }

    private RuntimeException givenUp(RuntimeException cause) {
        uncleanable = !isEnding();
        return cause;
    }

    // ---- what a cleaner asks ----

    @Override
    public LogSettings settings() {
        return log.settings();
    }

    @Override
    public long highWatermark() {
        return state.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return state.lastStableOffset();
    }

    @Override
    public Map<Long, LastBatch> lastBatches() throws CleaningAbortedException {
        Map<Long, LastBatch> batches = lock.findInProducers(producers -> producers.lastBatches());
        if (batches == null) {
            throw new CleaningAbortedException("the log is being truncated");
        }
        return batches;
    }

    /** Not throttled: as a rule the pass has just read them. */
    @Override
    public void check(List<SegmentLease> read) throws IOException, CleaningAbortedException {
        check(read, CleaningPace.FREE);
    }

    /** Only where an earlier pass has removed what they make void: a copy that begins during this pass relies on that. */
    @Override
    public long removableBelow() {
        long nowMs = clock.monotonicMs();
        return Math.min(log.firstDirtyOffset(), lock.ask(role -> role.asLeader().removableBelow(nowMs)));
    }

    @Override
    public void beforeRemovalsBelow(long offset) throws IOException {
        log.damage().noteRemovalsBelow(offset);
        log.damage().store();
    }

    @Override
    public boolean replace(LogCompaction compaction, List<SegmentLease> sources, List<Segment> compacted) {
        return lock.changeLog(
                false,
                (owned, role, nowMs) ->
                        Changed.only(owned.damage().isEmpty() && compaction.replace(owned, sources, compacted)));
    }

    @Override
    public boolean complete(LogCompaction compaction, long endOffset) {
        return lock.changeLog(false, (owned, role, nowMs) -> Changed.only(compaction.complete(owned, endOffset)));
    }
}
