package io.highwater.broker.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * What a line says of a record.
 *
 * @param isUncommitted whether it was saved from a transaction that is not known to be committed
 */
@SuppressWarnings("ArrayRecordComponent") // only handed to the producer
record LineRecord(
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers,
        @Nullable Long timestamp,
        boolean isUncommitted) {
    static LineRecord of(String key, String value) {
        return new LineRecord(
                key.isEmpty() ? null : key.getBytes(UTF_8), value.getBytes(UTF_8), List.of(), null, false);
    }

    long sizeBytes() {
        long size = lengthOf(key) + lengthOf(value);
        for (Header header : headers) {
            size += header.key().length() + lengthOf(header.value());
        }
        return size;
    }

    private static long lengthOf(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
