package io.highwater.coordination.runtime;

import io.highwater.scheduling.ThreadPool;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorLoader;
import org.apache.kafka.coordinator.common.runtime.CoordinatorPlayback;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.Deserializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Loads the state of a partition from its log: all records and transaction markers, up to the log end. Has its own
 * thread, which loads one partition after the other, and may wait for disks. An empty log needs no load.
 *
 * <p>{@code updateLastWrittenOffset(0)} on an empty partition of {@code __consumer_offsets} makes the group
 * coordinator's load fail.
 */
final class StateTopicLoader implements CoordinatorLoader<CoordinatorRecord> {
    /**
     * After this many records, the library gets the offset up to which the state is committed. Each time costs it a
     * snapshot.
     */
    private static final long COMMIT_EVERY_OFFSETS = 16_384;

    private static final int CLOSE_TIMEOUT_S = 10;

    private static final Logger LOG = LoggerFactory.getLogger(StateTopicLoader.class);

    private final StateTopic topic;
    private final LeaderTerms terms;
    private final Deserializer<CoordinatorRecord> deserializer;
    private final StateLedger ledger;
    private final RecordWeight.Scale scale;
    private final int readBytes;
    private final ExecutorService thread;
    private volatile boolean closed;

    /** @param readBytes how much to read at once */
    StateTopicLoader(
            String threadName,
            StateTopic topic,
            LeaderTerms terms,
            Deserializer<CoordinatorRecord> deserializer,
            StateLedger ledger,
            RecordWeight.Scale scale,
            int readBytes) {
        this.ledger = ledger;
        this.scale = scale;
        this.topic = topic;
        this.terms = terms;
        this.deserializer = deserializer;
        this.readBytes = readBytes;
        this.thread = ThreadPool.single(threadName, ThreadPool.LIMITED_BY_CALLER);
    }

    @Override
    public CompletableFuture<LoadSummary> load(TopicPartition partition, CoordinatorPlayback<CoordinatorRecord> state) {
        LeaderTerms.Load load = terms.onLoadStarted(partition.partition());
        PartitionLedger counted = ledger.onLoadStarted(partition.partition(), scale);
        long queuedAtMs = CoordinatorTime.INSTANCE.milliseconds();
        return new Loading(loading -> {
            try {
                if (isEmpty(partition.partition(), load)) {
                    run(partition, load, state, counted, queuedAtMs, loading);
                } else {
                    thread.execute(() -> run(partition, load, state, counted, queuedAtMs, loading));
                }
            } catch (RejectedExecutionException e) {
                loading.completeExceptionally(new IllegalStateException("the loader is closed", e));
            } finally {
                terms.onLoadUnderWay(load);
            }
        });
    }

    /** Also false if that is unknown: the load will report the reason. */
    private boolean isEmpty(int partition, LeaderTerms.Load load) {
        try {
            StateTopic.Extent extent = topic.extent(partition, terms.epochOf(partition, load));
            return extent.logStartOffset() == extent.logEndOffset();
        } catch (ApiException e) {
            return false;
        }
    }

    /**
     * A load that starts only when the library has added its callback. Otherwise the load could end before that, and
     * the library would get the end too late, perhaps in another term.
     */
    private static final class Loading extends CompletableFuture<LoadSummary> {
        private final Consumer<Loading> work;

        Loading(Consumer<Loading> work) {
            this.work = work;
        }

        @Override
        public CompletableFuture<LoadSummary> whenComplete(BiConsumer<? super LoadSummary, ? super Throwable> next) {
            CompletableFuture<LoadSummary> followed = super.whenComplete(next);
            work.accept(this);
            return followed;
        }

        @Override
        public <U> CompletableFuture<U> newIncompleteFuture() {
            return new CompletableFuture<>();
        }
    }

    private void run(
            TopicPartition partition,
            LeaderTerms.Load load,
            CoordinatorPlayback<CoordinatorRecord> state,
            PartitionLedger counted,
            long queuedAtMs,
            CompletableFuture<LoadSummary> loaded) {
        Replay replay = new Replay(partition, load, state, counted, queuedAtMs);
        try {
            LoadSummary summary = replay.run();
            counted.onLoaded();
            terms.onLoadEnded(partition.partition(), load, () -> loaded.complete(summary));
        } catch (Throwable e) {
            ledger.onLoadFailed(partition.partition(), counted);
            LOG.atLevel(e instanceof Error ? Level.ERROR : Level.DEBUG)
                    .setCause(e)
                    .log("[{}] loading ended at offset {}", partition, replay.offset);
            terms.onLoadEnded(partition.partition(), load, () -> {
                LOG.warn("[{}] loading failed at offset {}: {}", partition, replay.offset, e.toString());
                if (!closed && !(e instanceof NotLeaderOrFollowerException)) {
                    terms.onLoadFailed(load, e);
                }
                loaded.completeExceptionally(e);
            });
        }
    }

