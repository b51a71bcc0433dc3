package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * What a line says of a record.
 *
 * @param timestamp null if the line names none, and -1 if it says that the record has none
 * @param isUncommitted whether it was saved from a transaction that is not known to be committed
 */
@SuppressWarnings("ArrayRecordComponent") // only handed to the producer
public record LineRecord(
        byte @Nullable [] key,
        byte @Nullable [] value,
        List<Header> headers,
        @Nullable Long timestamp,
        Origin origin,
        boolean isUncommitted,
        Meaning keyAs,
        Meaning valueAs) {
    static LineRecord of(String key, byte[] value) {
        return new LineRecord(
                key.isEmpty() ? null : key.getBytes(UTF_8),
                value,
                List.of(),
                null,
                Origin.NONE,
                false,
                Meaning.TYPED,
                Meaning.TYPED);
    }

    /** With this key unless it has one, with more headers, and if asked with null for an empty value. */
    public LineRecord with(@Nullable String otherKey, List<Header> more, boolean emptyIsNull) {
        boolean getsKey = key == null && keyAs.json() == null;
        return new LineRecord(
                getsKey && otherKey != null ? otherKey.getBytes(UTF_8) : key,
                emptyIsNull && lengthOf(value) == 0 ? null : value,
                more.isEmpty()
                        ? headers
                        : Stream.concat(headers.stream(), more.stream()).toList(),
                timestamp,
                origin,
                isUncommitted,
                getsKey ? Meaning.TYPED : keyAs,
                valueAs);
    }

    /** Whether it was saved from a topic, and not written by hand. */
    boolean isCopy() {
        return origin.offset() != null;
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
