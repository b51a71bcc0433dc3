package io.highwater.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Fetches one schema with all that it refers to, and parses it. One thread, which waits. */
final class SchemaLoader {
    private static final int MAX_REFERENCES = 200;
    private static final int MAX_DEPTH = 20;

    /** No request begins after this time, which includes the wait for a thread. */
    private static final long MAX_MS = 30_000;

    /** Parsing needs many times the size of a text, and can take seconds. So large ones take turns, and no other waits for them. */
    private static final int LARGE_BYTES = 64 << 10;

    static final Object PARSING_LARGE = new Object();
    private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");
    private static final ObjectMapper MAPPER =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    /**
     * @param id by which Confluent's interface knows it
     * @param digest of all its texts
     * @param bytes what it counts among those that are remembered
     */
    record Loaded(PayloadFormat format, SchemaId id, UUID digest, int bytes) {}

    private record Answer(
            @Nullable String schema,
            @Nullable String schemaType,
            @Nullable List<Reference> references,
            @Nullable String subject,
            long id) {}

    private record Reference(String name, String subject, int version) {}

    private final RegistryHttp http;
    private final SchemaRegistry.Use use;
    private final Clock clock;
    private final long deadlineMs;

    /** The texts of the references by their names, each after those that it needs. */
    private final Map<String, String> referred = new LinkedHashMap<>();

    private int fetchedBytes;

    SchemaLoader(RegistryHttp http, SchemaRegistry.Use use, Clock clock) {
        this.http = http;
        this.use = use;
        this.clock = clock;
        this.deadlineMs = clock.monotonicMs() + MAX_MS;
    }

    /**
     * Fails unless the registry has it. Null for a subject, unless it is to be encoded with.
     *
     * @param earlier is not parsed again if its texts are the same
     */
    @Nullable
    Loaded load(Lookup lookup, @Nullable Loaded earlier) throws IOException {
        if (lookup.id() != null) {
            SchemaId id = usual(lookup.id(), lookup.subject());
            if (use == SchemaRegistry.Use.SHOWING && !isListed(id, lookup.subject())) {
                throw new UndecodableException.Absent(
                        id + " for this topic, nor in highwater.schema.registry.shared.subjects");
            }
            return parse(
                    id,
                    answer(
                            id.path() + "?referenceFormat=qualified&subject=" + encoded(lookup.subject()),
                            id.toString()),
                    earlier);
        }
        String versions = "/subjects/" + encoded(lookup.subject()) + "/versions";
        JsonNode listed = tree(versions);
        if (use != SchemaRegistry.Use.ENCODING) {
            if (listed == null) {
                throw new UndecodableException.Absent("subject " + Phrases.cut(lookup.subject()));
            }
            return null;
        }
        // Only the question for the latest version also looks in other contexts.
        String newest = listed == null || listed.isEmpty()
                ? "latest"
                : listed.valueStream().map(JsonNode::asInt).reduce(0, Math::max).toString();
        Answer answer = answer(
                versions + "/" + newest + "?referenceFormat=qualified", "subject " + Phrases.cut(lookup.subject()));
        if (answer.id <= 0) {
            throw new UndecodableException.NoAnswer("the answer of the schema registry has no id");
        }
        return parse(SchemaId.of(answer.id), answer, earlier);
    }

    /** Under the subject of the topic's keys or values, under one of TOPIC-RECORD, or under a shared one. */
    private boolean isListed(SchemaId id, String own) throws IOException {
        String query = "?deleted=true&subject=" + encoded(own);
        JsonNode ids = id.guid() == null ? null : tree(id.path() + "/ids");
        Pattern ofTopic = Pattern.compile(
                "(" + CONTEXT + ")?" + Pattern.quote(own.substring(0, own.lastIndexOf('-'))) + "-[^-]+");
        for (long number : id.guid() == null ? List.of(id.number()) : longs(ids, each -> each.path("id"))) {
            JsonNode versions = tree(SchemaId.of(number).path() + "/versions" + query);
            if (versions != null
                    && versions.valueStream()
                            .map(each -> each.path("subject").asText("-"))
                            .anyMatch(subject -> ofTopic.matcher(subject).matches() || http.isShared(subject))) {
                return true;
            }
        }
        return id.guid() == null && isOnlyVersion(id.number(), own);
    }

    /** Whether the subject has one version, with this id. */
    private boolean isOnlyVersion(long id, String subject) throws IOException {
        String versions = "/subjects/" + encoded(subject) + "/versions";
        List<Long> all = longs(tree(versions), each -> each);
        JsonNode only = all.size() == 1 ? tree(versions + "/" + all.getFirst()) : null;
        return only != null && only.path("id").asLong() == id;
    }

    private static List<Long> longs(@Nullable JsonNode list, UnaryOperator<JsonNode> number) {
        return list == null
                ? List.of()
                : list.valueStream()
                        .map(number)
                        .map(JsonNode::asLong)
                        .limit(MAX_REFERENCES)
                        .toList();
    }

