package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Where a line says that its record was. Each part is null if the line does not say.
 *
 * @param partitions how many its topic had
 */
public record Origin(
        @Nullable String topic,
        @Nullable Integer partition,
        @Nullable Integer partitions,
        @Nullable Long offset) {
    static final Origin NONE = new Origin(null, null, null, null);

    /** Where the record was that a share group's dead letter stands for. Null if these are not a dead letter's headers. */
    public static @Nullable Origin ofDeadLetter(List<Header> headers) {
        String topic = last(headers, "__dlq.errors.topic");
        if (topic == null) {
            return null;
        }
        String partition = String.valueOf(last(headers, "__dlq.errors.partition"));
        String offset = String.valueOf(last(headers, "__dlq.errors.offset"));
        return new Origin(
                topic,
                partition.matches("\\d{1,9}") ? Integer.valueOf(partition) : null,
                null,
                offset.matches("\\d{1,18}") ? Long.valueOf(offset) : null);
    }

    /** The text of the last header of this name that has a value. */
    public static @Nullable String last(List<Header> headers, String name) {
        String found = null;
        for (Header header : headers) {
            if (header.key().equals(name) && header.value() != null) {
                found = new String(header.value(), UTF_8);
            }
        }
        return found;
    }
}
