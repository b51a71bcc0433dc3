package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Encodes the keys and values of one topic with the schemas of a registry. It registers nothing. One thread, which waits. */
public final class RecordEncoder {
    private static final Pattern GUID = Pattern.compile("\\p{XDigit}{8}(-\\p{XDigit}{4}){3}-\\p{XDigit}{12}");
    private static final int MAX_PINNED = 1_000;

    /**
     * A key or value.
     *
     * @param staleHeaders the names of those that describe the stored part, and not this one
     * @param headers those that it needs instead
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Part(byte[] bytes, List<String> staleHeaders, Map<String, ByteBuffer> headers) {}

    /** A key or value of a topic, with the headers of its record. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Stored(byte[] bytes, RecordDecoder.Headers headers) {}

    /** Gives the newest keys or values of the topic, the newest first. */
    public interface Newest {
        List<Stored> of(boolean isKey) throws IOException;
    }

    private final Newest newest;

    /** By whether they are for keys. */
    private final Map<Boolean, Optional<Stored>> models = new HashMap<>();

    private final SchemaRegistry registry;
    private final Lookup keySubject;
    private final Lookup valueSubject;
    private final RecordDecoder decoder;

    /** All lines of a run get the same schema, whatever is registered meanwhile. Empty for a subject that is missing. */
    private final Map<Lookup, Optional<SchemaLoader.Loaded>> pinned = new HashMap<>();

    /** @param registry for {@link SchemaRegistry.Use#ENCODING} */
    public RecordEncoder(SchemaRegistry registry, String topic, Newest newest) {
        this.registry = registry;
        this.newest = newest;
        this.keySubject = new Lookup(Lookup.subjectOf(topic, true), null);
        this.valueSubject = new Lookup(Lookup.subjectOf(topic, false), null);
        this.decoder = new RecordDecoder(registry, topic);
    }

    /** Its name; null if the registry has none for these parts. Fails if the registry does not say. */
    public @Nullable String subject(boolean isKey) throws IOException {
        Lookup subject = isKey ? keySubject : valueSubject;
        return find(subject).isPresent() ? subject.subject() : null;
    }

    /** Whether it fits a schema that it names itself. */
    public boolean isEncoded(boolean isKey, Stored part) {
        Decoded decoded = decoded(isKey, part);
        return decoded != null && decoded.json() != null;
    }

    /**
     * Fails with a clause if the value does not fit.
     *
     * @param schema an id, a GUID or a subject; null for that of the stored part, or else the newest of the topic
     * @param stored what the value was decoded from, if anything. Its frame is kept, and all of it if the value is unchanged
     */
    public Part encode(boolean isKey, JsonNode value, @Nullable String schema, @Nullable Stored stored)
            throws IOException {
        Decoded before = stored == null ? null : decoded(isKey, stored);
        byte[] json = before == null ? null : before.json();
        Lookup lookup = lookupOf(isKey, schema == null && before != null && json != null ? before.schema() : schema);
        SchemaLoader.Loaded loaded = find(lookup)
                .orElseThrow(() -> new IOException("the schema registry has no "
                        + (lookup.id() == null ? "subject " + Phrases.cut(lookup.subject()) : lookup.id())));
        SchemaFrame own = stored == null ? null : frameWith(loaded, isKey, stored);
        try {
            if (stored != null && json != null) {
                JsonNode original = JsonInput.read(new String(json, StandardCharsets.UTF_8));
                Edits edits = new Edits(original);
                if (own != null && !edits.areIn(value)) {
                    return new Part(stored.bytes, List.of(), Map.of());
                }
                edits.checkNumbers(value);
                if (own != null) {
                    loaded.format().checkEditable(original, own);
                }
            }
            return framed(isKey, value, loaded, own == null ? modelOf(isKey) : stored);
        } catch (IOException e) {
            throw new IOException("by " + loaded.id() + ", " + e.getMessage(), e);
        }
    }