    @Override
    public void close() {
        closed = true;
        if (!ThreadPool.stop(thread, CLOSE_TIMEOUT_S)) {
            LOG.warn(
                    "A load of coordinator state has not ended after {} s; the broker stops without it",
                    CLOSE_TIMEOUT_S);
        }
    }

    /** One load. One thread. */
    private final class Replay {
        private final TopicPartition partition;
        private final LeaderTerms.Load load;
        private final CoordinatorPlayback<CoordinatorRecord> state;
        private final PartitionLedger counted;
        private final long queuedAtMs;

        private long offset = -1;
        private long writtenOffset;
        private long committedOffset = -1;
        private long records;
        private long bytes;

        Replay(
                TopicPartition partition,
                LeaderTerms.Load load,
                CoordinatorPlayback<CoordinatorRecord> state,
                PartitionLedger counted,
                long queuedAtMs) {
            this.counted = counted;
            this.partition = partition;
            this.load = load;
            this.state = state;
            this.queuedAtMs = queuedAtMs;
        }

        LoadSummary run() {
            int index = partition.partition();
            long startedAtMs = CoordinatorTime.INSTANCE.milliseconds();
            StateTopic.Extent extent = topic.extent(index, epoch());
            offset = extent.logStartOffset();
            while (offset < extent.logEndOffset()) {
                MemoryRecords read = topic.read(index, epoch(), offset, readBytes);
                if (!read.batches().iterator().hasNext()) {
                    break;
                }
                for (MutableRecordBatch batch : read.batches()) {
                    replay(batch);
                    offset = batch.nextOffset();
                    publish(extent.highWatermark());
                }
                bytes += read.sizeInBytes();
                extent = topic.extent(index, epoch());
            }
            if (writtenOffset < extent.logEndOffset()) {
                // The last records were deleted or compacted. The library continues from this offset, so it must be the
                // log end.
                offset = extent.logEndOffset();
                publish(extent.highWatermark());
            }
            return new LoadSummary(
                    queuedAtMs, CoordinatorTime.INSTANCE.milliseconds(), startedAtMs - queuedAtMs, records, bytes);
        }

        private int epoch() {
            if (closed) {
                throw new IllegalStateException("the loader is closed");
            }
            int epoch = terms.epochOf(partition.partition(), load);
            if (epoch == LeaderTerms.NONE) {
                throw new NotLeaderOrFollowerException("no longer leader of " + partition);
            }
            return epoch;
        }

        private void replay(RecordBatch batch) {
            for (Record record : batch) {
                records++;
                if (batch.isControlBatch()) {
                    replayMarker(batch, ControlRecordType.parse(record.key()));
                    counted.onRecord(batch, record);
                } else {
                    replay(batch, record);
                }
            }
        }

        private void replayMarker(RecordBatch batch, ControlRecordType type) {
            if (type == ControlRecordType.COMMIT) {
                state.replayEndTransactionMarker(batch.producerId(), batch.producerEpoch(), TransactionResult.COMMIT);
            } else if (type == ControlRecordType.ABORT) {
                state.replayEndTransactionMarker(batch.producerId(), batch.producerEpoch(), TransactionResult.ABORT);
            }
        }

        private void replay(RecordBatch batch, Record record) {
            CoordinatorRecord coordinatorRecord;
            try {
                coordinatorRecord = deserializer.deserialize(record.key(), record.value());
            } catch (Deserializer.UnknownRecordTypeException e) {
                LOG.warn(
                        "[{}] skipping a record of unknown type {} at offset {}; a newer broker may have written it",
                        partition,
                        e.unknownType(),
                        record.offset());
                return;
            }
            state.replay(record.offset(), batch.producerId(), batch.producerEpoch(), coordinatorRecord);
            counted.onRecord(batch, record);
        }

        /** Never called with offset 0: the library starts there, and accepts only higher ones. */
        private void publish(long highWatermark) {
            if (offset >= highWatermark) {
                writtenOffset = offset;
                state.updateLastWrittenOffset(offset);
                if (highWatermark > committedOffset) {
                    committedOffset = highWatermark;
                    state.updateLastCommittedOffset(highWatermark);
                }
            } else if (offset - committedOffset >= COMMIT_EVERY_OFFSETS) {
                committedOffset = offset;
                writtenOffset = offset;
                state.updateLastWrittenOffset(offset);
                state.updateLastCommittedOffset(offset);
            }
        }
    }
}
