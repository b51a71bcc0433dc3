package io.highwater.console.schema;

import io.highwater.console.schema.ProtoFields.Value;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;

/**
 * Writes Protobuf as JSON, with the names of the schema. A field that is absent has its default, unless it can be told
 * from that. One that the schema lacks appears by its number, as {@code #7}.
 */
final class ProtobufFormat implements PayloadFormat {
    private final ProtoFiles files;

    ProtobufFormat(ProtoFiles files) {
        this.files = files;
    }

    @Override
    public void write(ByteBuffer frame, ByteBuffer payload, JsonOutput out) throws IOException {
        Descriptor type = indexed(frame, out);
        byte[] bytes = Utils.toArray(payload);
        payload.position(payload.limit());
        writeMessage(type, List.of(new Value(0, 0, bytes, 0, bytes.length)), out, 0);
    }

    /** Reads the path to the message among those of the file. An empty one means the first. */
    private Descriptor indexed(ByteBuffer frame, JsonOutput out) throws UndecodableException {
        int count = ByteUtils.readVarint(frame);
        List<Descriptor> choices = files.main.getMessageTypes();
        for (int level = 1; ; level++) {
            int index = count == 0 ? 0 : ByteUtils.readVarint(frame);
            if (count < 0 || index < 0 || index >= choices.size()) {
                throw new UndecodableException("its indexes name no message");
            }
            out.spend(index); // for the search among the choices
            Descriptor chosen = chosen(choices, index);
            if (level >= count) {
                return chosen;
            }
            choices = chosen.getNestedTypes();
        }
    }

    /** Java's serializer counts the messages that the text spells out. The others also count those of maps. */
    private static Descriptor chosen(List<Descriptor> choices, int index) throws UndecodableException {
        Descriptor ofOthers = choices.get(index);
        int left = index;
        for (Descriptor ofJava : choices) {
            if (!isImplied(ofJava) && left-- == 0) {
                if (!isImplied(ofOthers) && !ofJava.equals(ofOthers)) {
                    throw new UndecodableException(
                            "its indexes can name two messages, because only some serializers count maps");
                }
                return ofJava;
            }
        }
        return ofOthers;
    }

    private static boolean isImplied(Descriptor type) {
        return type.getName().endsWith(ProtoParser.IMPLIED);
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
