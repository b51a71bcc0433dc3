package io.highwater.coordination.txn;

import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.jspecify.annotations.Nullable;

/** Where a transactional id stands. The numbers are those in the log, the names those that tools show. */
enum TransactionStatus {
    EMPTY(0, "Empty"),
    ONGOING(1, "Ongoing"),
    PREPARE_COMMIT(2, "PrepareCommit"),
    PREPARE_ABORT(3, "PrepareAbort"),
    COMPLETE_COMMIT(4, "CompleteCommit"),
    COMPLETE_ABORT(5, "CompleteAbort");

    private static final TransactionStatus[] ALL = values();

    private final byte number;
    private final String shown;

    TransactionStatus(int number, String shown) {
        this.number = (byte) number;
        this.shown = shown;
    }

    static TransactionStatus of(byte number) {
        if (number < 0 || number >= ALL.length) {
            throw new IllegalStateException("no transaction has status " + number);
        }
        return ALL[number];
    }

    byte number() {
        return number;
    }

    String shown() {
        return shown;
    }

    /**
     * What a client is told that wants to end a transaction with that result, when there is none to be ended any more.
     */
    Errors answerTo(TransactionResult result) {
        if (result != outcome()) {
            return Errors.INVALID_TXN_STATE;
        }
        return isPrepared() ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE;
    }

    /** What was decided; null before that. */
    @Nullable
    TransactionResult outcome() {
        return switch (this) {
            case PREPARE_COMMIT, COMPLETE_COMMIT -> TransactionResult.COMMIT;
            case PREPARE_ABORT, COMPLETE_ABORT -> TransactionResult.ABORT;
            case EMPTY, ONGOING -> null;
        };
    }

    /** Not decided, or its markers are not all written. */
    boolean isOpen() {
        return this == ONGOING || isPrepared();
    }

    /** Decided, and its markers are not all written. */
    boolean isPrepared() {
        return this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }

    /** Decided, with all markers written. */
    boolean isComplete() {
        return this == COMPLETE_COMMIT || this == COMPLETE_ABORT;
    }
}
