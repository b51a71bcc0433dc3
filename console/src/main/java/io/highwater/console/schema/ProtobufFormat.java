package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.highwater.console.schema.ProtoFields.Value;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/**
 * Writes Protobuf as JSON, with the names of the schema. A field that is absent has its default, unless it can be told
 * from that. One that the schema lacks appears by its number, as {@code #7}.
 */
final class ProtobufFormat implements PayloadFormat {
    private final ProtoFiles files;
    private final ProtoHeads heads;

    ProtobufFormat(ProtoFiles files) {
        this.files = files;
        this.heads = new ProtoHeads(files.main);
    }

    @Override
    public void write(SchemaFrame frame, JsonOutput out) throws IOException {
        Descriptor type = heads.read(frame, out);
        ByteBuffer payload = frame.payload();
        byte[] bytes = Utils.toArray(payload);
        payload.position(payload.limit());
        writeMessage(type, List.of(new Value(0, 0, bytes, 0, bytes.length)), out, 0);
    }

    @Override
    public Encoded encode(JsonNode value, @Nullable SchemaFrame stored) throws IOException {
        Descriptor type = heads.of(value);
        byte[] payload = new ProtoEncoding(files).root(type, value).toByteArray();
        return new Encoded(stored != null && isFor(type, stored) ? null : heads.indexesOf(type), payload);
    }

    @Override
    public byte[] headLike(SchemaFrame other, JsonNode value, byte[] usual) throws IOException {
        return heads.like(other, heads.of(value), usual);
    }

    private boolean isFor(Descriptor type, SchemaFrame stored) {
        try {
            return heads.read(stored, new JsonOutput(0, Integer.MAX_VALUE)).equals(type);
        } catch (IOException | BufferUnderflowException | IllegalArgumentException e) {
            return false; // a poison record
        }
    }

    private void writeMessage(Descriptor type, List<Value> pieces, JsonOutput out, int depth) throws IOException {
        if (depth > JsonOutput.MAX_DEPTH) {
            throw new UndecodableException("it has over " + JsonOutput.MAX_DEPTH + " levels");
        }
        ProtoFields fields = new ProtoFields(type, pieces, out);
        if (fields.unknown.isEmpty() && (ProtoScalars.writeAsOne(fields, out) || writeUnwrapped(fields, out, depth))) {
            return;
        }
        out.json.writeStartObject();
        if (depth == 0 && heads.needsName(type)) {
            out.json.writeStringField(TYPE, type.getFullName());
        }
        for (FieldDescriptor field : type.getFields()) {
            if (field.hasPresence() && fields.all(field).isEmpty()) {
                out.spend(1);
            } else {
                out.json.writeFieldName(field.getName());
                writeField(field, fields.all(field), out, depth);
            }
        }
        ProtoScalars.writeUnknown(fields.unknown, out.json);
        out.json.writeEndObject();
    }

    /** For Google's types that only hold another value. Returns whether it is one. */
    private boolean writeUnwrapped(ProtoFields fields, JsonOutput out, int depth) throws IOException {
        Descriptor type = fields.type;
        String file = type.getFile().getName();
        if (file.equals("google/protobuf/wrappers.proto") || file.equals("google/protobuf/struct.proto")) {
            FieldDescriptor only = type.getFields().stream()
                    .filter(field -> !fields.all(field).isEmpty())
                    .findFirst()
                    .orElse(type.findFieldByNumber(1));
            writeField(only, fields.all(only), out, depth);
            return true;
        } else if (file.equals("google/protobuf/any.proto")) {
            String url = JsonOutput.text(fields.last(1).bytes());
            Descriptor packed = files.message(url.substring(url.lastIndexOf('/') + 1));
            if (packed != null) {
                out.json.writeStartObject();
                out.json.writeStringField("type_url", url);
                out.json.writeFieldName("value");
                writeMessage(packed, List.of(fields.last(2)), out, depth + 1);
                out.json.writeEndObject();
            }
            return packed != null;
        }
        return false;
    }

    private void writeField(FieldDescriptor field, List<Value> values, JsonOutput out, int depth) throws IOException {
        if (field.isMapField()) {
            writeMap(field.getMessageType(), values, out, depth);
        } else if (field.isRepeated()) {
            out.json.writeStartArray();
            for (Value value : values) {
                if (field.isPackable() && value.wireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    for (CodedInputStream in = value.input(); !in.isAtEnd(); ) {
                        ProtoScalars.write(field, value.read(field.getLiteType().getWireType(), in), out.json);
                    }
                } else {
                    writeOne(field, List.of(value), out, depth);
                }
            }
            out.json.writeEndArray();
        } else {
            writeOne(field, values, out, depth);
        }
    }

    private void writeMap(Descriptor entry, List<Value> values, JsonOutput out, int depth) throws IOException {
        FieldDescriptor ofValue = entry.findFieldByNumber(2);
        Map<String, List<Value>> byKey = new LinkedHashMap<>();
        for (Value value : values) {
            ProtoFields pair = new ProtoFields(entry, List.of(value), out);
            byKey.put(String.valueOf(ProtoScalars.read(entry.findFieldByNumber(1), pair.last(1))), pair.all(ofValue));
        }
        out.json.writeStartObject();
        for (Map.Entry<String, List<Value>> each : byKey.entrySet()) {
            out.json.writeFieldName(each.getKey());
            writeOne(ofValue, each.getValue(), out, depth);
        }
        out.json.writeEndObject();
    }

    private void writeOne(FieldDescriptor field, List<Value> values, JsonOutput out, int depth) throws IOException {
        if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            writeMessage(field.getMessageType(), values, out, depth + 1);
        } else {
            ProtoScalars.write(field, ProtoFields.last(values), out.json);
        }
    }
}
