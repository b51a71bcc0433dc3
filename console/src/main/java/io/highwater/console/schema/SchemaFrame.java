package io.highwater.console.schema;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/**
 * A key or value with the id of its schema, as the serializers of Confluent and Apicurio store them.
 *
 * @param head what follows the id: the payload itself, or the rest of Confluent's header. Null with Apicurio's header
 * @param message the class that Apicurio's header names for Protobuf; otherwise null
 */
record SchemaFrame(
        SchemaId id,
        Form form,
        @Nullable ByteBuffer head,
        ByteBuffer payload,
        @Nullable String message) {
    private static final int WITH_NUMBER = 1 + Integer.BYTES;
    private static final int WITH_LONG = 1 + Long.BYTES;
    private static final int WITH_GUID = 1 + 2 * Long.BYTES;

    enum Form {
        PREFIX,
        LONG_PREFIX,
        HEADER,
        APICURIO_HEADER
    }

    /** The names of the headers for keys, or for values. */
    record Names(
            String confluent,
            String contentId,
            String globalId,
            String contentHash,
            String artifactId,
            String encoding,
            String message) {
        private static final Names OF_KEY = of("key");
        private static final Names OF_VALUE = of("value");

        static Names of(boolean isKey) {
            return isKey ? OF_KEY : OF_VALUE;
        }

        private static Names of(String part) {
            String own = "apicurio." + part + ".";
            return new Names(
                    "__" + part + "_schema_id",
                    own + "contentId",
                    own + "globalId",
                    own + "contentHash",
                    own + "artifactId",
                    own + "encoding",
                    own + "msgType");
        }

        List<String> all() {
            return List.of(confluent, contentId, globalId, contentHash, artifactId, encoding, message);
        }
    }

    /** Null unless the part has an id. It moves no position of the caller's buffers. */
    static @Nullable SchemaFrame of(boolean isKey, ByteBuffer part, RecordDecoder.Headers headers)
            throws UndecodableException {
        ByteBuffer payload = part.slice();
        Names names = Names.of(isKey);
        ByteBuffer header = headers.last(names.confluent);
        if (header != null) {
            ByteBuffer head = header.slice();
            SchemaId id = head.remaining() >= WITH_GUID && head.get(0) == 1
                    ? new SchemaId(
                            SchemaId.Kind.USUAL, 0, new UUID(head.position(1).getLong(), head.getLong()))
                    : number(head);
            if (id == null) {
                throw new UndecodableException(names.confluent + " has no schema id");
            }
            return new SchemaFrame(id, Form.HEADER, head, payload, null);
        }
        SchemaFrame ofApicurio = ofApicurio(names, payload, headers);
        if (ofApicurio != null) {
            return ofApicurio;
        }
        SchemaId id = number(payload);
        if (id != null) {
            return new SchemaFrame(id, Form.PREFIX, payload, payload, null);
        }
        return payload.remaining() >= WITH_LONG
                        && payload.get(0) == 0
                        && payload.getInt(1) == 0
                        && payload.getInt(WITH_NUMBER) > 0
                ? new SchemaFrame(
                        new SchemaId(SchemaId.Kind.EITHER, payload.position(1).getLong(), null),
                        Form.LONG_PREFIX,
                        payload,
                        payload,
                        null)
                : null;
    }

    /** Null unless the bytes begin with an id of four bytes. Otherwise it moves their position behind it. */
    static @Nullable SchemaId number(ByteBuffer bytes) {
        int at = bytes.position();
        return bytes.remaining() >= WITH_NUMBER && bytes.get(at) == 0 && bytes.getInt(at + 1) > 0
                ? SchemaId.of(bytes.position(at + 1).getInt())
                : null;
    }

    private static @Nullable SchemaFrame ofApicurio(Names names, ByteBuffer payload, RecordDecoder.Headers headers)
            throws UndecodableException {
        ByteBuffer content = headers.last(names.contentId);
        ByteBuffer id = content == null ? headers.last(names.globalId) : content;
        if (id == null && (headers.last(names.contentHash) != null || headers.last(names.artifactId) != null)) {
            throw new UndecodableException("its headers name the schema without an id");
        } else if (id == null) {
            return null;
        } else if (id.remaining() != Long.BYTES) {
            throw new UndecodableException((content == null ? names.globalId : names.contentId) + " has no schema id");
        } else if ("JSON".equals(text(headers.last(names.encoding)))) {
            throw new UndecodableException("it is in Avro's JSON encoding, and can be read as it is");
        }
        return new SchemaFrame(
                new SchemaId(
                        content == null ? SchemaId.Kind.GLOBAL : SchemaId.Kind.USUAL, id.getLong(id.position()), null),
                Form.APICURIO_HEADER,
                null,
                payload,
                text(headers.last(names.message)));
    }

    private static @Nullable String text(@Nullable ByteBuffer header) {
        return header == null ? null : Utils.utf8(header);
    }

    boolean isOfApicurio() {
        return form == Form.LONG_PREFIX || form == Form.APICURIO_HEADER;
    }
}
