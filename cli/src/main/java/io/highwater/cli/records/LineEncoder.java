package io.highwater.cli.records;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.highwater.broker.boot.StartRefusedException;
import io.highwater.console.schema.JsonInput;
import io.highwater.console.schema.RecordEncoder;
import io.highwater.console.schema.SchemaRegistry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** Encodes the keys and values that {@code produce} writes, where a registry has a schema for them. For one thread. */
public final class LineEncoder implements AutoCloseable {
    private static final String AS_IT_IS = "; --set schema.registry.url= writes it as it is";

    private final SchemaRegistry registry;
    private final RecordEncoder encoder;
    private final @Nullable String valueSchema;

    private LineEncoder(SchemaRegistry registry, ChosenTopic topic, @Nullable String valueSchema, Shell shell) {
        this.registry = registry;
        this.encoder = new RecordEncoder(registry, topic.name(), isKey -> newest(topic, isKey, shell));
        this.valueSchema = valueSchema;
    }

    /**
     * Null unless the option or the client's settings name a registry.
     *
     * @param valueSchema for the values whose lines name none; null for the newest of the topic
     */
    public static @Nullable LineEncoder of(
            ChosenTopic topic, @Nullable String url, @Nullable String valueSchema, Shell shell) {
        SchemaRegistry registry = topic.registry(url, SchemaRegistry.Use.ENCODING);
        if (registry == null && valueSchema != null) {
            throw new StartRefusedException("--schema needs --schema-registry, or schema.registry.url");
        }
        return registry == null ? null : new LineEncoder(registry, topic, valueSchema, shell);
    }

    private static List<RecordEncoder.Stored> newest(ChosenTopic topic, boolean isKey, Shell shell) throws IOException {
        var records = NewestRecords.of(topic);
        if (records == null) {
            shell.note(
                    "new lines get Confluent's framing, because this user may not read how the topic's records are framed");
            return List.of();
        }
        return records.stream()
                .filter(record -> (isKey ? record.key() : record.value()) != null)
                .map(record -> new RecordEncoder.Stored(
                        isKey ? record.key() : record.value(), LineDecoder.headersOf(record.headers())))
                .toList();
    }

    /** Fails if the record needs a registry. */
    static LineRecord withoutRegistry(LineRecord record) throws IOException {
        if (record.keyAs().json() != null || record.valueAs().json() != null) {
            throw new IOException(
                    "it has JSON to encode, as after a change of its field \"decoded\", and that needs --schema-registry."
                            + " Otherwise a key or value must be a string, null or {\"base64\":\"...\"}, and \"decoded\" unchanged or absent");
        }
        return record;
    }

    /** Fails with what is wrong with the line. */
    LineRecord encode(LineRecord record) throws IOException {
        RecordEncoder.Part key = encode(true, record.key(), record.keyAs(), record);
        RecordEncoder.Part value = encode(false, record.value(), record.valueAs(), record);
        if (key == null && value == null) {
            return record;
        }
        List<Header> headers = new ArrayList<>(record.headers());
        replaceHeaders(headers, key);
        replaceHeaders(headers, value);
        return new LineRecord(
                key == null ? record.key() : key.bytes(),
                value == null ? record.value() : value.bytes(),
                headers,
                record.timestamp(),
                record.origin(),
                record.isUncommitted(),
                Meaning.BYTES,
                Meaning.BYTES);
    }

    private static void replaceHeaders(List<Header> headers, RecordEncoder.@Nullable Part part) {
        if (part != null) {
            headers.removeIf(header -> part.staleHeaders().contains(header.key()));
            part.headers().forEach((name, value) -> headers.add(new RecordHeader(name, Utils.toArray(value))));
        }
    }

    /** Null if the bytes stay as they are. */
    private RecordEncoder.@Nullable Part encode(
            boolean isKey, byte @Nullable [] bytes, Meaning meaning, LineRecord record) throws IOException {
        String name = isKey ? "the key" : "the value";
        String schema = meaning.schema() != null || isKey ? meaning.schema() : valueSchema;
        var stored = bytes == null ? null : new RecordEncoder.Stored(bytes, LineDecoder.headersOf(record.headers()));
        try {
            if (meaning.json() != null) {
                return encoder.encode(isKey, meaning.json(), schema, stored);
            } else if (stored == null || !meaning.isText() || encoder.isEncoded(isKey, stored)) {
                return null;
            }
            String subject = schema == null ? subjectOf(isKey) : schema;
            if (subject == null) {
                return null;
            } else if (meaning.form() == Meaning.Form.SAVED_TEXT) {
                throw new IOException("it is plain text, although the topic has the schema " + subject
                        + ". Put its JSON into \"decoded\" to encode it" + AS_IT_IS);
            }
            return encoder.encode(isKey, jsonOf(stored.bytes(), subject), schema, null);
        } catch (IOException e) {
            throw new IOException(name + " cannot be encoded: " + e.getMessage(), e);
        }
    }

    private @Nullable String subjectOf(boolean isKey) throws IOException {
        try {
            return encoder.subject(isKey);
        } catch (IOException e) {
            throw new IOException(e.getMessage() + AS_IT_IS, e);
        }
    }

    private static JsonNode jsonOf(byte[] bytes, String subject) throws IOException {
        String text = JsonLines.text(bytes);
        try {
            return JsonInput.read(text == null ? "" : text.startsWith("\uFEFF") ? text.substring(1) : text);
        } catch (JsonProcessingException e) {
            throw new IOException(
                    "the schema " + subject + " needs JSON, in which a string has quotes (" + JsonLines.reasonOf(e)
                            + ")" + AS_IT_IS,
                    e);
        }
    }

    @Override
    public void close() {
        registry.close();
    }
}
