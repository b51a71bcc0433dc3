package io.highwater.storage.validation;

import io.highwater.storage.codec.CodecUnavailableException;
import io.highwater.storage.codec.Codecs;
import io.highwater.storage.log.AppendOrigin;
import io.highwater.storage.log.FetchedRecords;
import io.highwater.storage.log.LogSettings;
import io.highwater.storage.log.PreparedBatch;
import io.highwater.storage.log.ValidatedRecords;
import io.highwater.storage.segment.BatchHeader;
import io.highwater.storage.segment.BatchIterator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.MutableRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * Checks a batch before the partition's lock is taken, and prepares it: under the lock only offset and leader epoch
 * have to be set. Stateless; any thread. Hot: a batch that keeps its codec is read once for its checksum and once
 * record by record, and nothing is allocated per record.
 *
 * <p>May change the sender's bytes in place, even if the batch is refused.
 */
public final class BatchValidator {
    /** At most this many bad records are listed; more are only counted. */
    public static final int BAD_RECORDS_MAX = 1000;

    /** Batches that bring their offsets have a producer id from here on. Clusters count theirs up from 0. */
    public static final long FIRST_PLACING_PRODUCER_ID = 1L << 61;

    private static final byte MAGIC = RecordBatch.MAGIC_VALUE_V2;

    private final RecordDecompressor source;

    /** One validator serves all partitions. */
    public BatchValidator() {
        this(new RecordDecompressor());
    }

    BatchValidator(RecordDecompressor source) {
        this.source = source;
    }

    /**
     * Checks the records of one partition's append, as far as the budget allows.
     *
     * @param records exactly one complete batch, or several that bring their offsets; an incomplete one behind is ignored
     * @param settings of the topic
     * @param origin only a coordinator may write control batches
     * @param nowMs the broker's time: CreateTime is compared with it, LogAppendTime is set to it
     */
    public ValidatedRecords validate(
            MemoryRecords records, LogSettings settings, AppendOrigin origin, long nowMs, ValidationBudget budget) {
        try {
            Iterator<MutableRecordBatch> batches = new BatchIterator(records);
            if (!batches.hasNext()) {
                return refused("the records hold no complete batch");
            }
            if (origin.placing() != null) {
                return checkPlaced(records.buffer().slice(), batches, settings, origin, budget);
            }
            MutableRecordBatch batch = batches.next();
            ValidatedRecords refusal = checkBytes(batch, settings, origin);
            if (refusal == null && batches.hasNext()) {
                refusal = refused("the records hold more than one batch");
            }
            if (refusal == null && origin.isClient()) {
                refusal = checkHeader(batch);
            }
            return refusal != null ? refusal : checkRecords(sliceOf(records, batch), batch, settings, nowMs, budget);
        } catch (CorruptRecordException e) {
            return ValidatedRecords.refused(Errors.CORRUPT_MESSAGE, String.valueOf(e.getMessage()));
        } catch (CodecUnavailableException e) {
            return ValidatedRecords.refused(Errors.UNKNOWN_SERVER_ERROR, String.valueOf(e.getMessage()));
        }
    }

    private static @Nullable ValidatedRecords checkBytes(
            MutableRecordBatch batch, LogSettings settings, AppendOrigin origin) {
        if (batch.magic() != MAGIC) {
            return refused("the batch has magic " + batch.magic() + ", not " + MAGIC);
        }
        if (origin.isClient() && origin.placing() == null && batch.baseOffset() != 0) {
            return refused("the base offset of a produced batch is 0, not " + batch.baseOffset());
        }
        // A marker is small, and must be written whatever a topic's limit has become: its transaction cannot end
        // without.
        boolean isMarker = !origin.isClient() && batch.isControlBatch();
        if (!isMarker && batch.sizeInBytes() > settings.messages().maxBytes()) {
            return tooLarge(batch.sizeInBytes(), settings);
        }
        if (!batch.isValid()) {
            return ValidatedRecords.refused(
                    Errors.CORRUPT_MESSAGE,
                    "the checksum of the batch does not match its bytes (stored " + batch.checksum() + ")");
        }
        return null;
    }

