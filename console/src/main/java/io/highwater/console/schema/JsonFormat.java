package io.highwater.console.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** The payload of a JSON Schema is JSON. It is put on one line, and validated only when it is encoded. */
final class JsonFormat implements PayloadFormat {
    private final @Nullable JsonValidation validation;

    /** @param validation null if it only decodes */
    JsonFormat(@Nullable JsonValidation validation) {
        this.validation = validation;
    }

    @Override
    public Encoded encode(JsonNode value, @Nullable SchemaFrame stored) throws IOException {
        byte[] payload = JsonInput.wellFormed(value.toString()).getBytes(StandardCharsets.UTF_8);
        Objects.requireNonNull(validation).check(payload);
        return new Encoded(stored == null ? new byte[0] : null, payload);
    }

    @Override
    public void write(SchemaFrame frame, JsonOutput out) throws IOException {
        ByteBuffer payload = frame.payload();
        byte[] bytes = Utils.toArray(payload);
        payload.position(payload.limit());
        try (JsonParser parser = JsonOutput.FACTORY.createParser(JsonOutput.text(bytes))) {
            do {
                JsonToken token = parser.nextToken();
                if (token == null) {
                    throw new BufferUnderflowException();
                } else if (token.isNumeric()) {
                    out.json.writeNumber(parser.getText());
                } else {
                    out.json.copyCurrentEvent(parser);
                }
            } while (!parser.getParsingContext().inRoot());
            if (parser.nextToken() != null) {
                throw new UndecodableException("it has bytes after its end");
            }
        }
    }
}
