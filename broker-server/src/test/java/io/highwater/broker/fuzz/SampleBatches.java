package io.highwater.broker.fuzz;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.zip.CRC32;
import java.util.zip.CRC32C;
import java.util.zip.Checksum;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Good batches, and good checksums for bad ones. */
public final class SampleBatches {
    /** The time of the first record. */
    public static final long TIME_MS = 1_700_000_000_000L;

    private static final int CRC_AT = 17;
    private static final int LEGACY_CRC_AT = 12;

    private SampleBatches() {}

    /** The offsets 0 to 11: plain, compressed and idempotent batches, an aborted and a committed transaction. */
    static List<MemoryRecords> batches() {
        return List.of(
                MemoryRecords.withRecords(0, Compression.NONE, 0, records(0)),
                MemoryRecords.withTransactionalRecords(2, Compression.NONE, 7, (short) 0, 0, 0, records(2)),
                MemoryRecords.withRecords(4, Compression.gzip().build(), 0, records(4)),
                marker(6, ControlRecordType.ABORT),
                MemoryRecords.withIdempotentRecords(7, Compression.NONE, 8, (short) 0, 0, 1, records(7)),
                MemoryRecords.withTransactionalRecords(9, Compression.NONE, 7, (short) 0, 2, 1, records(9)),
                marker(11, ControlRecordType.COMMIT));
    }

    /** Two segments that begin at offset 0: one of {@link #batches}, and one in the old formats. */
    public static List<Input> segments() {
        SimpleRecord old = new SimpleRecord(TIME_MS, new byte[] {1}, new byte[] {2});
        List<MemoryRecords> legacy = List.of(
                MemoryRecords.withRecords(RecordBatch.MAGIC_VALUE_V0, 0, Compression.NONE, old),
                MemoryRecords.withRecords(RecordBatch.MAGIC_VALUE_V1, 1, Compression.NONE, old),
                MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V1, 2, Compression.snappy().build(), old, old));
        return List.of(new Input(0, joined(batches())), new Input(1, joined(legacy)));
    }

    static SimpleRecord[] records(long offset) {
        byte[] text = "text".getBytes(StandardCharsets.UTF_8);
        return new SimpleRecord[] {
            new SimpleRecord(TIME_MS + offset, text, text, new Header[] {new RecordHeader("name", text)}),
            new SimpleRecord(TIME_MS + offset + 1, text, null)
        };
    }

    public static byte[] joined(List<MemoryRecords> batches) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        batches.forEach(batch -> all.writeBytes(Utils.toArray(batch.buffer())));
        return all.toByteArray();
    }

    public static byte[] compressed(byte[] bytes, CompressionType codec) throws IOException {
        ByteBufferOutputStream output = new ByteBufferOutputStream(bytes.length);
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(output, RecordBatch.MAGIC_VALUE_V2)) {
            out.write(bytes);
        }
        return Utils.toArray(output.buffer().flip());
    }

    /** The input's bytes with the right checksum in each batch, except in the variants from 128 on. */
    public static byte[] mended(Input input) {
        return input.variant() < 128 ? mended(input.bytes()) : input.bytes();
    }

    static byte[] mended(byte[] batches) {
        ByteBuffer bytes = ByteBuffer.wrap(batches);
        int at = 0;
        while (batches.length - at >= CRC_AT + Integer.BYTES) {
            long end = (long) at + Records.LOG_OVERHEAD + bytes.getInt(at + Records.SIZE_OFFSET);
            if (end < at + CRC_AT + Integer.BYTES || end > batches.length) {
                break;
            }
            boolean isLegacy = batches[at + Records.MAGIC_OFFSET] < RecordBatch.MAGIC_VALUE_V2;
            int checkedFrom = at + (isLegacy ? LEGACY_CRC_AT : CRC_AT) + Integer.BYTES;
            Checksum checksum = isLegacy ? new CRC32() : new CRC32C();
            checksum.update(batches, checkedFrom, (int) end - checkedFrom);
            bytes.putInt(checkedFrom - Integer.BYTES, (int) checksum.getValue());
            at = (int) end;
        }
        return batches;
    }

    private static MemoryRecords marker(long offset, ControlRecordType type) {
        return MemoryRecords.withEndTransactionMarker(
                offset, TIME_MS + offset, 1, 7, (short) 0, new EndTransactionMarker(type, 0));
    }
}
