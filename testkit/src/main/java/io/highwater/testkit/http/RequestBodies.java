package io.highwater.testkit.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads a request's JSON as a record. A misspelt member must not pass, because the test would run without its fault. */
final class RequestBodies {
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private RequestBodies() {}

    /** @throws IllegalArgumentException with what is wrong */
    static <B extends Record> B read(String json, Class<B> type) {
        JsonNode body;
        try {
            body = MAPPER.readTree(json.isBlank() ? "{}" : json);
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("the body is not JSON: " + e.getOriginalMessage(), e);
        }
        if (!body.isObject()) {
            throw new IllegalArgumentException("the body must be a JSON object");
        }
        List<String> known = Arrays.stream(type.getRecordComponents())
                .map(RecordComponent::getName)
                .toList();
        body.fieldNames().forEachRemaining(name -> {
            if (!known.contains(name)) {
                throw new IllegalArgumentException("there is no member '" + name + "' here; allowed are " + known);
            }
        });
        for (RecordComponent member : type.getRecordComponents()) {
            if (body.hasNonNull(member.getName())) {
                check(member.getName(), body.get(member.getName()), member.getGenericType());
            } else if (!isOptional(member)) {
                throw new IllegalArgumentException("the member '" + member.getName() + "' is missing");
            }
        }
        return MAPPER.convertValue(body, type);
    }

    static boolean isOptional(RecordComponent member) {
        return member.getAnnotatedType().isAnnotationPresent(Nullable.class);
    }

    /** Its name in JSON Schema. */
    static String jsonType(Type type) {
        if (type instanceof ParameterizedType generic) {
            return generic.getRawType() == List.class ? "array" : "object";
        }
        if (List.of(int.class, Integer.class, long.class, Long.class).contains(type)) {
            return "integer";
        }
        if (type == boolean.class || type == Boolean.class) {
            return "boolean";
        }
        return type == String.class ? "string" : "object";
    }

    /** Of a list, or of the values of a map. */
    static Type elementType(ParameterizedType type) {
        Type[] arguments = type.getActualTypeArguments();
        return arguments[arguments.length - 1];
    }

    private static void check(String name, JsonNode value, Type type) {
        boolean isLong = type == long.class || type == Long.class;
        String wanted = jsonType(type);
        boolean fits = switch (wanted) {
            case "integer" ->
                value.isIntegralNumber()
                        && (isLong ? value.canConvertToLong() : value.canConvertToInt())
                        && value.longValue() >= 0;
            case "boolean" -> value.isBoolean();
            case "string" -> value.isTextual();
            case "array" -> value.isArray();
            default -> value.isObject();
        };
        if (!fits) {
            throw new IllegalArgumentException("'" + name + "' needs the type " + wanted
                    + (wanted.equals("integer") ? ", from 0 to " + (isLong ? Long.MAX_VALUE : Integer.MAX_VALUE) : "")
                    + ", but has " + value);
        }
        if (type instanceof ParameterizedType generic) {
            value.properties()
                    .forEach(member -> check(name + "': '" + member.getKey(), member.getValue(), elementType(generic)));
            value.forEach(element -> check(name, element, elementType(generic)));
        }
    }
}
