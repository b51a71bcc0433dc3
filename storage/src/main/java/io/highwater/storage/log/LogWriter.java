package io.highwater.storage.log;

import io.highwater.storage.damage.Damage;
import io.highwater.storage.producer.CompletedTransaction;
import io.highwater.storage.producer.PendingSnapshot;
import io.highwater.storage.producer.ProducerBatch;
import io.highwater.storage.producer.ProducerCheckResult;
import io.highwater.storage.producer.ProducerStates;
import io.highwater.storage.producer.TransactionMarker;
import io.highwater.storage.segment.AbortedTxn;
import io.highwater.storage.segment.Segment;
import java.io.IOException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Appends batches and rolls segments. Hot; under the partition's lock. */
final class LogWriter {
    private static final Logger log = LoggerFactory.getLogger(LogWriter.class);

    /** For so long, a log that has never had a record waits for a batch with the sequence 0. */
    private static final long FIRST_BATCH_WAIT_MS = 3_000;

    private final LogState state;
    private final LogFlush flush;
    private final WritePreparation preparation;
    private boolean hasUnstoredEpoch;

    /** When a batch was first refused for that; null if none was. */
    private @Nullable Long overtakenAtMs;

    LogWriter(LogState state, LogFlush flush, WritePreparation preparation) {
        this.state = state;
        this.flush = flush;
        this.preparation = preparation;
    }

    /** See {@link PartitionLog#append}. */
    AppendResult append(ValidatedRecords records, AppendOrigin origin, int leaderEpoch, long nowMs) {
        String unusable = state.whyUnusable();
        if (unusable != null) {
            return AppendResult.refused(Errors.KAFKA_STORAGE_ERROR, unusable);
        }
        IOException notCheckpointed = state.notCheckpointed;
        if (notCheckpointed != null) {
            return AppendResult.diskFailed(notCheckpointed);
        }
        if (records.isRefused()) {
            return AppendResult.refused(records.error(), records.message());
        }
        PreparedBatch batch = records.batch();
        int size = batch.sizeBytes();
        if (size > state.settings.segment().bytes()) {
            return AppendResult.refused(
                    Errors.RECORD_LIST_TOO_LARGE,
                    "the batch of " + size + " bytes is larger than a segment may be, "
                            + state.settings.segment().bytes());
        }
        try {
            state.recentBatches.restore();
        } catch (IOException e) {
            return diskFailed(e);
        }
        long first = state.logEndOffset;
        batch.place(first, leaderEpoch);
        MutableRecordBatch header = batch.header();
        if (header.hasProducerId()) {
            ProducerCheckResult result = check(header, origin);
            if (result.isRefused()) {
                return refused(result, header.producerId());
            }
            if (result.duplicateOf() != null) {
                return AppendResult.duplicate(
                        result.duplicateOf().firstOffset(),
                        result.duplicateOf().lastOffset(),
                        batch.logAppendTimeMs() < 0 ? -1 : result.duplicateOf().timestampMs(),
                        result.duplicateOf().lastOffset() >= state.syncedOffset() && flush.isNeededFor(header));
            }
            if (first == 0 && origin.isClient() && header.baseSequence() != 0 && awaitsFirstBatch(nowMs)) {
                return AppendResult.refused(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        "the partition is new, and waits for the batch before sequence " + header.baseSequence());
            }
        }
        long last = header.lastOffset();
        try {
            Segment segment = segmentFor(PlannedWrite.of(batch, first, nowMs));
            assignEpoch(leaderEpoch, first);
            segment.append(batch.buffer());
            written(header, segment, nowMs);
        } catch (IOException e) {
            return diskFailed(e);
        }
        publish(last + 1);
        return AppendResult.written(first, last, batch.logAppendTimeMs(), flush.isNeededFor(header));
    }

    /** The segment for the next batches: the active one, or a new one. */
    Segment segmentFor(PlannedWrite write) throws IOException {
        Segment active = state.segments.active();
        return preparation.hasNext() || RollPolicy.mustRoll(active, state, write)
                ? roll(RollPolicy.nextBaseOffset(active, state.logEndOffset, write), write.nowMs())
                : active;
    }

    /** Rolls at the log end; false if the new segment has to be prepared first. */
    boolean tryRoll(long nowMs) throws IOException {
        if (preparation.postponesRoll(nowMs)) {
            return false;
        }
        roll(state.logEndOffset, nowMs);
        return true;
    }

