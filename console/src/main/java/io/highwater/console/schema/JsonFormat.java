package io.highwater.console.schema;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Utils;

/** The payload of a JSON Schema is JSON. It is put on one line, and not validated. */
final class JsonFormat implements PayloadFormat {
    @Override
    public void write(ByteBuffer frame, ByteBuffer payload, JsonOutput out) throws IOException {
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
