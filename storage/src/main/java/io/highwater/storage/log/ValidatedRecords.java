package io.highwater.storage.log;

import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** The result of {@code BatchValidator}: a batch ready for the log, or the reason why it was refused. */
public final class ValidatedRecords {
    /** The checks would take too long for the calling thread and have to be done by another one. */
    public static final ValidatedRecords POSTPONED =
            new ValidatedRecords(null, null, Errors.NONE, "the checks were postponed", List.of());

    private final @Nullable PreparedBatch batch;
    private final @Nullable FetchedRecords placed;
    private final Errors error;
    private final @Nullable String message;
    private final List<BadRecord> badRecords;

    private ValidatedRecords(
            @Nullable PreparedBatch batch,
            @Nullable FetchedRecords placed,
            Errors error,
            @Nullable String message,
            List<BadRecord> badRecords) {
        this.batch = batch;
        this.placed = placed;
        this.error = error;
        this.message = message;
        this.badRecords = badRecords;
    }

    /**
     * A record because of which its batch was refused.
     *
     * @param index place in the batch, from 0
     * @param message what is wrong with it, as the producer gets it
     */
    public record BadRecord(int index, String message) {}

    public static ValidatedRecords accepted(PreparedBatch batch) {
        return new ValidatedRecords(batch, null, Errors.NONE, null, List.of());
    }

    /** Batches that bring their offsets, each directly behind the one before. */
    public static ValidatedRecords placed(FetchedRecords batches) {
        return new ValidatedRecords(null, batches, Errors.NONE, null, List.of());
    }

    public static ValidatedRecords refused(Errors error, String message) {
        return new ValidatedRecords(null, null, error, message, List.of());
    }

    public static ValidatedRecords refused(Errors error, String message, List<BadRecord> badRecords) {
        return new ValidatedRecords(null, null, error, message, List.copyOf(badRecords));
    }

    public boolean isRefused() {
        return error != Errors.NONE;
    }

    /** Of those that are accepted. */
    public long recordCount() {
        if (placed == null) {
            return batch().recordCount();
        }
        long count = 0;
        for (RecordBatch each : MemoryRecords.readableRecords(placed.bytes()).batches()) {
            count += Objects.requireNonNull(each.countOrNull());
        }
        return count;
    }

    /** Null unless the batches bring their offsets. Then there is no {@link #batch}. */
    @Nullable
    FetchedRecords placed() {
        return placed;
    }

    /** Whether another thread has to validate the batch, see {@code ValidationBudget.postponedBeyond}. */
    @SuppressWarnings("ReferenceEquality") // there is only one such object
    public boolean isPostponed() {
        return this == POSTPONED;
    }

    /** {@link Errors#NONE} unless refused. */
    public Errors error() {
        return error;
    }

    /** One sentence about the refusal; null unless refused. */
    public @Nullable String message() {
        return message;
    }

    /** The bad records, if the batch was refused because of them; at most {@code BatchValidator.BAD_RECORDS_MAX}. */
    public List<BadRecord> badRecords() {
        return badRecords;
    }

    /**
     * The batch to append.
     *
     * @throws IllegalStateException if refused
     */
    public PreparedBatch batch() {
        if (batch == null) {
            throw new IllegalStateException("no batch: refused with " + error + ", " + message);
        }
        return batch;
    }
}
