package io.highwater.storage.producer;

import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/** Decides whether a leader accepts a batch or marker, given the state of its producer (null if it is unknown). */
final class ProducerRules {
    /** From this transaction version on, a marker's epoch is one above that of the data. */
    private static final short BUMPING_TRANSACTION_VERSION = 2;

    private ProducerRules() {}

    /** An unknown producer may go on with any sequence: it may have expired, or its topic was created again. */
    static ProducerCheckResult client(@Nullable ProducerState state, ProducerBatch batch) {
        if (state == null) {
            return ProducerCheckResult.ACCEPTED;
        }
        AppendedBatch same = state.find(batch.producerEpoch(), batch.baseSequence(), batch.lastSequence());
        if (same != null) {
            return ProducerCheckResult.duplicate(same);
        }
        if (isFenced(state, batch)) {
            return fenced(state, batch);
        }
        int expected = expectedSequence(state, batch.producerEpoch());
        if (batch.baseSequence() != expected) {
            return ProducerCheckResult.refused(
                    Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                    "producer " + batch.producerId() + " sends sequence " + batch.baseSequence() + " in epoch "
                            + batch.producerEpoch() + ", but " + expected + " is next (last seen: "
                            + state.lastSequence() + " in epoch " + state.epoch + ")");
        }
        return transaction(state, batch);
    }

    static ProducerCheckResult coordinator(@Nullable ProducerState state, ProducerBatch batch) {
        if (state == null) {
            return ProducerCheckResult.ACCEPTED;
        }
        return isFenced(state, batch) ? fenced(state, batch) : transaction(state, batch);
    }

    static ProducerCheckResult marker(
            @Nullable ProducerState state, TransactionMarker marker, short transactionVersion) {
        if (state == null) {
            return ProducerCheckResult.ACCEPTED;
        }
        boolean bumping = transactionVersion >= BUMPING_TRANSACTION_VERSION;
        boolean old = bumping ? marker.producerEpoch() <= state.epoch : marker.producerEpoch() < state.epoch;
        if (old && !(bumping && isRepeat(state, marker))) {
            return ProducerCheckResult.refused(
                    Errors.INVALID_PRODUCER_EPOCH,
                    "a marker of epoch " + marker.producerEpoch() + " cannot end a transaction of producer "
                            + marker.producerId() + ", which is at epoch " + state.epoch);
        }
        if (marker.coordinatorEpoch() < state.coordinatorEpoch) {
            return ProducerCheckResult.refused(
                    Errors.TRANSACTION_COORDINATOR_FENCED,
                    "a marker of coordinator epoch " + marker.coordinatorEpoch() + " comes after one of "
                            + state.coordinatorEpoch);
        }
        return ProducerCheckResult.ACCEPTED;
    }

    /**
     * Whether the coordinator sends the marker again because it got no response. The largest epoch cannot be bumped.
     */
    private static boolean isRepeat(ProducerState state, TransactionMarker marker) {
        return marker.producerEpoch() == state.epoch && (!state.hasOpenTransaction() || state.epoch == Short.MAX_VALUE);
    }

    /** Sequences are positive ints that wrap to 0; a new epoch starts at 0. */
    private static int expectedSequence(ProducerState state, short epoch) {
        if (epoch != state.epoch || state.lastSequence() == Integer.MAX_VALUE) {
            return 0;
        }
        return state.lastSequence() + 1;
    }

    private static boolean isFenced(ProducerState state, ProducerBatch batch) {
        return batch.producerEpoch() < state.epoch;
    }

    private static ProducerCheckResult fenced(ProducerState state, ProducerBatch batch) {
        return ProducerCheckResult.refused(
                Errors.INVALID_PRODUCER_EPOCH,
                "producer " + batch.producerId() + " writes with epoch " + batch.producerEpoch() + ", but epoch "
                        + state.epoch + " is its latest");
    }

    private static ProducerCheckResult transaction(ProducerState state, ProducerBatch batch) {
        if (state.isCondemned && state.hasOpenTransaction()) {
            return ProducerCheckResult.refused(
                    Errors.INVALID_PRODUCER_EPOCH,
                    "the open transaction of producer " + batch.producerId() + " is being aborted");
        }
        if (state.hasOpenTransaction() && !batch.transactional()) {
            return ProducerCheckResult.refused(
                    Errors.INVALID_TXN_STATE,
                    "producer " + batch.producerId() + " has a transaction open and writes outside of it");
        }
        return ProducerCheckResult.ACCEPTED;
    }
}
