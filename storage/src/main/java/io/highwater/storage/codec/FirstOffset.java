package io.highwater.storage.codec;

import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.AbstractLegacyRecordBatch;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * {@link RecordBatch#baseOffset} for a batch in memory that may be bad. In the formats before version 2, only the first
 * record has that offset. Kafka decompresses all records to find it, and allocates each length that it reads.
 */
public final class FirstOffset {
    private FirstOffset() {}

    /**
     * Reads only the header, unless the batch is old and compressed.
     *
     * @throws CorruptRecordException if the records cannot be read
     * @throws CodecUnavailableException if their codec does not work
     */
    public static long of(RecordBatch batch) {
        if (!(batch instanceof AbstractLegacyRecordBatch old)) {
            return batch.baseOffset();
        }
        Codecs.requireForRecords(old);
        try {
            if (old.isCompressed()) {
                checkLengths(old);
            }
            return old.baseOffset();
        } catch (IOException | RuntimeException e) {
            throw new CorruptRecordException(
                    "the records of the batch that ends at offset " + old.lastOffset() + " cannot be read: " + e, e);
        }
    }

    /** Each record is an offset, a length, and as many bytes. */
    private static void checkLengths(AbstractLegacyRecordBatch batch) throws IOException {
        ByteBuffer compressed = Objects.requireNonNull(batch.value(), "there are none");
        if (batch.compressionType() == CompressionType.SNAPPY) {
            SnappyFraming.check(compressed.duplicate());
        }
        try (DataInputStream records = new DataInputStream(Compression.of(batch.compressionType())
                .build()
                .wrapForInput(compressed, batch.magic(), BufferSupplier.NO_CACHING))) {
            while (records.read() >= 0) {
                records.skipNBytes(Long.BYTES - 1L);
                records.skipNBytes(records.readInt());
            }
        }
    }
}
