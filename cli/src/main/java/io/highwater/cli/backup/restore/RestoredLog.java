package io.highwater.cli.backup.restore;

import io.highwater.broker.backup.store.LogIndex;
import io.highwater.broker.backup.store.LostRange;
import io.highwater.scheduling.Clock;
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
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MemoryRecordsBuilder;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Writes one replica from its pieces, as a follower would, and aborts the transactions that were open at the cut. Each
 * replica of a partition gets the same batches. For one thread.
 */
final class RestoredLog implements BackgroundTasks {
    /** Only open transactions stay. A log can have had millions of producers, and a start would keep each for a day. */
    private static final long PRODUCER_EXPIRATION_MS = 0;

    /** In {@code __consumer_offsets}, the record types 0 and 1 are committed offsets, and 2 is a whole classic group. */
    private static final short LAST_SELF_CONTAINED_TYPE = 2;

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
            boolean followsLostGroups = lost.stream().anyMatch(range -> followsLostGroups(batch, range));
            if (followsLostGroups || lost.stream().anyMatch(range -> range.leavesInDoubt(batch))) {
                append(batches.slice(start, position - start));
                if (followsLostGroups) {
                    append(selfContainedRecordsOf(batch));
                }
                skipTo(batch.nextOffset());
                start = position + batch.sizeInBytes();
            }
            position += batch.sizeInBytes();
        }
        append(batches.slice(start, position - start));
    }

    /** A transaction has only offsets, so it stays as it is. */
    private static boolean followsLostGroups(RecordBatch batch, LostRange range) {
        return range.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                && !batch.isTransactional()
                && batch.lastOffset() >= range.to();
    }

    /**
     * Records of consumer, share and streams groups build on earlier ones. If those are lost, the coordinator may refuse
     * to load the whole partition.
     */
    private static ByteBuffer selfContainedRecordsOf(RecordBatch batch) {
        MemoryRecordsBuilder kept = MemoryRecords.builder(
                ByteBuffer.allocate(batch.sizeInBytes()),
                RecordBatch.MAGIC_VALUE_V2,
                Compression.NONE,
                TimestampType.CREATE_TIME,
                batch.baseOffset(),
                RecordBatch.NO_TIMESTAMP,
                batch.partitionLeaderEpoch());
        for (Record record : batch) {
            if (record.key().getShort() <= LAST_SELF_CONTAINED_TYPE) {
                kept.appendWithOffset(record.offset(), record);
            }
        }
        return kept.build().buffer();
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
