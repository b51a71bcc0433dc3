package io.highwater.storage.segment;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.CorruptRecordException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.Test;

class BatchIteratorTest {
    @Test
    void eachLengthThatIsTooShortForAHeaderIsCorrupt() {
        for (int length = 0; length < BatchHeader.SIZE - BatchHeader.LENGTH_OVERHEAD; length++) {
            ByteBuffer bytes = ByteBuffer.allocate(100)
                    .putLong(0)
                    .putInt(length)
                    .putInt(0)
                    .put((byte) 2)
                    .rewind();

            assertThatThrownBy(new BatchIterator(MemoryRecords.readableRecords(bytes))::next)
                    .as("length %d", length)
                    .isInstanceOf(CorruptRecordException.class);
        }
    }
}
