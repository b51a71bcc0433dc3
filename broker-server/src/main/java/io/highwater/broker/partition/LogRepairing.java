package io.highwater.broker.partition;

import io.highwater.scheduling.Clock;
import io.highwater.storage.log.LogCompaction;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.log.SharedLog;
import io.highwater.storage.repair.BatchSource;
import io.highwater.storage.repair.Hole;
import io.highwater.storage.repair.RepairAbortedException;
import io.highwater.storage.repair.RepairableLog;
import io.highwater.storage.repair.SegmentRepair;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;

/** The repair of a replica's segments. Like a compaction, it runs beside appends and reads. For the thread of repairs. */
public final class LogRepairing implements RepairableLog {
    private final Uuid topicId;
    private final SharedLog log;
    private final PartitionLock lock;
    private final LogCleaning cleaning;
    private final Clock clock;
    private final DirectoryTasks tasks;

    LogRepairing(
            Uuid topicId, SharedLog log, PartitionLock lock, LogCleaning cleaning, Clock clock, DirectoryTasks tasks) {
        this.topicId = topicId;
        this.log = log;
        this.lock = lock;
        this.cleaning = cleaning;
        this.clock = clock;
        this.tasks = tasks;
    }

    /** Closes and flushes the segment with this base offset; then see {@link SegmentRepair#rewrite}. */
    public List<Hole> rewrite(long baseOffset, BatchSource source) throws IOException {
        tasks.beginCompaction();
        try {
            checkNotEnding();
            log.preparation().run(() -> asOwner(owned -> rollBehind(owned, baseOffset)));
            if (log.segmentBaseOffset(log.recoveryPoint()) <= baseOffset) {
                log.flush();
                tasks.directory().checkpointRecoveryPoints(); // or a recovery would cut the log at the damage
            }
            try (LogCompaction leases = log.compaction()) {
                if (leases == null) {
                    throw new RepairAbortedException("segments are being deleted");
                }
                return new SegmentRepair(log, this, leases, baseOffset).rewrite(source, clock.wallMs());
            }
        } catch (IOException e) {
            if (log.isBroken()) {
                tasks.directory().failed(log, e);
            }
            throw e;
        } finally {
            tasks.endCompaction();
        }
    }

    /** Gives up the committed records below an offset. Returns whether the log starts later now. */
    public boolean startAt(long offset) {
        return lock.changeLog(false, (owned, role, nowMs) -> {
            long committed = Math.min(offset, role.published().highWatermark());
            return !cleaning.isEnding() && owned.raiseLogStartOffset(committed)
                    ? new Changed<>(true, role.onLogStartRaised(owned))
                    : Changed.only(false);
        });
    }

    private boolean rollBehind(PartitionLog owned, long baseOffset) {
        try {
            return owned.tryRollBehind(baseOffset, clock.wallMs());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void checkNotEnding() throws RepairAbortedException {
        if (cleaning.isEnding()) {
            throw new RepairAbortedException("the log is being closed");
        }
    }

    @Override
    public void keepAside(Path file) throws IOException {
        tasks.directory()
                .aside()
                .keep(
                        new TopicIdPartition(topicId, log.topicPartition()),
                        "damaged records that no source had were given up",
                        file);
    }

    /** Also publishes the last stable offset, which a correction of the producers moves. */
    @Override
    public boolean asOwner(Predicate<PartitionLog> change) {
        return lock.changeLog(
                false,
                (owned, role, nowMs) ->
                        change.test(owned) ? new Changed<>(true, role.onLogStartRaised(owned)) : Changed.only(false));
    }
}
