package io.highwater.broker.cli.records;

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
import java.util.HexFormat;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The field {@code decoded} of a line of JSON, which is only for reading. Its checksum lets {@code produce} notice an edit
 * that it would not obey. A tool such as jq may change the spacing, the order of fields and the spelling of numbers.
 */
final class DecodedField {
    static final String NAME = "decoded";

    /** Of a key or value. With so many, the line still fits the limits of {@code produce}. */
    private static final int MAX_BYTES = 1 << 20;

    private static final int MAX_TOKENS = 200_000;
    private static final String CHECKSUM = "checksum";
    private static final ObjectMapper MAPPER = new ObjectMapper(JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .streamReadConstraints(
                    StreamReadConstraints.builder().maxTokenCount(MAX_TOKENS).build())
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
                && field.path(CHECKSUM).asText().equals(checksum(parts.without(CHECKSUM))))) {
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
        String error = json == null ? part.failure() : "it is too large for a line of --json, or repeats a name";
        try {
            if (json != null && json.length <= MAX_BYTES) {
                asRead.set(name, MAPPER.readTree(json));
                String text = new String(json, UTF_8); // a tree would round decimals
                written.putRawValue(name, new RawValue(inAscii ? ascii(text) : text));
                return;
            }
        } catch (IOException e) {
            // Then produce could not read the line either.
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

    private static String checksum(JsonNode parts) {
        return HexFormat.of().toHexDigits(hash(parts));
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
        } else if (node.isNumber() && Double.isFinite(node.doubleValue())) {
            hash = mix(hash, hash(node.decimalValue().stripTrailingZeros().toString()));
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