    private static @Nullable ValidatedRecords checkHeader(MutableRecordBatch batch) {
        long countByOffsets = batch.lastOffset() - batch.baseOffset() + 1;
        int count = batch.countOrNull();
        if (countByOffsets <= 0) {
            return refused("the last offset of the batch lies before its first");
        }
        if (count <= 0) {
            return refused("the batch declares " + count + " records");
        }
        if (count != countByOffsets) {
            return refused("the batch declares " + count + " records and offsets for " + countByOffsets);
        }
        if (batch.isControlBatch()) {
            return refused("a producer may not write control batches");
        }
        if (batch.hasProducerId() && batch.baseSequence() < 0) {
            return refused("the batch of producer " + batch.producerId() + " has the sequence " + batch.baseSequence());
        }
        return null;
    }

    /** They stay as they are, with their codecs, their timestamps and the gaps within them. */
    private ValidatedRecords checkPlaced(
            ByteBuffer bytes,
            Iterator<MutableRecordBatch> batches,
            LogSettings settings,
            AppendOrigin origin,
            ValidationBudget budget) {
        long first = BatchHeader.baseOffset(bytes, 0);
        long next = first;
        long maxTimestampMs = RecordBatch.NO_TIMESTAMP;
        int position = 0;
        while (batches.hasNext()) {
            MutableRecordBatch batch = batches.next();
            ValidatedRecords refusal = checkBytes(batch, settings, origin);
            if (refusal == null) {
                refusal = checkPlacedHeader(batch, first, next);
            }
            if (refusal != null) {
                return refusal;
            }
            RecordChecks checks = RecordChecks.ofPlaced(batch, settings);
            refusal = readRecords(bytes.slice(position, batch.sizeInBytes()), batch, checks, budget);
            if (refusal != null) {
                return refusal;
            }
            batch.setMaxTimestamp(batch.timestampType(), checks.maxTimestamp);
            maxTimestampMs = Math.max(maxTimestampMs, checks.maxTimestamp);
            next = batch.nextOffset();
            position += batch.sizeInBytes();
        }
        return ValidatedRecords.placed(
                new FetchedRecords(bytes.slice(0, position), first, next - 1, maxTimestampMs, false, null));
    }

    private static @Nullable ValidatedRecords checkPlacedHeader(MutableRecordBatch batch, long first, long next) {
        int count = batch.countOrNull();
        if (batch.baseOffset() != next || next < 0 || batch.nextOffset() <= next) {
            return refused(
                    "the offsets " + batch.baseOffset() + " to " + batch.lastOffset() + " do not go on at " + next);
        }
        if (batch.nextOffset() - first > Integer.MAX_VALUE) {
            return refused("the batches have more offsets than a segment may have");
        }
        if (count < 0) {
            return refused("the batch declares " + count + " records");
        }
        // No sequence is checked, so the batch must not change what the log knows of any real producer.
        boolean isOfCopy = batch.producerId() >= FIRST_PLACING_PRODUCER_ID
                && batch.producerEpoch() == 0
                && batch.baseSequence() >= 0;
        return isOfCopy
                        && !batch.isControlBatch()
                        && !batch.isTransactional()
                        && batch.deleteHorizonMs().isEmpty()
                ? null
                : refused(
                        "a batch that brings its offsets may have nothing of its source's producer, transaction or compaction");
    }

    private ValidatedRecords checkRecords(
            ByteBuffer buffer, MutableRecordBatch batch, LogSettings settings, long nowMs, ValidationBudget budget) {
        RecordChecks checks = RecordChecks.of(batch, settings, nowMs);
        ValidatedRecords refusal = readRecords(buffer, batch, checks, budget);
        return refusal != null
                ? refusal
                : prepare(buffer, batch, batch.compressionType(), settings, checks, nowMs, budget);
    }

