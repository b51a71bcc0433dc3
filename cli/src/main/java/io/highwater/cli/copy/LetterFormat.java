package io.highwater.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.highwater.cli.records.Origin;
import java.math.BigInteger;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The headers by which a kind of dead letter names its original. Of several with one name, the last counts. */
enum LetterFormat {
    SHARE_GROUP("__dlq.errors.", "", "group"),
    CONNECT("__connect.errors.", "", "connector.name"),
    STREAMS("__streams.errors.", "", "group"),
    SPRING("kafka_dlt-", "original-", "original-consumer-group"),

    /** Spring's {@code @RetryableTopic}. */
    SPRING_RETRIES("kafka_", "original-", "dlt-original-consumer-group");

    /** Only Highwater's letters have it. */
    static final String TOPIC_ID = "__highwater.topic.id";

    private static final Pattern OF_SPRING = Pattern.compile("kafka_(dlt-|original-|exception-).*|retry_topic-.*");

    private final String prefix;
    private final String ofOriginal;
    private final String group;

    LetterFormat(String prefix, String ofOriginal, String group) {
        this.prefix = prefix;
        this.ofOriginal = prefix + ofOriginal;
        this.group = prefix + group;
    }

    /** An original may be a letter of another kind, whose headers come first. Null if these are no letter's headers. */
    static @Nullable LetterFormat of(List<Header> headers) {
        for (Header header : headers.reversed()) {
            for (LetterFormat format : values()) {
                if (header.key().equals(format.ofOriginal + "topic")) {
                    return format;
                }
            }
        }
        return null;
    }

    @Nullable
    String topic(List<Header> headers) {
        return Origin.last(headers, ofOriginal + "topic");
    }

    String group(List<Header> headers) {
        return Objects.requireNonNullElse(Origin.last(headers, group), "");
    }

    /** The original's partition, offset or timestamp; -1 if the letter does not say. */
    long number(List<Header> headers, String name) {
        byte[] value = headers.reversed().stream()
                .filter(header -> header.key().equals(ofOriginal + name) && header.value() != null)
                .map(Header::value)
                .findFirst()
                .orElse(new byte[0]);
        if (isSpring()) {
            return value.length == Integer.BYTES || value.length == Long.BYTES ? new BigInteger(value).longValue() : -1;
        }
        String text = new String(value, UTF_8);
        return text.matches("\\d{1,18}") ? Long.parseLong(text) : -1;
    }

    /** Spring serializes the key and value again, so their bytes can differ from the original's. */
    boolean isSpring() {
        return this == SPRING || this == SPRING_RETRIES;
    }

    /** Whether a letter of this kind adds a header of this name. */
    boolean adds(String name) {
        return isSpring() ? OF_SPRING.matcher(name).matches() : name.startsWith(prefix) || name.equals(TOPIC_ID);
    }
}
