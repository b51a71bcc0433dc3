package io.highwater.storage.producer;

import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The state of one producer in one partition. Owned by {@link ProducerStates}.
 *
 * <p>Invariant: all stored batches are of {@link #epoch}; a new epoch removes them.
 */
final class ProducerState {
    /** A producer may have this many batches in flight. */
    static final int MAX_BATCHES = 5;

    static final int NONE = -1;

    final long producerId;
    short epoch = NONE;
    int coordinatorEpoch = NONE;
    long lastTimestampMs = NONE;

    /**
     * Since when the producer has written nothing, by the broker's clock; {@link #NONE} until the next check finds out.
     */
    long idleSinceMs = NONE;

    /** First offset of the open transaction, or {@link #NONE}. */
    long transactionFirstOffset = NONE;

    /** Whether the open transaction is about to be aborted, and takes no more records. In memory only. */
    boolean isCondemned;

    /** A ring buffer; {@link #newest} is the index of the last batch. */
    private final @Nullable AppendedBatch[] batches = new AppendedBatch[MAX_BATCHES];

    private int newest;

    ProducerState(long producerId) {
        this.producerId = producerId;
    }

    boolean hasOpenTransaction() {
        return transactionFirstOffset != NONE;
    }

    ActiveProducer describe() {
        return new ActiveProducer(
                producerId, epoch, lastSequence(), lastTimestampMs, coordinatorEpoch, transactionFirstOffset);
    }

    /** The last batch of the current epoch, or null. */
    @Nullable
    AppendedBatch last() {
        return batches[newest];
    }

    int lastSequence() {
        AppendedBatch last = last();
        return last == null ? NONE : last.lastSequence();
    }

    /** The stored batch with the same epoch and the same first and last sequence, or null. */
    @Nullable
    AppendedBatch find(short ofEpoch, int firstSequence, int lastSequence) {
        if (ofEpoch == epoch) {
            for (AppendedBatch batch : batches) {
                if (batch != null && batch.lastSequence() == lastSequence && batch.firstSequence() == firstSequence) {
                    return batch;
                }
            }
        }
        return null;
    }

    void add(short ofEpoch, AppendedBatch batch) {
        startEpoch(ofEpoch);
        newest = (newest + 1) % MAX_BATCHES;
        batches[newest] = batch;
        lastTimestampMs = batch.timestampMs();
        idleSinceMs = NONE;
    }

    /** Whether the producer may have had more batches in flight than are stored. */
    boolean lacksRecentBatches() {
        AppendedBatch last = last();
        return last != null && batches[(newest + 1) % MAX_BATCHES] == null && last.firstSequence() != 0;
    }

    /**
     * Adds the batches before the last one, which a snapshot does not have.
     *
     * @param upToLast the latest batches of this epoch in the log's order, at most {@link #MAX_BATCHES}; ignored if the
     *     last of them is not {@link #last()}
     */
    void restore(Deque<AppendedBatch> upToLast) {
        AppendedBatch last = last();
        if (last == null || !last.isSameAs(upToLast.peekLast())) {
            return;
        }
        upToLast.forEach(batch -> {
            newest = (newest + 1) % MAX_BATCHES;
            batches[newest] = batch;
        });
    }

    void endTransaction(short ofEpoch, int byCoordinatorEpoch, long timestampMs) {
        startEpoch(ofEpoch);
        coordinatorEpoch = byCoordinatorEpoch;
        lastTimestampMs = timestampMs;
        idleSinceMs = NONE;
        transactionFirstOffset = NONE;
        isCondemned = false;
    }

    /** Adds a batch from earlier in the log, unless a later one is known. Returns whether it has. */
    boolean addIfLatest(ProducerBatch batch) {
        AppendedBatch last = last();
        boolean isLatest = epoch < batch.producerEpoch()
                || (epoch == batch.producerEpoch() && (last == null || last.lastOffset() < batch.lastOffset()));
        if (isLatest) {
            add(batch.producerEpoch(), AppendedBatch.of(batch));
        }
        return isLatest;
    }

    /** Takes the epochs of a marker from earlier in the log, unless later ones are known. Returns whether it has. */
    boolean fenceBy(TransactionMarker marker) {
        boolean isNews = epoch < marker.producerEpoch();
        if (isNews) {
            startEpoch(marker.producerEpoch());
            coordinatorEpoch = Math.max(coordinatorEpoch, marker.coordinatorEpoch());
            lastTimestampMs = marker.timestampMs();
        }
        return isNews;
    }

    private void startEpoch(short newEpoch) {
        if (newEpoch != epoch) {
            Arrays.fill(batches, null);
            epoch = newEpoch;
        }
    }
}
