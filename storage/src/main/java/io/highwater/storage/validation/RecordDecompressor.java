package io.highwater.storage.validation;

import io.highwater.storage.codec.SnappyFraming;
import io.highwater.storage.codec.SpareBuffers;
import io.highwater.storage.codec.WholeRecords;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;

/**
 * Opens the records of a batch for reading, decompressed if necessary: as {@link WholeRecords}, or else through Kafka's
 * stream, which alone refuses bad bytes. A thread may have one open at a time, because it keeps one set of buffers.
 */
final class RecordDecompressor {
    private static final int READ_AHEAD_BYTES = 4096;

    private final ThreadLocal<byte[]> readAhead = ThreadLocal.withInitial(() -> new byte[READ_AHEAD_BYTES]);
    private final boolean alwaysStreams;

    RecordDecompressor() {
        this(false);
    }

    /** @param alwaysStreams for tests, which compare the two ways */
    RecordDecompressor(boolean alwaysStreams) {
        this.alwaysStreams = alwaysStreams;
    }

    /**
     * The records from their first byte.
     *
     * @throws IOException or {@link org.apache.kafka.common.KafkaException} if they cannot be read with that codec
     */
    RecordInput open(ByteBuffer batch, CompressionType codec) throws IOException {
        ByteBuffer records = batch.duplicate();
        records.position(DefaultRecordBatch.RECORD_BATCH_OVERHEAD);
        if (codec == CompressionType.NONE) {
            return RecordInput.of(records);
        }
        WholeRecords whole = alwaysStreams ? null : WholeRecords.decompress(records, codec);
        if (whole != null) {
            return RecordInput.of(whole);
        }
        if (codec == CompressionType.SNAPPY) {
            SnappyFraming.check(records.duplicate());
        }
        return RecordInput.of(
                Compression.of(codec).build().wrapForInput(records, RecordBatch.MAGIC_VALUE_V2, SpareBuffers.SHARED),
                readAhead.get());
    }
}
