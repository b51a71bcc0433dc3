package io.highwater.console.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code decoded} of a line of JSON, with the JSON of its key and value. By its checksum, {@code produce} tells
 * an edit, which it encodes, from a copy, which keeps its bytes. A tool such as jq may change the spacing, the order of fields and the spelling of numbers.
 * Before version 1.7, jq also rounds each number to a double.
 */
public final class DecodedField {
    public static final String NAME = "decoded";

    /** Ends the name of the field that has the schema of the key or value. */
    public static final String SCHEMA = "Schema";

    /** Of a key or value. With so many, the line still fits the limits of {@code produce}. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_TOKENS = 200_000;

    /** jq 1.6 reads no more than 128 levels of objects. */
    private static final int MAX_DEPTH = 100;

    private static final Pattern FIELD = Pattern.compile("(key|value)(Schema|Error)?|checksum");
    private static final String CHECKSUM = "checksum";
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_TOKENS)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .build());

    public enum State {
        /** Or absent. */
        UNCHANGED,
        /** Only in digits that a double lacks. */
        ROUNDED,
        /** Or written by hand. */
        EDITED
    }

    private DecodedField() {}

    /** Null if neither part has a schema. */
    public static @Nullable ObjectNode of(@Nullable Decoded key, @Nullable Decoded value, boolean inAscii) {
        if (key == null && value == null) {
            return null;
        }
        ObjectNode written = MAPPER.createObjectNode();
        ObjectNode asRead = MAPPER.createObjectNode();
        add("key", key, written, asRead, inAscii);
        add("value", value, written, asRead, inAscii);
        return written.put(CHECKSUM, checksum(asRead));
    }

    public static State stateOf(JsonNode field) throws IOException {
        if (field.isMissingNode() || field.isNull()) {
            return State.UNCHANGED;
        }
        if (!(field instanceof ObjectNode parts)
                || !parts.propertyStream()
                        .allMatch(each -> FIELD.matcher(each.getKey()).matches())) {
            throw new IOException("the field \"decoded\" must be an object with key, value, keySchema or valueSchema");
        }
        String written = field.path(CHECKSUM).asText();
        String now = checksum(parts.without(CHECKSUM));
        return written.equals(now) ? State.UNCHANGED : written.startsWith(now) ? State.ROUNDED : State.EDITED;
    }

    private static void add(
            String name, @Nullable Decoded part, ObjectNode written, ObjectNode asRead, boolean inAscii) {
        if (part == null) {
            return;
        }
        byte[] json = part.json();
        String error = json == null
                ? part.failure()
                : "it is too large or deep for --json, repeats a name, or has half a character";
        try {
            if (json != null && json.length <= MAX_BYTES) {
                JsonNode tree = JsonInput.exactly(MAPPER.createParser(json));
                String text = new String(json, UTF_8); // a tree would spell numbers otherwise
                if (text.contains("\\uD")) { // jq stops at half of a surrogate pair
                    var unused = UTF_8.newEncoder().encode(CharBuffer.wrap(tree.toString()));
                }
                asRead.set(name, tree);
                written.putRawValue(name, new RawValue(inAscii ? ascii(text) : text));
                String id = Objects.requireNonNull(part.schema());
                JsonNode schema = id.contains("-") ? TextNode.valueOf(id) : LongNode.valueOf(Long.parseLong(id));
                asRead.set(name + SCHEMA, schema);
                written.set(name + SCHEMA, schema);
                return;
            }
        } catch (IOException e) {
            // Then produce or jq could not read the line either.
        }
        written.put(name + "Error", error);
        asRead.put(name + "Error", error);
    }

    private static String ascii(String json) {
        StringBuilder escaped = new StringBuilder();
        json.chars()
                .forEach(each -> escaped.append(
                        each < 0x80
                                ? Character.toString(each)
                                : "\\u" + HexFormat.of().toHexDigits((char) each)));
        return escaped.toString();
    }

    /** Its second half covers the digits that a double loses, and is absent if there are none. */
    private static String checksum(JsonNode parts) {
        // A line of 0.10 names no schema, and its checksum leaves the last digits of fractions out.
        long exact = hashOfLongNumbers(parts, parts.has("key" + SCHEMA) || parts.has("value" + SCHEMA));
        return HexFormat.of().toHexDigits(hash(parts))
                + (exact == 0 ? "" : HexFormat.of().toHexDigits(exact));
    }

    private static long hashOfLongNumbers(JsonNode node, boolean withFractions) {
        long hash = (withFractions ? node.isNumber() : node.isIntegralNumber()) && JsonInput.hasManyDigits(node)
                ? hash(node.asText())
                : 0;
        for (JsonNode item : node) {
            hash += hashOfLongNumbers(item, withFractions);
        }
        return hash;
    }

    private static long hash(JsonNode node) {
        long hash = hash(node.getNodeType().name());
        if (node.isObject()) {
            for (Map.Entry<String, JsonNode> field : node.properties()) {
                hash += mix(hash(field.getKey()), hash(field.getValue()));
            }
        } else if (node.isArray()) {
            for (JsonNode item : node) {
                hash = mix(hash, hash(item));
            }
        } else if (node.isNumber()) {
            double finite = Math.max(-Double.MAX_VALUE, Math.min(node.doubleValue(), Double.MAX_VALUE));
            hash = mix(hash, finite == 0 ? 0 : Double.doubleToLongBits(finite)); // -0 reads as 0
        } else {
            hash = mix(hash, hash(node.asText()));
        }
        return hash;
    }

    private static long hash(String text) {
        long hash = text.length();
        for (int i = 0; i < text.length(); i++) {
            hash = mix(hash, text.charAt(i));
        }
        return hash;
    }

    private static long mix(long hash, long next) {
        long mixed = (hash * 31 + next + 1) * 0x9e3779b97f4a7c15L;
        return mixed ^ (mixed >>> 29);
    }
}