    /** @param model whose readers must read this one too; null for Confluent's frame */
    private Part framed(boolean isKey, JsonNode value, SchemaLoader.Loaded loaded, @Nullable Stored model)
            throws IOException {
        SchemaFrame same = model == null ? null : frameWith(loaded, isKey, model);
        PayloadFormat.Encoded encoded = loaded.format().encode(value, same);
        List<String> names = SchemaFrame.Names.of(isKey).all();
        byte[] head = encoded.head();
        if (head == null) {
            int length = Objects.requireNonNull(same).payload().position();
            Map<String, ByteBuffer> headers = new LinkedHashMap<>();
            for (String name : names) {
                Optional.ofNullable(Objects.requireNonNull(model).headers.last(name))
                        .ifPresent(header -> headers.put(name, header));
            }
            return new Part(
                    ByteBuffer.allocate(length + encoded.payload().length)
                            .put(Objects.requireNonNull(model).bytes, 0, length)
                            .put(encoded.payload())
                            .array(),
                    names,
                    headers);
        }
        SchemaFrame other = model == null ? null : frameOf(isKey, model);
        if (loaded.id().guid() != null) {
            throw new IOException("a GUID fits only the header that it is from; name the schema by its id");
        } else if (other != null && other.id().kind() != SchemaId.Kind.USUAL) {
            throw new IOException(
                    "it would need Apicurio's global or long id, which can only be copied from a record with"
                            + " the same schema and message; correct the line of such a record instead");
        } else if (other != null) {
            head = loaded.format().headLike(other, value, head);
        }
        return new Part(
                ByteBuffer.allocate(1 + Integer.BYTES + head.length + encoded.payload().length)
                        .put((byte) 0)
                        .putInt(Math.toIntExact(loaded.id().number()))
                        .put(head)
                        .put(encoded.payload())
                        .array(),
                names,
                Map.of());
    }

    /** Apicurio serves two families of deserializers, which cannot read each other's frames. Only the topic shows which it has. */
    private @Nullable Stored modelOf(boolean isKey) throws IOException {
        if (registry.isApicurio() && !models.containsKey(isKey)) {
            models.put(
                    isKey,
                    newest.of(isKey).stream()
                            .filter(each -> isEncoded(isKey, each))
                            .findFirst());
        }
        return models.getOrDefault(isKey, Optional.empty()).orElse(null);
    }

    private @Nullable Decoded decoded(boolean isKey, Stored part) {
        return frameOf(isKey, part) == null
                ? null
                : decoder.decode(isKey, ByteBuffer.wrap(part.bytes), null, part.headers);
    }

    private static @Nullable SchemaFrame frameOf(boolean isKey, Stored part) {
        try {
            return SchemaFrame.of(isKey, ByteBuffer.wrap(part.bytes), part.headers);
        } catch (UndecodableException e) {
            return null; // a poison record
        }
    }

    private Lookup lookupOf(boolean isKey, @Nullable String schema) {
        Lookup own = isKey ? keySubject : valueSubject;
        if (schema == null) {
            return own;
        } else if (schema.matches("\\d{1,9}")) {
            return new Lookup(own.subject(), SchemaId.of(Long.parseLong(schema)));
        }
        return GUID.matcher(schema).matches()
                ? new Lookup(own.subject(), new SchemaId(SchemaId.Kind.USUAL, 0, UUID.fromString(schema)))
                : new Lookup(schema, null);
    }

    /** Null unless the stored part has this schema. */
    private @Nullable SchemaFrame frameWith(SchemaLoader.Loaded schema, boolean isKey, Stored stored) {
        SchemaFrame frame = frameOf(isKey, stored);
        try {
            return frame != null
                            && (frame.id().equals(schema.id())
                                    || find(new Lookup((isKey ? keySubject : valueSubject).subject(), frame.id()))
                                            .filter(its -> its.id().equals(schema.id()))
                                            .isPresent())
                    ? frame
                    : null;
        } catch (IOException e) {
            return null; // a poison record
        }
    }

    private Optional<SchemaLoader.Loaded> find(Lookup lookup) throws IOException {
        Optional<SchemaLoader.Loaded> known = pinned.get(lookup);
        if (known != null) {
            return known;
        }
        SchemaRegistry.Found found = registry.lookUp(lookup).join();
        UndecodableException failure = found.failure();
        if (failure != null && !(failure instanceof UndecodableException.Absent)) {
            throw failure;
        }
        Optional<SchemaLoader.Loaded> result = Optional.ofNullable(found.schema());
        if (pinned.size() < MAX_PINNED) {
            pinned.put(lookup, result);
        }
        return result;
    }
}
