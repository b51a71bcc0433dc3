package io.highwater.storage.producer;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * Producers whose transaction has no record in this partition yet. Before the first one, the leader asks the
 * coordinator whether the partition is in the transaction. The transaction may end before the answer is there. Its
 * marker therefore removes the guard, and the record is refused: it would open a transaction that nobody ends. Guarded
 * by the partition's lock.
 */
public final class VerificationGuards {
    /** The guard of a write that did not need one when it was asked for. */
    public static final long NONE = 0;

    /** Stands for every guard: the broker does not verify transactions. */
    public static final long ANY = -1;

    /** An unused guard keeps the next batches in order. But clients can invent producers, so it stays only among so few. */
    static final int MAX_KEPT_UNUSED = 8;

    private final Map<Long, Guard> byProducer = new HashMap<>();
    private long lastNumber;

    private static final class Guard {
        final long number;
        final short epoch;

        /**
         * Whether the question adds the partition to the transaction. Then each transaction has an epoch of its own.
         */
        final boolean adds;

        final long sinceMs;
        int lowestSequence;

        /** The writes that may still use it. */
        int writes;

        Guard(long number, short epoch, boolean adds, int sequence, long sinceMs) {
            this.number = number;
            this.epoch = epoch;
            this.adds = adds;
            this.lowestSequence = sequence;
            this.sinceMs = sinceMs;
        }
    }

    /** The coordinator is about to be asked. Returns the guard with which the records are to be written. */
    long begin(long producerId, short epoch, int sequence, boolean adds, long nowMs) {
        Guard guard = byProducer.get(producerId);
        if (guard == null || guard.epoch != epoch || guard.adds != adds) {
            guard = new Guard(++lastNumber, epoch, adds, sequence, nowMs);
            byProducer.put(producerId, guard);
        }
        guard.lowestSequence = Math.min(guard.lowestSequence, sequence);
        guard.writes++;
        return guard.number;
    }

    /** One write with this guard is over, whatever became of it. */
    void end(long producerId, long number) {
        Guard guard = byProducer.get(producerId);
        if (guard != null && guard.number == number && --guard.writes == 0 && byProducer.size() > MAX_KEPT_UNUSED) {
            byProducer.remove(producerId);
        }
    }

    /** Whether a batch may open a transaction. */
    ProducerCheckResult check(@Nullable ProducerState state, ProducerBatch batch, long number) {
        if (number == ANY) {
            return ProducerCheckResult.ACCEPTED;
        }
        Guard guard = byProducer.get(batch.producerId());
        if (guard == null || guard.number != number) {
            return ProducerCheckResult.refused(
                    Errors.INVALID_TXN_STATE,
                    "the transaction of producer " + batch.producerId() + " epoch " + batch.producerEpoch()
                            + " was not verified for this partition, or has ended since");
        }
        boolean isGap = batch.baseSequence() > guard.lowestSequence
                || (state == null && guard.adds && batch.baseSequence() > 0);
        return isGap
                ? ProducerCheckResult.refused(
                        Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                        "producer " + batch.producerId() + " begins its transaction here with sequence "
                                + batch.baseSequence() + ", but its records before that are missing")
                : ProducerCheckResult.ACCEPTED;
    }

    /** The transaction has its first record here. */
    void onFirstRecord(long producerId) {
        byProducer.remove(producerId);
    }

    /** A transaction has ended; the guard stays if it is for the next one. */
    void onMarker(long producerId, short markerEpoch) {
        byProducer.computeIfPresent(producerId, (id, guard) -> {
            boolean isForNext = guard.epoch > markerEpoch || (guard.adds && guard.epoch == markerEpoch);
            return isForNext ? guard : null;
        });
    }

    void removeExpired(long nowMs, long expirationMs) {
        byProducer.values().removeIf(guard -> nowMs - guard.sinceMs >= expirationMs);
    }

    int count() {
        return byProducer.size();
    }

    void clear() {
        byProducer.clear();
    }
}