    private @Nullable ValidatedRecords readRecords(
            ByteBuffer buffer, MutableRecordBatch batch, RecordChecks checks, ValidationBudget budget) {
        CompressionType codec;
        try {
            codec = batch.compressionType();
        } catch (IllegalArgumentException e) {
            return ValidatedRecords.refused(
                    Errors.UNSUPPORTED_COMPRESSION_TYPE, "the batch names a codec that does not exist");
        }
        Codecs.require(codec);
        try (RecordInput records = source.open(buffer, codec)) {
            return checks.over(records, codec != CompressionType.NONE, budget);
        } catch (InvalidRecordException e) {
            return refused(String.valueOf(e.getMessage()));
        } catch (IOException | KafkaException e) {
            return refused("the records cannot be decompressed: " + e.getMessage());
        }
    }

    private ValidatedRecords prepare(
            ByteBuffer buffer,
            MutableRecordBatch batch,
            CompressionType codec,
            LogSettings settings,
            RecordChecks checks,
            long nowMs,
            ValidationBudget budget) {
        TimestampType timestampType = settings.messages().timestampType();
        long maxTimestamp = timestampType == TimestampType.LOG_APPEND_TIME ? nowMs : checks.maxTimestamp;
        Compression wanted = settings.messages().compression();
        Compression target =
                wanted == null || batch.isControlBatch() ? Compression.of(codec).build() : wanted;
        if (target.type() == codec && checks.inSequence) {
            // Rewrites the checksum, and only when one of the two differs.
            batch.setMaxTimestamp(timestampType, maxTimestamp);
            return ValidatedRecords.accepted(new PreparedBatch(buffer, batch));
        }
        Codecs.require(target.type());
        long rebuildBytes = ValidationBudget.REWRITE_FACTOR * checks.inflatedBytes;
        if (budget.postpones(rebuildBytes)) {
            return ValidatedRecords.POSTPONED;
        }
        long maxBytes = Math.min(settings.messages().maxBytes(), budget.room().maxBytes());
        int capacity = BatchRewriter.capacity(checks, batch, target, maxBytes);
        if (!budget.room().tryTake(capacity)) {
            budget.done(-checks.workBytes); // the checks are repeated, and must count only once
            return ValidatedRecords.POSTPONED;
        }
        budget.done(rebuildBytes);
        try (RecordInput records = source.open(buffer, codec)) {
            BatchRewriter rebuild = new BatchRewriter(buffer, batch, target, capacity);
            ByteBuffer rebuilt = rebuild.from(records, timestampType, maxTimestamp);
            if (rebuilt != null) {
                return ValidatedRecords.accepted(new PreparedBatch(rebuilt, firstBatch(rebuilt)));
            }
            return maxBytes == settings.messages().maxBytes()
                    ? tooLarge(rebuild.sizeBytes(), settings)
                    : ValidatedRecords.refused(
                            Errors.MESSAGE_TOO_LARGE,
                            "with the codec " + target.type() + " the batch has more than " + maxBytes
                                    + " bytes, the limit for a rewritten batch on this heap; send it with that codec");
        } catch (IOException e) {
            throw new IllegalStateException("a batch that was read once could not be read again", e);
        }
    }

    private static ByteBuffer sliceOf(MemoryRecords records, MutableRecordBatch firstBatch) {
        ByteBuffer buffer = records.buffer();
        return buffer.slice(buffer.position(), firstBatch.sizeInBytes());
    }

    private static MutableRecordBatch firstBatch(ByteBuffer bytes) {
        return MemoryRecords.readableRecords(bytes.duplicate())
                .batches()
                .iterator()
                .next();
    }

    private static ValidatedRecords refused(String message) {
        return ValidatedRecords.refused(Errors.INVALID_RECORD, message);
    }

    private static ValidatedRecords tooLarge(long sizeBytes, LogSettings settings) {
        return ValidatedRecords.refused(
                Errors.MESSAGE_TOO_LARGE,
                "the batch has " + sizeBytes + " bytes; max.message.bytes is "
                        + settings.messages().maxBytes());
    }
}
