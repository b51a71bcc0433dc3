package io.highwater.storage.validation;

import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.ValidatedRecords;
import io.highwater.storage.log.ValidatedRecords.BadRecord;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/** Checks all records of a batch in one pass, and collects what the header needs to know about them. */
final class RecordChecks {
    /**
     * The records of a compressed batch may have this many times the topic's {@code max.message.bytes} (or
     * {@link #INFLATION_BASE_BYTES}, if that is larger) after decompression. Kafka limits only the single record, so
     * that one small batch can keep a broker busy for seconds.
     */
    static final int INFLATION_MAX = 256;

    static final int INFLATION_BASE_BYTES = 1 << 20;

    private final MutableRecordBatch batch;
    private final LogSettings settings;
    private final long nowMs;
    private final boolean isPlaced;
    private final boolean logAppendTimeTopic;
    private final boolean logAppendTimeBatch;
    private final List<BadRecord> badRecords = new ArrayList<>(0);
    private int badCount;
    private boolean badTimestamp;

    long maxTimestamp = RecordBatch.NO_TIMESTAMP;

    /** Size of the whole batch after decompression; set by {@link #over}. */
    long inflatedBytes;

    /** What {@link #over} has taken of the budget. */
    long workBytes;

    /**
     * Whether the records have the offsets 0, 1, 2 and so on. Those of some old clients do not, and their batches are
     * rewritten.
     */
    boolean inSequence = true;

    static RecordChecks of(MutableRecordBatch batch, LogSettings settings, long nowMs) {
        return new RecordChecks(batch, settings, nowMs, false);
    }

    /** For a batch that brings its offsets. It may have gaps, and whatever older settings of its source have allowed. */
    static RecordChecks ofPlaced(MutableRecordBatch batch, LogSettings settings) {
        return new RecordChecks(batch, settings, 0, true);
    }

    private RecordChecks(MutableRecordBatch batch, LogSettings settings, long nowMs, boolean isPlaced) {
        this.isPlaced = isPlaced;
        this.batch = batch;
        this.settings = settings;
        this.nowMs = nowMs;
        this.logAppendTimeTopic = settings.messages().timestampType() == TimestampType.LOG_APPEND_TIME;
        this.logAppendTimeBatch = batch.timestampType() == TimestampType.LOG_APPEND_TIME;
    }

    @Nullable
    ValidatedRecords over(RecordInput records, boolean compressed, ValidationBudget budget) throws IOException {
        RecordCursor cursor = new RecordCursor(records);
        try {
            return over(cursor, compressed, budget.leftBytes(), budget);
        } finally {
            inflatedBytes = cursor.inflatedBytes();
            workBytes = compressed ? inflatedBytes : inflatedBytes / ValidationBudget.UNCOMPRESSED_FRACTION;
            budget.done(workBytes);
        }
    }

    private @Nullable ValidatedRecords over(
            RecordCursor cursor, boolean compressed, long maxBudgetBytes, ValidationBudget budget) throws IOException {
        int maxBodyBytes = compressed ? settings.messages().maxDecompressedBytes() : Integer.MAX_VALUE;
        long maxInflatedBytes =
                (long) INFLATION_MAX * Math.max(settings.messages().maxBytes(), INFLATION_BASE_BYTES);
        long baseTimestamp = ((DefaultRecordBatch) batch).baseTimestamp();
        int count = batch.countOrNull();
        int previousDelta = -1;
        for (int index = 0; index < count; index++) {
            cursor.begin(maxBodyBytes);
            if (compressed && cursor.inflatedBytes() + cursor.bodyBytes > maxInflatedBytes) {
                return ValidatedRecords.refused(
                        Errors.MESSAGE_TOO_LARGE, "the batch inflates to more than " + maxInflatedBytes + " bytes");
            }
            if (compressed && cursor.inflatedBytes() + cursor.bodyBytes > maxBudgetBytes) {
                return budget.tooMuch();
            }
            cursor.finish();
            long timestamp = logAppendTimeBatch ? batch.maxTimestamp() : baseTimestamp + cursor.timestampDelta;
            if (timestamp > maxTimestamp) {
                maxTimestamp = timestamp;
            }
            inSequence &= cursor.offsetDelta == index;
            if (!isPlaced) {
                check(index, cursor.hasKey, timestamp);
            } else if (cursor.offsetDelta <= previousDelta
                    || cursor.offsetDelta > batch.lastOffset() - batch.baseOffset()) {
                bad(index, "its offset is out of order, or outside its batch");
            }
            previousDelta = cursor.offsetDelta;
        }
        cursor.expectEnd();
        return badCount == 0 ? null : refusal();
    }

    private void check(int index, boolean hasKey, long timestamp) {
        if (!hasKey && settings.compaction().compact()) {
            bad(index, "a compacted topic refuses records without a key");
        } else if (!logAppendTimeTopic && timestamp != RecordBatch.NO_TIMESTAMP && !batch.isControlBatch()) {
            // A marker has the time of its transaction's end, and must be written however late it comes.
            long ageMs = nowMs - timestamp;
            if (ageMs > settings.messages().timestampBeforeMaxMs()
                    || -ageMs > settings.messages().timestampAfterMaxMs()) {
                badTimestamp = true;
                bad(index, badRecords.size() < BatchValidator.BAD_RECORDS_MAX ? outsideWindow(timestamp) : "");
            }
        } else if (logAppendTimeBatch) {
            badTimestamp = true;
            bad(index, "a producer may not set the timestamp type LogAppendTime");
        }
    }

    private String outsideWindow(long timestamp) {
        String distance = timestamp > nowMs
                ? "message.timestamp.after.max.ms=" + settings.messages().timestampAfterMaxMs() + " ahead of"
                : "message.timestamp.before.max.ms=" + settings.messages().timestampBeforeMaxMs() + " behind";
        return "timestamp " + toSeconds(timestamp) + " is over " + distance + " the broker's clock, "
                + toSeconds(nowMs);
    }

    private static Instant toSeconds(long wallMs) {
        return Instant.ofEpochSecond(Math.floorDiv(wallMs, 1_000));
    }

    private void bad(int index, String message) {
        badCount++;
        if (badRecords.size() < BatchValidator.BAD_RECORDS_MAX) {
            badRecords.add(new BadRecord(index, message));
        }
    }

    private ValidatedRecords refusal() {
        return ValidatedRecords.refused(
                badTimestamp ? Errors.INVALID_TIMESTAMP : Errors.INVALID_RECORD,
                badCount + " of the batch's records are refused, the first (record "
                        + badRecords.get(0).index() + "): "
                        + badRecords.get(0).message(),
                badRecords);
    }
}
