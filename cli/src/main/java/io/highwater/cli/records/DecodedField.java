package io.highwater.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.highwater.console.schema.Decoded;
import java.io.IOException;
import java.nio.CharBuffer;
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code decoded} of a line of JSON, which is only for reading. Its checksum lets {@code produce} notice an edit
 * that it would not obey. A tool such as jq may change the spacing, the order of fields and the spelling of numbers.
 * Before version 1.7, jq also rounds each number to a double.
 */
final class DecodedField {
    static final String NAME = "decoded";

    /** Of a key or value. With so many, the line still fits the limits of {@code produce}. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_TOKENS = 200_000;

    /** jq 1.6 reads no more than 128 levels of objects. */
    private static final int MAX_DEPTH = 100;

    /** A number with more digits was not rounded to a double. */
    private static final int DOUBLE_DIGITS = 17;

    private static final String CHECKSUM = "checksum";
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxTokenCount(MAX_TOKENS)
                    .maxNestingDepth(MAX_DEPTH)
                    .build())
            .build());

    private DecodedField() {}

    /** Null if neither part has a schema. */
    static @Nullable ObjectNode of(@Nullable Decoded key, @Nullable Decoded value, boolean inAscii) {
        if (key == null && value == null) {
            return null;
        }
        ObjectNode written = MAPPER.createObjectNode();
        ObjectNode asRead = MAPPER.createObjectNode();
        add("key", key, written, asRead, inAscii);
        add("value", value, written, asRead, inAscii);
        return written.put(CHECKSUM, checksum(asRead));
    }

    /** Fails unless the field is absent or unchanged. */
    static void check(JsonNode field) throws IOException {
        if (field.isMissingNode() || field.isNull()) {
            return;
        }
        if (!(field instanceof ObjectNode parts
                && field.path(CHECKSUM).asText().startsWith(checksum(parts.without(CHECKSUM))))) {
            throw new IOException("the field \"decoded\" was changed, but produce cannot encode it;"
                    + " remove that field to send \"key\" and \"value\" as they are");
        }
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
                JsonNode tree = MAPPER.readTree(json);
                String text = new String(json, UTF_8); // a tree would round decimals
                if (text.contains("\\uD")) { // jq stops at half of a surrogate pair
                    var unused = UTF_8.newEncoder().encode(CharBuffer.wrap(tree.toString()));
                }
                asRead.set(name, tree);
                written.putRawValue(name, new RawValue(inAscii ? ascii(text) : text));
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
        long exact = hashOfLongNumbers(parts);
        return HexFormat.of().toHexDigits(hash(parts))
                + (exact == 0 ? "" : HexFormat.of().toHexDigits(exact));
    }

    private static long hashOfLongNumbers(JsonNode node) {
        boolean isLong = node.isIntegralNumber()
                && node.decimalValue().stripTrailingZeros().precision() > DOUBLE_DIGITS;
        long hash = isLong ? hash(node.asText()) : 0;
        for (JsonNode item : node) {
            hash += hashOfLongNumbers(item);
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
