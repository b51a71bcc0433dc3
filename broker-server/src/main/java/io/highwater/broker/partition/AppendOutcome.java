package io.highwater.broker.partition;

import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.ValidatedRecords;
import io.vertx.core.Future;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * The result of one write to one partition.
 *
 * @param error NONE if the records are in the log, also if they were there before (idempotent producer); with
 *     REQUEST_TIMED_OUT they are in the log, but maybe not committed
 * @param baseOffset offset of the first record, -1 on errors before the append
 * @param nextOffset one past the last record, -1 on errors before the append
 * @param logAppendTimeMs the time stamped on the records under LogAppendTime, else -1
 * @param logStartOffset of the partition at the time, -1 if not known
 * @param recordErrors the invalid records, if the error is about single records
 * @param errorMessage a sentence for the client, null if there is nothing to add to the error
 * @param queued null, unless the records wait for new files. Completes with the real outcome when they are not needed
 *     any more
 */
public record AppendOutcome(
        Errors error,
        long baseOffset,
        long nextOffset,
        long logAppendTimeMs,
        long logStartOffset,
        List<BadRecord> recordErrors,
        @Nullable String errorMessage,
        @Nullable Future<Future<AppendOutcome>> queued) {

    /** Nothing was done yet, because the checks of the records would take too long on this thread. */
    public static final AppendOutcome POSTPONED = refused(Errors.NONE, "the checks were postponed");

    /** An invalid record: its index in the batch, and what is wrong. */
    public record BadRecord(int batchIndex, String message) {}

    /** Nothing was done, because of {@code error}. */
    public static AppendOutcome refused(Errors error, @Nullable String message) {
        return new AppendOutcome(error, -1, -1, -1, -1, List.of(), message, null);
    }

    static AppendOutcome refused(ValidatedRecords refusal, long logStartOffset) {
        List<BadRecord> blamed = refusal.badRecords().stream()
                .map(record -> new BadRecord(record.index(), record.message()))
                .toList();
        return new AppendOutcome(refusal.error(), -1, -1, -1, logStartOffset, blamed, refusal.message(), null);
    }

    static AppendOutcome waitingForFiles(Future<Future<AppendOutcome>> queued) {
        return new AppendOutcome(Errors.NONE, -1, -1, -1, -1, List.of(), null, queued);
    }

    static AppendOutcome of(AppendResult result, long logStartOffset) {
        long nextOffset = result.isRefused() ? -1 : result.lastOffset() + 1;
        return new AppendOutcome(
                result.error(),
                result.firstOffset(),
                nextOffset,
                result.logAppendTimeMs(),
                logStartOffset,
                List.of(),
                result.message(),
                null);
    }

    /**
     * Whether another thread has to do it, see {@link io.highwater.storage.validation.ValidationBudget#postponedBeyond}.
     */
    @SuppressWarnings("ReferenceEquality") // there is one such answer
    public boolean isPostponed() {
        return this == POSTPONED;
    }

    AppendOutcome withError(Errors newError) {
        return new AppendOutcome(
                newError, baseOffset, nextOffset, logAppendTimeMs, logStartOffset, recordErrors, errorMessage, null);
    }
}
