package io.highwater.itests.released;

import static io.highwater.itests.released.BuildCluster.eventually;

import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.json.pointer.JsonPointer;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lists the routes of {@code highwater testkit} and the fields of their bodies, from its own description. */
final class KitRoutes {
    private static final String SCHEMA = "/content/application~1json/schema";

    private final Set<String> lines = new TreeSet<>();
    private final JsonObject description;

    private KitRoutes(JsonObject description) {
        this.description = description;
    }

    static Set<String> of(Build build, Path directory) throws Exception {
        KitRoutes routes = new KitRoutes(describe(build, directory));
        JsonObject paths = routes.description.getJsonObject("paths");
        for (String path : paths.fieldNames()) {
            paths.getJsonObject(path).forEach(method -> {
                String route = method.getKey() + " " + path;
                routes.lines.add(route);
                routes.add(route + " request ", at(method.getValue(), "/requestBody" + SCHEMA));
                routes.add(route + " response ", at(method.getValue(), "/responses/200" + SCHEMA));
            });
        }
        return routes.lines;
    }

    private static JsonObject describe(Build build, Path directory) throws Exception {
        Path output = directory.resolve("testkit.log");
        Process kit = build.main(List.of("testkit", "--base-port", "0", "--http-port", "0"))
                .redirectOutput(output.toFile())
                .start();
        try {
            eventually().until(() -> !kit.isAlive() || Files.readString(output).contains("\"}\n"));
            String printed = Files.readString(output);
            String ready = printed.lines()
                    .filter(line -> line.startsWith("{"))
                    .findFirst()
                    .orElseThrow(() -> new AssertionError(printed));
            URI uri = URI.create(new JsonObject(ready).getString("url") + "/openapi.json");
            return new JsonObject(new HttpSurface(new TreeSet<>()).get(uri));
        } finally {
            kit.destroy(); // so that it deletes its data
            kit.waitFor();
        }
    }

    private void add(String field, @Nullable JsonObject schema) {
        if (schema == null) {
            return;
        }
        if (schema.containsKey("$ref")) {
            add(field, at(description, schema.getString("$ref").substring(1)));
            return;
        }
        lines.add(field.strip() + " " + schema.getString("type"));
        add(field + "[]", schema.getJsonObject("items"));
        add(field + ".*", schema.getJsonObject("additionalProperties"));
        JsonArray required = schema.getJsonArray("required", new JsonArray());
        schema.getJsonObject("properties", new JsonObject()).forEach(member -> {
            String name = field + "." + member.getKey();
            add(name, (JsonObject) member.getValue());
            if (field.contains(" request ") && !required.contains(member.getKey())) {
                lines.add(name + " optional");
            }
        });
    }

    private static @Nullable JsonObject at(Object json, String pointer) {
        return (JsonObject) JsonPointer.from(pointer).queryJson(json);
    }
}
