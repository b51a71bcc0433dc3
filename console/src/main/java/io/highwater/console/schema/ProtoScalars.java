package io.highwater.console.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import io.highwater.console.schema.ProtoFields.Value;
import java.io.IOException;
import java.math.BigInteger;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.List;
import org.apache.kafka.shaded.com.google.protobuf.CodedInputStream;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.EnumValueDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.WireFormat;
import org.jspecify.annotations.Nullable;

/** The values of Protobuf that become one number or string of JSON. */
final class ProtoScalars {
    private ProtoScalars() {}

    static void write(FieldDescriptor field, Value value, JsonGenerator json) throws IOException {
        json.writeObject(read(field, value)); // needs no codec for these types
    }

    static @Nullable Object read(FieldDescriptor field, Value value) throws UndecodableException {
        long bits = value.bits();
        return switch (field.getType()) {
            case INT32, SFIXED32 -> (int) bits;
            case INT64, SFIXED64 -> bits;
            case UINT32, FIXED32 -> Integer.toUnsignedLong((int) bits);
            case UINT64, FIXED64 -> unsigned(bits);
            case SINT32 -> CodedInputStream.decodeZigZag32((int) bits);
            case SINT64 -> CodedInputStream.decodeZigZag64(bits);
            case FLOAT -> Float.intBitsToFloat((int) bits);
            case DOUBLE -> Double.longBitsToDouble(bits);
            case BOOL -> bits != 0;
            case STRING -> JsonOutput.text(value.bytes());
            case ENUM -> {
                if (field.getEnumType().getFullName().equals("google.protobuf.NullValue")) {
                    yield null;
                }
                EnumValueDescriptor named = field.getEnumType().findValueByNumber((int) bits);
                yield named == null ? (Object) (int) bits : named.getName();
            }
            case BYTES, MESSAGE, GROUP -> value.bytes();
        };
    }

    /** Writes a message that is a time or a decimal. Returns false for others, and for such as a date without a year. */
    static boolean writeAsOne(ProtoFields fields, JsonOutput out) throws IOException {
        if (fields.type.getFullName().equals("confluent.type.Decimal")) {
            out.writeDecimal(fields.last(1).bytes(), small(fields, 3));
            return true;
        }
        Object time;
        try {
            time = switch (fields.type.getFullName()) {
                case "google.protobuf.Timestamp" ->
                    Instant.ofEpochSecond(fields.last(1).bits(), small(fields, 2));
                case "google.protobuf.Duration" ->
                    Duration.ofSeconds(fields.last(1).bits(), small(fields, 2));
                case "google.type.Date" ->
                    small(fields, 1) == 0 ? null : LocalDate.of(small(fields, 1), small(fields, 2), small(fields, 3));
                case "google.type.TimeOfDay" ->
                    DateTimeFormatter.ISO_LOCAL_TIME.format(
                            LocalTime.of(small(fields, 1), small(fields, 2), small(fields, 3), small(fields, 4)));
                default -> null;
            };
        } catch (DateTimeException | ArithmeticException outOfRange) {
            return false;
        }
        if (time != null) {
            out.json.writeString(time.toString());
        }
        return time != null;
    }

    /** @param values sorted by their numbers */
    static void writeUnknown(List<Value> values, JsonGenerator json) throws IOException {
        for (int i = 0; i < values.size(); i++) {
            Value value = values.get(i);
            if (i == 0 || values.get(i - 1).number() != value.number()) {
                json.writeArrayFieldStart("#" + value.number());
            }
            boolean isBytes = value.wireType() == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    || value.wireType() == WireFormat.WIRETYPE_START_GROUP;
            json.writeObject(isBytes ? value.bytes() : unsigned(value.bits()));
            if (i == values.size() - 1 || values.get(i + 1).number() != value.number()) {
                json.writeEndArray();
            }
        }
    }

    private static int small(ProtoFields fields, int number) {
        return (int) fields.last(number).bits();
    }

    private static Object unsigned(long bits) {
        return bits >= 0 ? (Object) bits : new BigInteger(Long.toUnsignedString(bits));
    }
}
