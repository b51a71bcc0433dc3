package io.highwater.storage.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FirstOffsetTest {
    private static final int ATTRIBUTES_AT = 17;
    private static final int SNAPPY_HEADER_BYTES = 16;

    @ParameterizedTest
    @ValueSource(strings = {"none", "gzip", "snappy", "lz4"})
    void eachFormatHasIt(String codec) {
        SimpleRecord large = new SimpleRecord(0, new byte[100_000]);
        for (byte magic = 0; magic <= RecordBatch.CURRENT_MAGIC_VALUE; magic++) {
            MemoryRecords records =
                    MemoryRecords.withRecords(magic, 5, Compression.of(codec).build(), large, large);

            assertThat(FirstOffset.of(records.batches().iterator().next())).isEqualTo(5);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"gzip", "snappy", "lz4"})
    void theLengthOfARecordIsNotBelieved(String name) throws IOException {
        CompressionType codec = CompressionType.forName(name);
        byte[] record = ByteBuffer.allocate(40)
                .putLong(0)
                .putInt(Integer.MAX_VALUE - 100)
                .array();

        assertCorrupt(codec.id, compressed(record, codec));
    }

    @Test
    void norIsThatOfASnappyFrame() throws IOException {
        byte[] stream = compressed(new byte[40], CompressionType.SNAPPY);
        ByteBuffer.wrap(stream).putInt(SNAPPY_HEADER_BYTES, Integer.MAX_VALUE);

        assertCorrupt(CompressionType.SNAPPY.id, stream);
    }

    @Test
    void aCodecThatDoesNotExistIsDamage() {
        assertCorrupt((byte) 5, new byte[40]);
    }

    private static void assertCorrupt(byte codec, byte[] value) {
        ByteBuffer bytes = MemoryRecords.withRecords(
                        RecordBatch.MAGIC_VALUE_V1, 5, Compression.NONE, new SimpleRecord(0, value))
                .buffer()
                .put(ATTRIBUTES_AT, codec);
        RecordBatch batch =
                MemoryRecords.readableRecords(bytes).batches().iterator().next();

        assertThatThrownBy(() -> FirstOffset.of(batch)).isInstanceOf(CorruptRecordException.class);
    }

    private static byte[] compressed(byte[] bytes, CompressionType codec) throws IOException {
        ByteBufferOutputStream output = new ByteBufferOutputStream(100);
        try (OutputStream out = Compression.of(codec).build().wrapForOutput(output, RecordBatch.MAGIC_VALUE_V1)) {
            out.write(bytes);
        }
        return Utils.toArray(output.buffer().flip());
    }
}