    /** Only Apicurio's own interface knows its global ids. */
    private SchemaId usual(SchemaId id, String subject) throws IOException {
        if (id.kind() == SchemaId.Kind.USUAL) {
            return id;
        } else if (id.kind() == SchemaId.Kind.EITHER && !http.isApicurio() && isOnlyVersion(id.number(), subject)) {
            return SchemaId.of(id.number());
        }
        JsonNode found =
                http.isApicurio() ? tree(RegistryHttp.OF_APICURIO + "/search/versions?globalId=" + id.number()) : null;
        if (found == null) {
            throw new UndecodableException("its id " + id.number()
                    + " is in a form of Apicurio's serializers, which needs the address of Apicurio 3");
        }
        long content = found.path("versions").path(0).path("contentId").asLong(0);
        if (id.kind() == SchemaId.Kind.GLOBAL && content == 0) {
            throw new UndecodableException.Absent(id.toString());
        } else if (id.kind() == SchemaId.Kind.EITHER
                && content != 0
                && content != id.number()
                && find(SchemaId.of(id.number()).path()) != null) {
            throw new UndecodableException("its id " + id.number()
                    + " of eight bytes names one schema as a global id, and another as a content id");
        }
        return SchemaId.of(content == 0 ? id.number() : content);
    }

    private Loaded parse(SchemaId id, Answer main, @Nullable Loaded earlier) throws IOException {
        String type = Objects.requireNonNullElse(main.schemaType(), "AVRO");
        String text = Objects.requireNonNull(main.schema());
        if (!type.equals("JSON") || use == SchemaRegistry.Use.ENCODING) {
            addReferences(main, "", 1);
        }
        UUID digest = UUID.nameUUIDFromBytes((type + id + text + referred).getBytes(UTF_8));
        if (earlier != null && earlier.digest.equals(digest)) {
            return earlier;
        }
        SchemaSize size = new SchemaSize();
        synchronized (fetchedBytes > LARGE_BYTES ? PARSING_LARGE : this) {
            PayloadFormat format = switch (type) {
                case "AVRO" -> new AvroFormat(text, referred.values(), size, http.isApicurio());
                case "PROTOBUF" -> new ProtobufFormat(new ProtoFiles(text, referred, size));
                case "JSON" ->
                    new JsonFormat(use == SchemaRegistry.Use.ENCODING ? new JsonValidation(text, referred) : null);
                default -> throw new IOException("its type is not AVRO, PROTOBUF or JSON");
            };
            return new Loaded(format, id, digest, Math.max(fetchedBytes, size.textBytes()));
        }
    }

    /** A subject without a context is in that of the schema that refers to it. */
    private void addReferences(Answer from, String outer, int depth) throws IOException {
        String context = contextOf(Objects.requireNonNullElse(from.subject(), ""), outer);
        for (Reference each : Objects.requireNonNullElse(from.references(), List.<Reference>of())) {
            if (referred.containsKey(each.name())) {
                continue;
            } else if (depth > MAX_DEPTH || referred.size() >= MAX_REFERENCES) {
                throw new IOException(
                        "it has over " + MAX_REFERENCES + " references, or over " + MAX_DEPTH + " levels of them");
            }
            String subject = contextOf(each.subject(), "").isEmpty() ? context + each.subject() : each.subject();
            Answer found;
            try {
                found = answer(
                        "/subjects/" + encoded(subject) + "/versions/" + each.version() + "?deleted=true",
                        "version " + each.version() + " of the subject " + Phrases.cut(subject));
            } catch (UndecodableException.Absent e) { // the schema itself is there
                throw new UndecodableException(String.valueOf(e.getMessage()));
            }
            addReferences(found, contextOf(subject, ""), depth + 1);
            referred.put(each.name(), Objects.requireNonNull(found.schema()));
        }
    }

    private static String contextOf(String subject, String otherwise) {
        Matcher context = CONTEXT.matcher(subject);
        return context.lookingAt() ? context.group() : otherwise;
    }

    private Answer answer(String path, String what) throws IOException {
        JsonNode found = tree(path);
        if (found == null) {
            throw new UndecodableException.Absent(what);
        }
        try {
            Answer answer = MAPPER.treeToValue(found, Answer.class);
            if (answer != null && answer.schema() != null) {
                return answer;
            }
        } catch (JsonProcessingException e) {
            // Its message quotes the answer, which may repeat the login.
        }
        throw noSchema();
    }

    /** Null if the registry has nothing there. */
    private @Nullable JsonNode tree(String path) throws IOException {
        byte[] body = find(path);
        try {
            return body == null ? null : MAPPER.readTree(body);
        } catch (JsonProcessingException e) {
            throw noSchema();
        }
    }

    private static UndecodableException noSchema() {
        return new UndecodableException.NoAnswer("the answer of the schema registry has no schema");
    }

    private byte @Nullable [] find(String path) throws IOException {
        if (clock.monotonicMs() > deadlineMs) {
            throw new UndecodableException.NoAnswer("the schema registry needs over " + Phrases.duration(MAX_MS));
        }
        byte[] body = http.get(path);
        fetchedBytes += body == null ? 0 : body.length;
        if (fetchedBytes > RegistryHttp.MAX_ANSWER_BYTES) {
            throw new IOException("with its references it has over " + Phrases.size(RegistryHttp.MAX_ANSWER_BYTES));
        }
        return body;
    }

    private static String encoded(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }
}
