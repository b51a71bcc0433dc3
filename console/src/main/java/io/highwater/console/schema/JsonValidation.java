package io.highwater.console.schema;

import io.highwater.text.Phrases;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.Json;
import io.vertx.core.json.JsonObject;
import io.vertx.json.schema.Draft;
import io.vertx.json.schema.JsonSchema;
import io.vertx.json.schema.JsonSchemaOptions;
import io.vertx.json.schema.OutputFormat;
import io.vertx.json.schema.OutputUnit;
import io.vertx.json.schema.SchemaException;
import io.vertx.json.schema.SchemaRepository;
import io.vertx.json.schema.Validator;
import java.io.IOException;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.Map;

/** Checks values against a JSON Schema. It fetches nothing: a {@code $ref} must be among the registry's references. */
final class JsonValidation {
    /** For a schema without an id. No request goes there. */
    private static final String BASE = "https://schemas.invalid/";

    private final Validator validator;

    /** @param references by their names */
    JsonValidation(String text, Map<String, String> references) {
        JsonSchema schema = parsed(text);
        SchemaRepository repository = SchemaRepository.create(new JsonSchemaOptions()
                .setDraft(draftOf(schema))
                .setBaseUri(BASE)
                .setOutputFormat(OutputFormat.Basic));
        URI base = URI.create(BASE).resolve(schema.get("$id", "schema"));
        references.forEach(
                (name, referred) -> repository.dereference(base.resolve(name).toString(), parsed(referred)));
        validator = repository.dereference(base.toString(), schema).validator(base.toString());
    }

    void check(byte[] json) throws IOException {
        OutputUnit result;
        try {
            result = validator.validate(Json.decodeValue(Buffer.buffer(json)));
        } catch (SchemaException e) {
            throw new IOException("its schema cannot be used: " + UndecodableException.causeOf(e), e);
        }
        if (!result.getValid()) {
            // The outer ones only say that a part does not match.
            OutputUnit cause = result.getErrors().reversed().stream()
                    .max(Comparator.comparingInt(
                            each -> each.getInstanceLocation().length()))
                    .orElse(result);
            Misfit misfit = new Misfit("does not match: " + Phrases.cut(String.valueOf(cause.getError())));
            String path = URLDecoder.decode(
                            String.valueOf(cause.getInstanceLocation()).replace("+", "%2B"), StandardCharsets.UTF_8)
                    .replaceFirst("^#/?", "");
            throw path.isEmpty() ? misfit : misfit.in(path.replace('/', '.'));
        }
    }

    /** Confluent's serializers assume draft 7, which draft 6 is a part of. */
    private static Draft draftOf(JsonSchema schema) {
        String named = schema.get("$schema", "");
        return named.contains("draft-04")
                ? Draft.DRAFT4
                : named.contains("2019-09")
                        ? Draft.DRAFT201909
                        : named.contains("2020-12") ? Draft.DRAFT202012 : Draft.DRAFT7;
    }

    private static JsonSchema parsed(String text) {
        return Json.decodeValue(text) instanceof Boolean isAny
                ? JsonSchema.of(isAny ? new JsonObject() : JsonObject.of("not", new JsonObject()))
                : JsonSchema.of(new JsonObject(text));
    }
}
