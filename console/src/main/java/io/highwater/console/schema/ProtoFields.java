package io.highwater.console.schema;

import io.highwater.text.Phrases;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.CodedOutputStream;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.OneofDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;

/** The fields of one Protobuf message as they are stored. A nested message is only read when it is written. */
final class ProtoFields {
    /** What one stored value counts against the limit of the output, for its memory. */
    private static final int VALUE_BYTES = 12;

    /** A number in {@code bits}, or else {@code length} bytes. */
    @SuppressWarnings("ArrayRecordComponent")
    record Value(int tag, long bits, byte[] source, int from, int length) {
        /** Reads as the default of each type. */
        static final Value ZERO = new Value(0, 0, new byte[0], 0, 0);

        int number() {
            return WireFormat.getTagFieldNumber(tag);
        }

        int wireType() {
            return WireFormat.getTagWireType(tag);
        }

        byte[] bytes() {
            return Arrays.copyOfRange(source, from, from + length);
        }

        CodedInputStream input() {
            return CodedInputStream.newInstance(source, from, length);
        }

        /** Reads a value that is inside of this one. */
        Value read(int innerTag, CodedInputStream in) throws IOException {
            int wireType = WireFormat.getTagWireType(innerTag);
            int size = wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED ? in.readRawVarint32() : 0;
            int start = in.getTotalBytesRead();
            long number = 0;
            switch (wireType) {
                case WireFormat.WIRETYPE_VARINT -> number = in.readRawVarint64();
                case WireFormat.WIRETYPE_FIXED64 -> number = in.readFixed64();
                case WireFormat.WIRETYPE_FIXED32 -> number = Integer.toUnsignedLong(in.readFixed32());
                case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.skipRawBytes(size);
                case WireFormat.WIRETYPE_START_GROUP -> {
                    in.skipField(innerTag);
                    size = in.getTotalBytesRead() - start - CodedOutputStream.computeUInt32SizeNoTag(innerTag);
                }
                default -> throw new UndecodableException("its bytes are not valid");
            }
            return new Value(innerTag, number, source, from + start, size);
        }
    }

    final Descriptor type;

    /** Those that the schema does not have, by their numbers. */
    final List<Value> unknown = new ArrayList<>(0);

    private final Map<FieldDescriptor, List<Value>> known = new HashMap<>();

    /** @param pieces are merged, as Protobuf does with a message that is stored more than once */
    ProtoFields(Descriptor type, List<Value> pieces, JsonOutput out) throws IOException {
        this.type = type;
        Map<OneofDescriptor, FieldDescriptor> chosen = new HashMap<>();
        for (Value piece : pieces) {
            CodedInputStream in = piece.input();
            while (!in.isAtEnd()) {
                Value value = piece.read(in.readTag(), in);
                out.spend(VALUE_BYTES + (value.wireType() == WireFormat.WIRETYPE_START_GROUP ? value.length() : 0L));
                FieldDescriptor field = type.findFieldByNumber(value.number());
                if (field == null) {
                    unknown.add(value);
                    continue;
                } else if (!fits(field, value.wireType())) {
                    throw new UndecodableException("the field " + Phrases.cut(field.getName()) + " has another type");
                }
                FieldDescriptor rival =
                        field.getContainingOneof() == null ? null : chosen.put(field.getContainingOneof(), field);
                if (rival != null && !rival.equals(field)) {
                    known.remove(rival);
                }
                known.computeIfAbsent(field, first -> new ArrayList<>(1)).add(value);
            }
        }
        unknown.sort(Comparator.comparingInt(Value::number));
    }

    private static boolean fits(FieldDescriptor field, int wireType) {
        boolean isMessage = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
        return wireType == field.getLiteType().getWireType()
                || (wireType == WireFormat.WIRETYPE_LENGTH_DELIMITED && (isMessage || field.isPackable()))
                || (wireType == WireFormat.WIRETYPE_START_GROUP && isMessage);
    }

    List<Value> all(FieldDescriptor field) {
        return known.getOrDefault(field, List.of());
    }

    /** The value that counts, of a field that is not repeated. */
    Value last(int number) {
        return last(all(type.findFieldByNumber(number)));
    }

    static Value last(List<Value> values) {
        return values.isEmpty() ? Value.ZERO : values.get(values.size() - 1);
    }
}
