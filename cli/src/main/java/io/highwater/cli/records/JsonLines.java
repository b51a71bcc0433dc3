package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.highwater.console.schema.DecodedField;
import io.highwater.console.schema.JsonInput;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** A record as one line of JSON, in the format of the live view's {@code save.js}. */
final class JsonLines {
    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final ObjectWriter ASCII = MAPPER.writer().with(JsonWriteFeature.ESCAPE_NON_ASCII);

    private static final Set<String> FIELDS = Set.of(
            "topic",
            "partition",
            "partitions",
            "offset",
            "timestamp",
            "transaction",
            "key",
            "value",
            "headers",
            "cut",
            DecodedField.NAME);
    private static final Pattern SAVED = Pattern.compile("\\{\"topic\":\"[^\"]+\",.*\"offset\":\\d");

    /** The first line of indented JSON or of XML. */
    private static final Pattern DOCUMENT =
            Pattern.compile("\\s*+[\\[{][\\[{\\s]*+(\".*[\\[{,]\\s*)?|<\\?xml[^>]*>\\s*");

    private static final String AS_VALUES = "; without --json, each line is a value";

    private JsonLines() {}

    /** Completes "line 1" if that is probably not meant as a value. It advises only what accepts the line. */
    static @Nullable String doubtAsValue(String line) {
        if (!SAVED.matcher(line).lookingAt()) {
            return DOCUMENT.matcher(line).matches()
                    ? " begins a document, but each line becomes a record; --whole sends all as one"
                    : null;
        }
        try {
            var unused = read(line);
            return " looks like a saved record, but only --json reads it as one";
        } catch (IOException e) {
            return String.valueOf(e.getMessage()).endsWith(AS_VALUES) ? null : ": " + e.getMessage();
        }
    }

    /** The line means the same either way, but only ASCII survives the code page of a pipe in PowerShell. */
    static String write(
            ConsumerRecord<byte[], byte[]> record, int partitions, LineDecoder.Parts decoded, boolean inAscii) {
        ObjectNode line = MAPPER.createObjectNode()
                .put("topic", record.topic())
                .put("partition", record.partition())
                .put("partitions", partitions)
                .put("offset", record.offset())
                .put("timestamp", record.timestamp());
        put(line, "key", record.key());
        put(line, "value", record.value());
        ArrayNode headers = line.putArray("headers");
        for (Header header : record.headers()) {
            put(headers.addObject().put("key", header.key()), "value", header.value());
        }
        ObjectNode readable = DecodedField.of(decoded.key(), decoded.value(), inAscii);
        if (readable != null) {
            line.set(DecodedField.NAME, readable);
        }
        try {
            return inAscii ? ASCII.writeValueAsString(line) : line.toString();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("a tree of texts and numbers cannot be written", e);
        }
    }

    /** Fails with what is wrong with the line. */
    static LineRecord read(String text) throws IOException {
        JsonNode line;
        try {
            line = JsonInput.read(text);
        } catch (JsonProcessingException e) {
            throw new IOException(
                    "it is not one JSON object on one line: "
                            + reasonOf(e)
                            + (DOCUMENT.matcher(text).matches() ? "; with --whole instead, all is one value" : ""),
                    e);
        }
        if (line.hasNonNull("cut") && !line.get("cut").asText().equals("false")) {
            throw new IOException("the live view has cut this record; highwater consume --json gives all of it");
        }
        if (line.has("tstype") && line.has("payload")) {
            throw new IOException(
                    "kcat -J has wrapped this record; to copy records, use consume --json and produce --json");
        }
        if (!line.has("value") && !line.path(DecodedField.NAME).has("value")) {
            throw new IOException("it is no object with the field \"value\"" + AS_VALUES);
        }
        for (Map.Entry<String, JsonNode> field : line.properties()) {
            if (!FIELDS.contains(field.getKey())) {
                throw new IOException("a record has no field " + Phrases.quoted(field.getKey()) + AS_VALUES);
            }
        }
        DecodedField.State state = DecodedField.stateOf(line.path(DecodedField.NAME));
        return new LineRecord(
                isJson(line.path("key")) ? null : bytes(line.path("key"), "the key"),
                isJson(line.path("value")) ? null : bytes(line.path("value"), "the value"),
                headers(line.path("headers")),
                number(
                        line.path("timestamp"),
                        ConsumerRecord.NO_TIMESTAMP,
                        Long.MAX_VALUE,
                        "the timestamp must be a number of milliseconds since 1970"),
                origin(line),
                line.hasNonNull("transaction")
                        && !line.get("transaction").asText().equals("COMMITTED"),
                meaningOf("key", line, state),
                meaningOf("value", line, state));
    }

