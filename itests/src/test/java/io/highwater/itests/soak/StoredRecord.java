package io.highwater.itests.soak;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.jspecify.annotations.Nullable;

/**
 * What compaction leaves unchanged of a record that it keeps.
 *
 * @param value {@code COMMIT} or {@code ABORT} for a marker; otherwise one character for each byte
 */
record StoredRecord(int leaderEpoch, long producerId, short producerEpoch, long timestamp, String key, String value) {
    static StoredRecord of(RecordBatch batch, Record record) {
        return new StoredRecord(
                batch.partitionLeaderEpoch(),
                batch.producerId(),
                batch.producerEpoch(),
                record.timestamp(),
                text(record.key()),
                batch.isControlBatch() ? ControlRecordType.parse(record.key()).name() : text(record.value()));
    }

    @Override
    public String toString() {
        return "leader epoch %d, producer %d/%d, time %d, %s=%s"
                .formatted(leaderEpoch, producerId, producerEpoch, timestamp, key, value)
                .replaceAll("[^ -~]", ".");
    }

    private static String text(@Nullable ByteBuffer bytes) {
        return bytes == null
                ? "null"
                : StandardCharsets.ISO_8859_1.decode(bytes).toString();
    }
}
