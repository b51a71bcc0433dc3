package io.highwater.storage.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.ByteBuffer;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.DefaultRecordBatch;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class TransactionMarkerTest {
    private static final int ATTRIBUTES_AT = 21;

    @Test
    void anyChangedByteGivesAMarkerOrAnInvalidRecord() {
        for (int at = ATTRIBUTES_AT; at < marker().limit(); at++) {
            for (int value = 0; value < 256; value++) {
                ByteBuffer changed = marker().put(at, (byte) value);

                Throwable thrown = catchThrowable(() -> read(changed));

                if (thrown != null) {
                    assertThat(thrown).as("%d at byte %d", value, at).isInstanceOf(InvalidRecordException.class);
                }
            }
        }
    }

    @Test
    void theCountOfACompressedBatchIsNotBelieved() {
        ByteBuffer bytes = marker().putInt(DefaultRecordBatch.RECORDS_COUNT_OFFSET, Integer.MAX_VALUE);
        bytes.putShort(ATTRIBUTES_AT, (short) (bytes.getShort(ATTRIBUTES_AT) | CompressionType.GZIP.id));

        assertThatThrownBy(() -> read(bytes))
                .isInstanceOf(InvalidRecordException.class)
                .hasMessageContaining("compressed");
    }

    private static void read(ByteBuffer batch) {
        TransactionMarker.of(MemoryRecords.readableRecords(batch).firstBatch());
    }

    private static ByteBuffer marker() {
        return MemoryRecords.withEndTransactionMarker(
                        0, 0, 0, 7, (short) 0, new EndTransactionMarker(ControlRecordType.ABORT, 0))
                .buffer();
    }
}