    static String reasonOf(JsonProcessingException failure) {
        return Phrases.cut(failure.getOriginalMessage().split(" \\((start marker|of type|for )", 2)[0]);
    }

    /** Whether a key or value is to be encoded, and does not stand for bytes. */
    private static boolean isJson(JsonNode part) {
        return !isAbsent(part) && !part.isTextual() && !part.has("base64");
    }

    private static Meaning meaningOf(String name, JsonNode line, DecodedField.State state) throws IOException {
        JsonNode edited = state == DecodedField.State.EDITED ? line.path(DecodedField.NAME) : MissingNode.getInstance();
        JsonNode part = line.path(name);
        JsonNode schema = line.path(DecodedField.NAME).path(name + DecodedField.SCHEMA);
        String named = isAbsent(schema) ? null : schema.asText();
        if (edited.has(name) && isJson(part)) {
            throw new IOException("it has JSON for its " + name + " in two places; leave one out");
        } else if (edited.has(name) && line.has(name) && part.isNull()) {
            throw new IOException("its " + name + " is null, but not in its field \"decoded\"; leave one out");
        } else if (edited.has(name) || isJson(part)) {
            return new Meaning(Meaning.Form.JSON, edited.has(name) ? edited.get(name) : part, named);
        }
        return state == DecodedField.State.ROUNDED
                        && line.path(DecodedField.NAME).has(name)
                ? Meaning.ROUNDED
                : part.isTextual() ? new Meaning(Meaning.Form.SAVED_TEXT, null, named) : Meaning.BYTES;
    }

    private static void put(ObjectNode parent, String name, byte @Nullable [] bytes) {
        String text = bytes == null ? null : text(bytes);
        if (bytes == null || (text != null && text.indexOf(0) < 0)) {
            parent.put(name, text);
        } else {
            parent.putObject(name).put("base64", Base64.getEncoder().encodeToString(bytes));
        }
    }

    /** Null unless they are UTF-8. */
    static @Nullable String text(byte[] bytes) {
        String text = new String(bytes, UTF_8);
        return text.indexOf('\ufffd') < 0 || Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
    }

    private static byte @Nullable [] bytes(JsonNode part, String name) throws IOException {
        if (isAbsent(part)) {
            return null;
        }
        if (part.isTextual()) {
            byte[] bytes = part.textValue().getBytes(UTF_8);
            if (!new String(bytes, UTF_8).equals(part.textValue())) {
                throw new IOException(name + " has half of a surrogate pair");
            }
            return bytes;
        }
        if (part.size() != 1 || !part.path("base64").isTextual()) {
            throw new IOException(name + " must be a string, null or {\"base64\":\"...\"}");
        }
        try {
            return Base64.getDecoder().decode(part.get("base64").textValue());
        } catch (IllegalArgumentException e) {
            throw new IOException(name + " is not Base64: " + e.getMessage(), e);
        }
    }

    private static List<Header> headers(JsonNode list) throws IOException {
        String form = "the headers must be a list of {\"key\":...,\"value\":...}";
        if (!isAbsent(list) && !list.isArray()) {
            throw new IOException(form);
        }
        List<Header> headers = new ArrayList<>();
        for (JsonNode header : list) {
            byte[] key = bytes(header.path("key"), "a header's key");
            if (key == null || header.size() != 2 || !header.has("value")) {
                throw new IOException(form);
            }
            String name = text(key);
            if (name == null) {
                throw new IOException("a header's key is not UTF-8");
            }
            headers.add(new RecordHeader(name, bytes(header.get("value"), "a header's value")));
        }
        return headers;
    }

    private static Origin origin(JsonNode line) throws IOException {
        JsonNode topic = line.path("topic");
        if (!isAbsent(topic) && !topic.isTextual()) {
            throw new IOException("the topic must be a string");
        }
        Long partition =
                number(line.path("partition"), 0, Integer.MAX_VALUE, "the partition must be a number from 0 on");
        Long partitions =
                number(line.path("partitions"), 1, Integer.MAX_VALUE, "partitions must be a number from 1 on");
        return new Origin(
                topic.textValue(),
                partition == null ? null : Integer.valueOf(partition.intValue()),
                partitions == null ? null : Integer.valueOf(partitions.intValue()),
                number(line.path("offset"), 0, Long.MAX_VALUE, "the offset must be a number from 0 on"));
    }

    private static @Nullable Long number(JsonNode node, long min, long max, String rule) throws IOException {
        if (isAbsent(node)) {
            return null;
        }
        if (!node.canConvertToExactIntegral()
                || !node.canConvertToLong()
                || node.longValue() < min
                || node.longValue() > max) {
            throw new IOException(rule);
        }
        return node.longValue();
    }

    private static boolean isAbsent(JsonNode node) {
        return node.isNull() || node.isMissingNode();
    }
}