    /** Starts a new segment at {@code baseOffset}. If that fails, nothing has changed. */
    Segment roll(long baseOffset, long nowMs) throws IOException {
        ProducerStates producers = state.producers;
        producers.advanceEndOffset(baseOffset);
        Segment old = state.segments.active();
        Segment newSegment = preparation.takeNext(baseOffset, nowMs);
        try {
            old.seal();
        } catch (IOException e) {
            giveUp(newSegment, e);
            throw e;
        }
        old.endsAt(baseOffset);
        state.segments.add(newSegment);
        PendingSnapshot snapshot = producers.takeUnwrittenSnapshot();
        log.debug("[{}] rolled a new segment at offset {}", state.topicPartition, baseOffset);
        state.files.tasks().soon("flush " + old, () -> {
            if (snapshot != null) {
                write(snapshot);
            }
            if (old.condition().hasAborted()) {
                state.checks.noteTxnIndexes(); // first: a recovery does not read what is flushed
            }
            flush.upTo(baseOffset);
            flush.trimIndexes(old.baseOffset(), baseOffset); // also if it was flushed before the roll
            state.checks.noteSizes();
        });
        return newSegment;
    }

    private static void giveUp(Segment newSegment, IOException cause) {
        try {
            newSegment.discard();

        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
    /** A start drops an epoch without records, so it is stored with its first one: an election writes no file. */
    void startEpoch(int leaderEpoch) {
        hasUnstoredEpoch |= leaderEpoch >= 0 && state.epochs.assign(leaderEpoch, state.logEndOffset);
    }

    void assignEpoch(int leaderEpoch, long offset) {
        if (leaderEpoch >= 0 && (state.epochs.assign(leaderEpoch, offset) || hasUnstoredEpoch)) {
            hasUnstoredEpoch = false;
            flush.flushEpochsSoon();
        }
    }

    /**
     * Updates the producer's state after a batch was written. If the batch aborted a transaction, adds that to the
     * segment's index.
     */
    void written(RecordBatch batch, Segment segment, long nowMs) {
        CompletedTransaction completed = state.producers.replay(batch);
        if (batch.isTransactional()) {
            state.producers.onActive(batch.producerId(), nowMs);
        }
        if (LogFlush.isOfTransaction(state.topicPartition, batch)) {
            state.transactionsEndOffset = batch.nextOffset();
        }
        if (completed != null && completed.aborted()) {
            try {
                segment.addAborted(new AbortedTxn(
                        completed.producerId(),
                        completed.firstOffset(),
                        completed.lastOffset(),
                        completed.lastStableOffset()));
            } catch (IOException e) {
                state.fail(e); // without the index entry, readers would take the aborted records for committed ones
            }
        }
    }

    void publish(long logEndOffset) {
        state.producers.advanceEndOffset(logEndOffset);
        state.logEndOffset = logEndOffset;
        LogInvariants.afterAppend(state);
    }

    AppendResult diskFailed(IOException e) {
        log.warn("[{}] cannot append at offset {}: {}", state.topicPartition, state.logEndOffset, e.toString());
        return AppendResult.diskFailed(e);
    }

    /** The batches that a sequence seems to skip may be damaged ones. The producer then has to try again after the repair. */
    private AppendResult refused(ProducerCheckResult result, long producerId) {
        Damage behind = result.error() == Errors.OUT_OF_ORDER_SEQUENCE_NUMBER
                ? state.damage.from(state.producers.lastOffsetOf(producerId) + 1)
                : null;
        return behind == null
                ? AppendResult.refused(result.error(), result.message())
                : AppendResult.refused(Errors.KAFKA_STORAGE_ERROR, result.message() + ", and the log has " + behind);
    }

    /**
     * A later batch must not overtake its producer's first one, which would then be out of order, and lost. Kafka accepts
     * any sequence. The wait ends, because the sequence 0 never comes if the topic was created again.
     */
    private boolean awaitsFirstBatch(long nowMs) {
        if (overtakenAtMs == null) {
            overtakenAtMs = nowMs;
        }
        return Math.abs(nowMs - overtakenAtMs) < FIRST_BATCH_WAIT_MS; // the wall clock may be set back
    }

    private ProducerCheckResult check(MutableRecordBatch header, AppendOrigin origin) {
        ProducerStates producers = state.producers;
        if (header.isControlBatch()) {
            TransactionMarker marker = TransactionMarker.of(header);
            return marker == null
                    ? ProducerCheckResult.ACCEPTED
                    : producers.checkMarker(marker, origin.transactionVersion());
        }
        ProducerBatch batch = ProducerBatch.of(header);
        return origin.isClient()
                ? producers.checkClient(batch, origin.guard())
                : producers.checkCoordinator(batch, origin.guard());
    }

    /** A snapshot only makes a later start faster, so a full disk must not fail the log. */
    private void write(PendingSnapshot snapshot) {
        try {
            snapshot.write();
        } catch (IOException e) {
            log.warn("[{}] cannot write a producer snapshot: {}", state.topicPartition, e.toString());
        }
    }
}
