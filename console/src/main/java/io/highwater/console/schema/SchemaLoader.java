package io.highwater.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.highwater.scheduling.Clock;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Fetches one schema with all that it refers to, and parses it. One thread, which waits. */
final class SchemaLoader {
    private static final int MAX_REFERENCES = 200;
    private static final int MAX_DEPTH = 20;

    /** No request begins after this time, which includes the wait for a thread. */
    private static final long MAX_MS = 30_000;

    /** Parsing needs many times the size of a text, so only one thread does it. */
    private static final Object PARSING = new Object();

    private static final ObjectMapper MAPPER =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

    private record Answer(
            @Nullable String schema,
            @Nullable String schemaType,
            @Nullable List<Reference> references) {}

    private record Reference(String name, String subject, int version) {}

    private final RegistryHttp http;
    private final Clock clock;
    private final long deadlineMs;

    /** The texts of the references by their names, each after those that it needs. */
    private final Map<String, String> referred = new LinkedHashMap<>();

    private final SchemaSize size = new SchemaSize();
    private int fetchedBytes;

    SchemaLoader(RegistryHttp http, Clock clock) {
        this.http = http;
        this.clock = clock;
        this.deadlineMs = clock.monotonicMs() + MAX_MS;
    }

    /** What the schema counts among those that are remembered. */
    int textBytes() {
        return Math.max(fetchedBytes, size.textBytes());
    }

    /** Fails unless the registry has the subject. */
    void require(String subject) throws IOException {
        var unused = get("/subjects/" + encoded(subject) + "/versions", "subject " + subject);
    }

    PayloadFormat load(SchemaId id) throws IOException {
        Answer main = answer(id.path(), id.toString());
        String type = Objects.requireNonNullElse(main.schemaType(), "AVRO");
        String text = Objects.requireNonNull(main.schema());
        if (type.equals("JSON")) {
            return new JsonFormat();
        }
        addReferences(main, 1);
        synchronized (PARSING) {
            return switch (type) {
                case "AVRO" -> new AvroFormat(text, referred.values(), size);
                case "PROTOBUF" -> new ProtobufFormat(new ProtoFiles(text, referred, size));
                default -> throw new IOException("its type is not AVRO, PROTOBUF or JSON");
            };
        }
    }

    private void addReferences(Answer from, int depth) throws IOException {
        for (Reference each : Objects.requireNonNullElse(from.references(), List.<Reference>of())) {
            if (referred.containsKey(each.name())) {
                continue;
            } else if (depth > MAX_DEPTH || referred.size() >= MAX_REFERENCES) {
                throw new IOException(
                        "it has over " + MAX_REFERENCES + " references, or over " + MAX_DEPTH + " levels of them");
            }
            Answer found = answer(
                    "/subjects/" + encoded(each.subject()) + "/versions/" + each.version() + "?deleted=true",
                    "version " + each.version() + " of the subject " + Phrases.cut(each.subject()));
            addReferences(found, depth + 1);
            referred.put(each.name(), Objects.requireNonNull(found.schema()));
        }
    }

    private Answer answer(String path, String what) throws IOException {
        try {
            Answer answer = MAPPER.readValue(get(path, what), Answer.class);
            if (answer != null && answer.schema() != null) {
                return answer;
            }
        } catch (JsonProcessingException e) {
            // Its message quotes the answer, which may repeat the login.
        }
        throw new UndecodableException.NoAnswer("the answer of the schema registry has no schema");
    }

    private byte[] get(String path, String what) throws IOException {
        if (clock.monotonicMs() > deadlineMs) {
            throw new UndecodableException.NoAnswer("the schema registry needs over " + Phrases.duration(MAX_MS));
        }
        byte[] body = http.get(path);
        if (body == null) {
            throw new UndecodableException("the schema registry has no " + what);
        }
        fetchedBytes += body.length;
        if (fetchedBytes > RegistryHttp.MAX_ANSWER_BYTES) {
            throw new IOException("with its references it has over " + Phrases.size(RegistryHttp.MAX_ANSWER_BYTES));
        }
        return body;
    }

    private static String encoded(String subject) {
        return URLEncoder.encode(subject, UTF_8).replace("+", "%20");
    }
}
