package io.highwater.testkit;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A record of a topic, as {@link HighwaterTestCluster#records} returns it. Text is read as UTF-8. */
public final class TestRecord {
    private final ConsumerRecord<byte @Nullable [], byte @Nullable []> record;

    TestRecord(ConsumerRecord<byte @Nullable [], byte @Nullable []> record) {
        this.record = record;
    }

    /** The index of its partition. */
    public int partition() {
        return record.partition();
    }

    /** Its offset in that partition. */
    public long offset() {
        return record.offset();
    }

    /** In milliseconds since 1970. */
    public long timestamp() {
        return record.timestamp();
    }

    /** Null if it has no key. */
    public @Nullable String key() {
        return text(record.key());
    }

    /** Null for a tombstone. */
    public @Nullable String value() {
        return text(record.value());
    }

    /** Null if it has no key. */
    public byte @Nullable [] keyBytes() {
        return record.key();
    }

    /** Null for a tombstone. */
    public byte @Nullable [] valueBytes() {
        return record.value();
    }

    /** Of several headers with one name, the last. */
    public Map<String, @Nullable String> headers() {
        Map<String, @Nullable String> headers = new LinkedHashMap<>();
        for (Header header : record.headers()) {
            headers.put(header.key(), text(header.value()));
        }
        return Collections.unmodifiableMap(headers);
    }

    @Override
    public String toString() {
        return record.topic() + "-" + partition() + " at " + offset() + ": " + (key() == null ? "" : key() + " = ")
                + value();
    }

    private static @Nullable String text(byte @Nullable [] bytes) {
        return bytes == null ? null : new String(bytes, StandardCharsets.UTF_8);
    }
}
