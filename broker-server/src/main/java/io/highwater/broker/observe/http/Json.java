package io.highwater.broker.observe.http;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.DecodeException;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads records as JSON. Missing members become null, 0 or an empty list, and unknown ones are ignored, so that releases read each other. Not for event loops or the start: the first use of each type is slow.
 */
public final class Json {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .visibility(PropertyAccessor.IS_GETTER, Visibility.NONE)
            .enable(SerializationFeature.WRITE_ENUMS_USING_TO_STRING)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
            .withConfigOverride(
                    List.class, lists -> lists.setSetterInfo(JsonSetter.Value.construct(Nulls.AS_EMPTY, Nulls.SKIP)))
            .build();

    private Json() {}

    /** The text. */
    public static String write(@Nullable Object value) {
        try {
            return MAPPER.writeValueAsString(value);
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("cannot be written as JSON: " + e.getMessage(), e);
        }
    }

    /** The text between two others; null as soon as it is longer than {@code mostBytes}. */
    public static @Nullable Buffer write(String before, Object value, String after, long mostBytes) {
        AnswerBytes bytes = new AnswerBytes(mostBytes);
        try (Writer text = new OutputStreamWriter(bytes, StandardCharsets.UTF_8)) {
            text.write(before);
            MAPPER.writeValue(text, value);
            text.write(after);
        } catch (IOException e) {
            if (bytes.isTooLong()) {
                return null;
            }
            throw new IllegalStateException("cannot be written as JSON: " + e.getMessage(), e);
        }
        return bytes.toBuffer();
    }

    /** Whether the text has more names, values and brackets than that. Builds nothing of them. */
    static boolean hasMoreTokens(String text, int most) {
        try (JsonParser parser = MAPPER.createParser(text)) {
            int count = 0;
            while (count <= most && parser.nextToken() != null) {
                count++;
            }
            return count > most;
        } catch (IOException e) {
            throw new IllegalArgumentException("not a JSON object: " + e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException if the text is not a JSON object */
    static JsonObject parse(String text) {
        try {
            return new JsonObject(text);
        } catch (DecodeException | ClassCastException e) {
            throw new IllegalArgumentException("not a JSON object: " + e.getMessage(), e);
        }
    }

    /** @throws IllegalArgumentException if the text is not JSON, or not of this shape */
    static <T extends Record> T read(String text, Class<T> type) {
        return read(parse(text), type);
    }

    /** @throws IllegalArgumentException if the object, a result of {@link #parse}, is not of this shape */
    static <T extends Record> T read(JsonObject json, Class<T> type) {
        return MAPPER.convertValue(json.getMap(), type);
    }
}
