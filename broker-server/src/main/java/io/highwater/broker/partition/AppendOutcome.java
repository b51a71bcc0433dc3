package io.highwater.broker.partition;

import io.highwater.storage.log.AppendResult;
import io.highwater.storage.log.ValidatedRecords;
import io.vertx.core.Future;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;

/**
 * What has become of one write to one partition. {@link Appended}, {@link Unconfirmed} and {@link Refused} are answers
 * for the client. {@link Postponed} and {@link Queued} are no answers yet; only a caller with a limited {@link
 * io.highwater.storage.validation.ValidationBudget} gets them.
 */
public sealed interface AppendOutcome {
    /** The records are in the log and {@code acks} is satisfied. Also for an idempotent producer's duplicate. */
    record Appended(long baseOffset, long nextOffset, long logAppendTimeMs, long logStartOffset)
            implements AppendOutcome {
        @Override
        public Errors error() {
            return Errors.NONE;
        }
    }

    /** The records were appended, but the wait for their commit ended with an error. They may survive or not. */
    record Unconfirmed(
            Errors error, int leaderEpoch, long baseOffset, long nextOffset, long logAppendTimeMs, long logStartOffset)
            implements AppendOutcome {
        /** The answer once the records are known to be committed. */
        public Appended confirmed() {
            return new Appended(baseOffset, nextOffset, logAppendTimeMs, logStartOffset);
        }
    }

    /** The write has failed and has no offsets. Its records can be in the log only if a later step failed, such as a sync. */
    record Refused(
            Errors error,
            long logStartOffset,
            List<BadRecord> recordErrors,
            @Nullable String errorMessage) implements AppendOutcome {}

    /** Nothing was done, because the checks would take too long on this thread. The caller tries again on a worker. */
    record Postponed() implements AppendOutcome {
        static final Postponed INSTANCE = new Postponed();

        @Override
        public Errors error() {
            throw new IllegalStateException("a postponed write has no answer yet");
        }
    }

    /**
     * The records wait for a disk worker to create new files.
     *
     * @param released completes when the append has run, so that the records are not needed any more; never fails
     * @param answer completes before {@code released}, unless it waits for more than the append
     */
    record Queued(Future<Void> released, Future<AppendOutcome> answer) implements AppendOutcome {
        @Override
        public Errors error() {
            throw new IllegalStateException("a queued write has no answer yet");
        }
    }

    /** An invalid record: its index in the batch, and what is wrong. */
    record BadRecord(int batchIndex, String message) {}

    /** A refusal that blames no single record. */
    static AppendOutcome refused(Errors error, @Nullable String message) {
        return new Refused(error, -1, List.of(), message);
    }

    /** The refusal of records that are not valid. */
    static AppendOutcome refused(ValidatedRecords refusal, long logStartOffset) {
        List<BadRecord> blamed = refusal.badRecords().stream()
                .map(record -> new BadRecord(record.index(), record.message()))
                .toList();
        return new Refused(refusal.error(), logStartOffset, blamed, refusal.message());
    }

    /** What the log has answered. */
    static AppendOutcome of(AppendResult result, long logStartOffset) {
        return result.isRefused()
                ? new Refused(result.error(), logStartOffset, List.of(), result.message())
                : new Appended(result.firstOffset(), result.lastOffset() + 1, result.logAppendTimeMs(), logStartOffset);
    }

    /**
     * The error for the client: NONE only for {@link Appended}.
     *
     * @throws IllegalStateException if this is no answer yet
     */
    Errors error();

    /** The offset of the first record, or -1. */
    default long baseOffset() {
        return -1;
    }

    /** One past the offset of the last record, or -1. */
    default long nextOffset() {
        return -1;
    }

    /** The time stamped on the records under LogAppendTime, else -1. */
    default long logAppendTimeMs() {
        return -1;
    }

    /** That of the partition at the time, -1 if not known. */
    default long logStartOffset() {
        return -1;
    }

    /** The invalid records, if the error is about single records. */
    default List<BadRecord> recordErrors() {
        return List.of();
    }

    /** A sentence for the client, null if there is nothing to add to the error. */
    default @Nullable String errorMessage() {
        return null;
    }
}
