package io.highwater.controlplane.quorum;

import io.highwater.controlplane.SteadyTime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.raft.Isolation;
import org.apache.kafka.raft.LogAppendInfo;
import org.apache.kafka.raft.LogFetchInfo;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.server.common.OffsetAndEpoch;
import org.apache.kafka.snapshot.RawSnapshotReader;
import org.apache.kafka.snapshot.RawSnapshotWriter;
import org.jspecify.annotations.Nullable;

/**
 * The library's metadata log on a controller, with its {@link FlushedEnd}. While a damaged log is copied again, it is
 * shorter than that. Then the controller votes as if it still had the old log, and does not lead. Used on the thread of
 * the quorum, except {@link #mayVoteFor}.
 */
final class ControllerLog implements RaftLog {
    /** Half the time between two fetches of an idle follower. */
    private static final long DISK_CHECK_MS = 250;

    private final RaftLog log;
    private final Path directory;
    private final FlushedEnd flushed;

    /** What {@link #flushed} was last given, and when; null before the first flush. */
    private @Nullable LogEnd stored;

    private long storedAtMs;

    /** Until a copy is kept, or the log has a high watermark, below which the library refuses to truncate. */
    private boolean needsCopy = true;

    /** The end of the log that this one replaces; null once it is reached. */
    private volatile @Nullable LogEnd owed;

    /** The library's end when this controller was last elected, and that of the records then. */
    private LogEnd atElection = LogEnd.EMPTY;

    private LogEnd beforeElection = LogEnd.EMPTY;

    ControllerLog(RaftLog log, Path directory) throws IOException {
        this.log = log;
        this.directory = directory;
        this.owed = FlushedEnd.read(directory).filter(end()::lacksRecordsOf).orElse(null);
        this.flushed = new FlushedEnd(directory);
    }

    /** Whether a candidate with this log has all records that this controller may have helped to commit. */
    boolean mayVoteFor(LogEnd candidate) {
        LogEnd old = owed;
        return old == null || !candidate.isBefore(old);
    }

    @Override
    public void initializeLeaderEpoch(int epoch) {
        if (!mayVoteFor(end())) {
            throw new IllegalStateException(
                    "this controller was elected before it had copied the metadata log again up to " + owed
                            + ": start it when another one leads");
        }
        beforeElection = end();
        atElection = new LogEnd(epoch, beforeElection.offset());
        log.initializeLeaderEpoch(epoch);
    }

    @Override
    public void flush(boolean forceFlushActiveSegment) {
        log.flush(forceFlushActiveSegment);
        LogEnd end = end();
        if (mayVoteFor(end)) {
            owed = null;
            store(end, false);
        }
    }

    /**
     * A leader uses its disk also for a fetch that finds nothing new. So the quorum replaces a leader
     * whose disk hangs before a change needs that disk, and without frequent NoOp records.
     */
    @Override
    public LogFetchInfo read(long offset, Isolation isolation, int maxBytes) {
        if (stored != null
                && offset == log.endOffset().offset()
                && SteadyTime.INSTANCE.hiResClockMs() - storedAtMs >= DISK_CHECK_MS) {
            store(stored, true);
        }
        return log.read(offset, isolation, maxBytes);
    }

    @Override
    public void truncateTo(long offset) {
        keepCopyIfLosing(offset);
        // First, or a crash in between would look like a loss.
        if (owed == null && offset < log.endOffset().offset()) {
            store(LogEnd.EMPTY, true);
        }
        log.truncateTo(offset);
        flush(false);
    }

    /** A follower fetches the leader's snapshot, which will replace the log. */
    @Override
    public Optional<RawSnapshotWriter> createNewSnapshotUnchecked(OffsetAndEpoch id) {
        keepCopyIfLosing(id.offset());
        return log.createNewSnapshotUnchecked(id);
    }

    @Override
    public void updateHighWatermark(LogOffsetMetadata offset) {
        needsCopy = false;
        log.updateHighWatermark(offset);
    }

    @Override
    public void close() {
        try (flushed) {
            log.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void keepCopyIfLosing(long fromOffset) {
        if (needsCopy && fromOffset < log.endOffset().offset()) {
            needsCopy = false;
            LogBeforeTruncation.keep(directory, end(), fromOffset);
        }
    }

    /** Of the records. The library counts an epoch from its election on, but a leader that stops then appends nothing. */
    private LogEnd end() {
        LogEnd end = new LogEnd(log.lastFetchedEpoch(), log.endOffset().offset());
        return end.equals(atElection) ? beforeElection : end;
    }

    private void store(LogEnd end, boolean force) {
        try {
            flushed.write(end);
            if (force) {
                flushed.force();
            }
            stored = end;
            storedAtMs = SteadyTime.INSTANCE.hiResClockMs();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + FlushedEnd.FILE, e);
        }
    }

    // ---- unchanged ----

    @Override
    public LogAppendInfo appendAsLeader(Records records, int epoch) {
        return log.appendAsLeader(records, epoch);
    }

    @Override
    public LogAppendInfo appendAsFollower(Records records, int epoch) {
        return log.appendAsFollower(records, epoch);
    }

    @Override
    public int lastFetchedEpoch() {
        return log.lastFetchedEpoch();
    }

    @Override
    public OffsetAndEpoch endOffsetForEpoch(int epoch) {
        return log.endOffsetForEpoch(epoch);
    }

    @Override
    public LogOffsetMetadata endOffset() {
        return log.endOffset();
    }

    @Override
    public LogOffsetMetadata highWatermark() {
        return log.highWatermark();
    }

    @Override
    public long startOffset() {
        return log.startOffset();
    }

    @Override
    public boolean truncateToLatestSnapshot() {
        return log.truncateToLatestSnapshot();
    }

    @Override
    public boolean deleteBeforeSnapshot(OffsetAndEpoch id) {
        return log.deleteBeforeSnapshot(id);
    }

    @Override
    public boolean maybeClean() {
        return log.maybeClean();
    }

    @Override
    public TopicPartition topicPartition() {
        return log.topicPartition();
    }

    @Override
    public Uuid topicId() {
        return log.topicId();
    }

    @Override
    public Optional<RawSnapshotWriter> createNewSnapshot(OffsetAndEpoch id) {
        return log.createNewSnapshot(id);
    }

    @Override
    public Optional<RawSnapshotReader> readSnapshot(OffsetAndEpoch id) {
        return log.readSnapshot(id);
    }

    @Override
    public Optional<RawSnapshotReader> latestSnapshot() {
        return log.latestSnapshot();
    }

    @Override
    public Optional<OffsetAndEpoch> latestSnapshotId() {
        return log.latestSnapshotId();
    }

    @Override
    public Optional<OffsetAndEpoch> earliestSnapshotId() {
        return log.earliestSnapshotId();
    }

    @Override
    public void onSnapshotFrozen(OffsetAndEpoch id) {
        log.onSnapshotFrozen(id);
    }
}
