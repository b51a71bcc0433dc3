package io.highwater.itests.lifecycle;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.jspecify.annotations.Nullable;

/**
 * A record that was sent. Its value is computed from its id, so that damage is found.
 *
 * @param id unique; sent as a header
 * @param valueBytes length of its value, or {@link Batch#TOMBSTONE}
 * @param mayRepeat whether it may be stored twice, after a retry without idempotence
 */
record SentRecord(
        String id,
        String key,
        int valueBytes,
        long timestampMs,
        boolean mayRepeat,
        @Nullable ExpectedTransaction transaction) {
    private static final int MOST_OVERHEAD_BYTES = 100;

    /** A marker, and its repetition by a new coordinator. */
    static final int MARKERS_BYTES = 200;

    private static final String ID = "id";

    static String idOf(ConsumerRecord<?, ?> read) {
        return new String(read.headers().lastHeader(ID).value(), StandardCharsets.UTF_8);
    }

    byte @Nullable [] value() {
        if (isTombstone()) {
            return null;
        }
        byte[] pattern = id.getBytes(StandardCharsets.UTF_8);
        byte[] value = new byte[valueBytes];
        for (int i = 0; i < value.length; i++) {
            value[i] = (byte) (pattern[i % pattern.length] + i / pattern.length);
        }
        return value;
    }

    ProducerRecord<String, byte[]> toProducerRecord(TopicPartition partition) {
        return new ProducerRecord<>(
                partition.topic(), partition.partition(), timestampMs, key, value(), List.of(header()));
    }

    SimpleRecord toSimpleRecord() {
        return new SimpleRecord(timestampMs, key.getBytes(StandardCharsets.UTF_8), value(), new Header[] {header()});
    }

    private Header header() {
        return new RecordHeader(ID, id.getBytes(StandardCharsets.UTF_8));
    }

    boolean hasContentOf(ConsumerRecord<String, byte[]> read) {
        return key.equals(read.key()) && timestampMs == read.timestamp() && Arrays.equals(value(), read.value());
    }

    boolean isTombstone() {
        return valueBytes == Batch.TOMBSTONE;
    }

    /** Whether consumers with {@code read_committed} get it. */
    boolean isVisible() {
        return transaction == null || transaction.isCommitted();
    }

    boolean isInOpenTransaction() {
        return transaction != null && transaction.isOpen();
    }

    /** Largest size that it can have in a log, in its own batch and its own transaction. */
    int maxBytes() {
        return valueBytes
                + id.length()
                + key.length()
                + MOST_OVERHEAD_BYTES
                + (transaction == null ? 0 : MARKERS_BYTES);
    }
}
