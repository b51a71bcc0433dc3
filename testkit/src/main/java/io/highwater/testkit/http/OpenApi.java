package io.highwater.testkit.http;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/** Describes the routes in OpenAPI 3.0. */
final class OpenApi {
    private static final String FAILURES = "400: the request is wrong. 403: it comes from a web page. 404: no such"
            + " route or fault. 409: the cluster cannot do that now. 413: the body is too long. 503: too many requests"
            + " at once. 504: what was awaited has not happened in time.";

    private final JsonObject schemas = new JsonObject();

    private OpenApi() {}

    static JsonObject of(List<KitRoute<?, ?>> routes) {
        OpenApi description = new OpenApi();
        JsonObject paths = new JsonObject();
        for (KitRoute<?, ?> route : routes) {
            paths.put(
                    route.path(),
                    paths.getJsonObject(route.path(), new JsonObject())
                            .put(route.method().toLowerCase(Locale.ROOT), description.operation(route)));
        }
        return new JsonObject()
                .put("openapi", "3.0.3")
                .put("info", new JsonObject().put("title", "Highwater test kit").put("version", "1"))
                .put("paths", paths)
                .put("components", JsonObject.of("schemas", description.schemas));
    }

    private JsonObject operation(KitRoute<?, ?> route) {
        JsonArray parameters = new JsonArray();
        for (String name : route.parameters()) {
            parameters.add(new JsonObject()
                    .put("name", name)
                    .put("in", "path")
                    .put("required", true)
                    .put("schema", schema(KitRoute.NUMBERS.contains(name) ? int.class : String.class)));
        }
        JsonObject operation = new JsonObject()
                .put(
                        "operationId",
                        route.name()
                                .toLowerCase(Locale.ROOT)
                                .replaceAll("[^a-z]+", "_")
                                .replaceAll("_$", ""))
                .put("summary", route.summary())
                .put("parameters", parameters);
        if (route.body() != KitRoute.Nothing.class) {
            boolean isRequired =
                    !Arrays.stream(route.body().getRecordComponents()).allMatch(RequestBodies::isOptional);
            operation.put("requestBody", json(route.body()).put("required", isRequired));
        }
        return operation.put(
                "responses",
                new JsonObject()
                        .put("200", json(route.result()).put("description", "Done."))
                        .put("default", json(KitServer.Failure.class).put("description", FAILURES)));
    }

    private JsonObject json(Class<?> type) {
        return JsonObject.of("content", JsonObject.of("application/json", JsonObject.of("schema", schema(type))));
    }

    private JsonObject schema(Type type) {
        if (type instanceof Class<?> named && named.isRecord()) {
            schemas.put(named.getSimpleName(), ofRecord(named));
            return JsonObject.of("$ref", "#/components/schemas/" + named.getSimpleName());
        }
        String jsonType = RequestBodies.jsonType(type);
        JsonObject schema = new JsonObject().put("type", jsonType);
        if (type instanceof ParameterizedType generic) {
            schema.put(
                    jsonType.equals("array") ? "items" : "additionalProperties",
                    schema(RequestBodies.elementType(generic)));
        }
        return type == long.class || type == Long.class ? schema.put("format", "int64") : schema;
    }

    private JsonObject ofRecord(Class<?> type) {
        JsonObject properties = new JsonObject();
        JsonArray required = new JsonArray();
        for (RecordComponent member : type.getRecordComponents()) {
            JsonObject schema = schema(member.getGenericType())
                    .put(
                            "description",
                            Objects.requireNonNull(member.getAnnotation(Field.class), member.getName())
                                    .value());
            if (RequestBodies.isOptional(member)) {
                schema.put("nullable", true);
            } else {
                required.add(member.getName());
            }
            properties.put(member.getName(), schema);
        }
        JsonObject schema = new JsonObject().put("type", "object").put("properties", properties);
        return required.isEmpty() ? schema : schema.put("required", required);
    }
}
