package io.highwater.broker.backup.restore;

import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.broker.time.Clock;
import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.BackgroundTasks;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.log.LogOpenOptions;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PartitionLog;
import io.highwater.storage.producer.ActiveProducer;
import io.highwater.storage.repair.LossBatches;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.OpenSegments;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Writes one replica from its pieces, as a follower would, and aborts the transactions that were open at the cut. Each
 * replica of a partition gets the same batches. For one thread.
 */
final class RestoredLog implements BackgroundTasks {
    /** Only open transactions stay. A log can have had millions of producers, and a start would keep each for a day. */
    private static final long PRODUCER_EXPIRATION_MS = 0;

    private final Deque<Task> tasks = new ArrayDeque<>();
    private final LogIndex.Log stored;
    private final PartitionLog log;

    /** Creates the log. */
    RestoredLog(Path directory, TopicPartition name, LogSettings settings, LogIndex.Log stored, OpenSegments open)
            throws IOException {
        this.stored = stored;
        long start = stored.startOffset();
        this.log = PartitionLog.open(
                new LogOpenOptions(
                        directory,
                        name,
                        settings,
                        start,
                        0,
                        0,
                        0,
                        Integer.MAX_VALUE,
                        true,
                        PRODUCER_EXPIRATION_MS,
                        open,
                        LogOpenOptions.RecoveryProgress.NONE,
                        LogOpenOptions.Aside.NONE),
                this,
                Clock.SYSTEM.wallMs());
    }

    /** Appends the batches of the next piece, without those below the log start. */
    void append(ByteBuffer batches) throws IOException {
        int start = 0;
        while (start < batches.limit() && BatchHeader.lastOffset(batches, start) < stored.startOffset()) {
            start += BatchHeader.sizeInBytes(batches, start);
        }
        append(MemoryRecords.readableRecords(batches.slice(start, batches.limit() - start)));
    }

    /** The same for a log with losses. Empty batches replace those whose transaction is in doubt. */
    void append(ByteBuffer batches, List<LostRange> lost) throws IOException {
        int start = 0;
        int position = 0;
        for (RecordBatch batch :
                MemoryRecords.readableRecords(batches.duplicate()).batches()) {
            if (lost.stream().anyMatch(range -> range.leavesInDoubt(batch))) {
                append(batches.slice(start, position - start));
                skipTo(batch.nextOffset());
                start = position + batch.sizeInBytes();
            }
            position += batch.sizeInBytes();
        }
        append(batches.slice(start, position - start));
    }

    /** Fills the log with empty batches up to this offset, so that those before it are not used again. */
    void skipTo(long offset) throws IOException {
        while (log.logEndOffset() < offset) {
            long end = Math.min(offset, log.logEndOffset() + Integer.MAX_VALUE);
            append(MemoryRecords.readableRecords(
                    LossBatches.empty(log.logEndOffset(), end, Math.max(0, log.latestEpoch()))));
        }
    }

    /**
     * Flushes and closes the log.
     *
     * @param leaderEpoch for the markers: above those of all batches, and below that of the first leader
     * @return its end offset
     */
    long finish(int leaderEpoch, long timeMs) throws IOException {
        skipTo(stored.endOffset()); // a compaction may have removed the last records
        List<ActiveProducer> open = new ArrayList<>(log.producers().inTransactions());
        open.sort(Comparator.comparingLong(ActiveProducer::producerId));
        for (ActiveProducer producer : open) {
            append(MemoryRecords.withEndTransactionMarker(
                    log.logEndOffset(),
                    timeMs,
                    leaderEpoch,
                    producer.producerId(),
                    producer.producerEpoch(),
                    new EndTransactionMarker(ControlRecordType.ABORT, Math.max(0, producer.coordinatorEpoch()))));
        }
        log.damage().store();
        log.close();
        return log.logEndOffset();
    }

    /** After a failure. Does nothing behind {@link #finish}. */
    void abandon() {
        log.abandon();
    }

    private void append(MemoryRecords records) throws IOException {
        FetchedRecords batches = FetchedRecords.of(records, Integer.MAX_VALUE);
        if (batches.hasGapsFrom(log.logEndOffset())) {
            log.damage().allowGapsBelow(stored.endOffset()); // the leader has allowed them
        }
        AppendResult result = log.appendAsFollower(batches, Clock.SYSTEM.wallMs());
        if (result.isRefused()) {
            throw new IOException("cannot write " + log.directory() + ": " + result.message(), result.diskFailure());
        }
        log.producers().removeExpired(Clock.SYSTEM.wallMs());
        for (Task task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
    }

    @Override
    public void soon(String what, Task task) {
        tasks.add(task);
    }

    @Override
    public void later(String what, long delayMs, Task task) {
        tasks.add(task);
    }

    /** The checkpoints are written when all logs are. */
    @Override
    public void checkpointShorterLog() {}

    @Override
    public void checkpointLogStart() {}
}
