package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import io.highwater.text.Phrases;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.BinaryEncoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Writes the JSON that {@link AvroFormat} makes as Avro again. For one value. */
final class AvroEncoding {
    private static final Pattern DURATION = Pattern.compile("P(\\d{1,10})M(\\d{1,10})DT(\\d{1,7}(?:\\.\\d{1,3})?)S");

    /** Unions within unions of the same shape could otherwise take for ever. */
    private static final int MAX_FAILED_BRANCHES = 1_000_000;

    private final ByteBufferOutputStream bytes = new ByteBufferOutputStream(128);
    private final BinaryEncoder out = EncoderFactory.get().directBinaryEncoder(bytes, null);
    private int failedBranches;

    /** Whether a union has had several branches besides null. */
    private boolean hasChosen;

    private AvroEncoding() {}

    static byte[] of(Schema schema, JsonNode value) throws IOException {
        AvroEncoding encoding = new AvroEncoding();
        encoding.write(schema, value);
        return Utils.toArray(encoding.bytes.buffer().flip());
    }

    /** Whether the JSON of a payload would not be written as that again, because of a union. */
    static boolean takesOtherBranch(Schema schema, JsonNode value, ByteBuffer payload) throws IOException {
        AvroEncoding encoding = new AvroEncoding();
        encoding.write(schema, value);
        return encoding.hasChosen && !encoding.bytes.buffer().flip().equals(payload);
    }

    /** Of the type bytes or fixed, without a length. */
    static byte[] bytesOf(Schema schema, JsonNode value) throws IOException {
        int size = schema.getType() == Schema.Type.FIXED ? schema.getFixedSize() : -1;
        byte[] result = switch (AvroFormat.logicalName(schema)) {
            case "decimal" -> unscaled((LogicalTypes.Decimal) schema.getLogicalType(), size, value);
            case "big-decimal" -> {
                AvroEncoding inner = new AvroEncoding();
                BigDecimal number = JsonInput.decimal(value, "a decimal");
                inner.out.writeBytes(number.unscaledValue().toByteArray());
                inner.out.writeInt(number.scale());
                yield Utils.toArray(inner.bytes.buffer().flip());
            }
            case "uuid" -> {
                UUID id = uuid(value);
                yield ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .array();
            }
            case "duration" -> JsonInput.parsed(value, "a duration such as P1M2DT0.003S", AvroEncoding::duration);
            default -> JsonInput.bytes(value);
        };
        JsonInput.require(size < 0 || result.length == size, size + " bytes", value);
        return result;
    }

    private void write(Schema schema, JsonNode value) throws IOException {
        switch (schema.getType()) {
            case RECORD -> writeRecord(schema, value);
            case ARRAY -> {
                startItems(JsonInput.require(value.isArray(), "a list", value));
                for (int index = 0; index < value.size(); index++) {
                    try {
                        write(schema.getElementType(), value.get(index));
                    } catch (Misfit e) {
                        throw e.at(index);
                    }
                }
                out.writeLong(0);
            }
            case MAP -> {
                startItems(JsonInput.require(value.isObject(), "an object", value));
                for (Map.Entry<String, JsonNode> each : value.properties()) {
                    out.writeString(JsonInput.wellFormed(each.getKey()));
                    writeField(each.getKey(), schema.getValueType(), each.getValue());
                }
                out.writeLong(0);
            }
            case UNION -> writeUnion(schema, value);
            case ENUM -> {
                if (!value.isTextual() || !schema.hasEnumSymbol(value.textValue())) {
                    throw Misfit.needs("one of " + Phrases.list(schema.getEnumSymbols()), value);
                }
                out.writeEnum(schema.getEnumOrdinal(value.textValue()));
            }
            case STRING -> {
                var unused = AvroFormat.logicalName(schema).equals("uuid") ? uuid(value) : null;
                out.writeString(JsonInput.text(value));
            }
            case BYTES -> out.writeBytes(bytesOf(schema, value));
            case FIXED -> out.writeFixed(bytesOf(schema, value));
            case INT, LONG -> out.writeLong(number(schema, value));
            case FLOAT -> out.writeFloat((float) JsonInput.real(value, true));
            case DOUBLE -> out.writeDouble(JsonInput.real(value, false));
            case BOOLEAN -> out.writeBoolean(JsonInput.bool(value));
            case NULL -> JsonInput.require(value.isNull(), "null", value);
        }
    }

    private void startItems(JsonNode items) throws IOException {
        if (!items.isEmpty()) {
            out.writeLong(items.size());
        }
    }

    private void writeField(String name, Schema schema, JsonNode value) throws IOException {
        try {
            write(schema, value);
        } catch (Misfit e) {
            throw e.in(name);
        }
    }

    private void writeRecord(Schema schema, JsonNode value) throws IOException {
        if (schema.getFullName().equals(AvroFormat.VARIABLE_DECIMAL)) {
            BigDecimal number = JsonInput.decimal(value, "a decimal");
            out.writeInt(number.scale());
            out.writeBytes(number.unscaledValue().toByteArray());
            return;
        }
        JsonInput.require(value.isObject(), "an object", value);
        for (Map.Entry<String, JsonNode> each : value.properties()) {
            if (schema.getField(each.getKey()) == null
                    && !(each.getKey().equals(PayloadFormat.TYPE) && isNamed(schema, each.getValue()))) {
                throw Misfit.unknown(each.getKey(), schema.getFields().stream().map(Schema.Field::name));
            }
        }
        for (Schema.Field field : schema.getFields()) {
            JsonNode given = value.get(field.name());
            if (given != null) {
                writeField(field.name(), field.schema(), given);
            } else {
                writeDefault(field);
            }
        }
    }

    private void writeDefault(Schema.Field field) throws IOException {
        try {
            new GenericDatumWriter<>(field.schema()).write(GenericData.get().getDefaultValue(field), out);
        } catch (AvroRuntimeException e) {
            throw new Misfit("is missing, and has no " + (field.hasDefaultValue() ? "valid " : "") + "default")
                    .in(field.name());
        }
    }

    /** Takes the branch that the value suits best, and that it fits. */
    private void writeUnion(Schema union, JsonNode value) throws IOException {
        List<Schema> branches = union.getTypes();
        JsonNode type = value.get(PayloadFormat.TYPE);
        Misfit misfit = null;
        if (type == null
                && value.isObject()
                && AvroFormat.hasSeveralRecords(union)
                && branches.stream().noneMatch(each -> each.getType() == Schema.Type.MAP)) {
            throw new Misfit("is missing; it needs one of " + Phrases.list(namesOf(union))).in(PayloadFormat.TYPE);
        }
        int start = bytes.position();
        for (int rank = 0; rank <= 2; rank++) {
            for (int index = 0; index < branches.size(); index++) {
                if (rankOf(branches.get(index), value, union) == rank) {
                    try {
                        out.writeIndex(index);
                        write(branches.get(index), value);
                        hasChosen |= branches.size() > (union.isNullable() ? 2 : 1) && !value.isNull();
                        return;
                    } catch (Misfit e) {
                        misfit = misfit == null || e.isDeeperThan(misfit) ? e : misfit;
                        bytes.position(start);
                        if (++failedBranches > MAX_FAILED_BRANCHES) {
                            throw new IOException("its unions have too many branches to try", e);
                        }
                    }
                }
            }
        }
        throw misfit != null
                ? misfit
                : Misfit.needs("one of the types " + Phrases.list(namesOf(union)), type == null ? value : type);
    }

    /** From 0 for a branch that prints its values like this one. -1 if it cannot fit. */
    private static int rankOf(Schema branch, JsonNode value, Schema union) {
        boolean isDecimal = AvroFormat.logicalName(branch).endsWith("decimal")
                || branch.getFullName().equals(AvroFormat.VARIABLE_DECIMAL);
        if (isDecimal) {
            return value.isNumber() ? 1 : value.isTextual() ? 2 : -1;
        }
        return switch (branch.getType()) {
            case NULL -> value.isNull() ? 0 : -1;
            case BOOLEAN -> value.isBoolean() ? 0 : -1;
            case ARRAY -> value.isArray() ? 0 : -1;
            case MAP -> value.isObject() ? 1 : -1;
            case RECORD ->
                value.isObject()
                                && (value.has(PayloadFormat.TYPE)
                                        ? isNamed(branch, value.get(PayloadFormat.TYPE))
                                        : !AvroFormat.hasSeveralRecords(union))
                        ? 0
                        : -1;
            case STRING -> value.isTextual() ? 0 : -1;
            case ENUM, BYTES, FIXED -> value.isTextual() ? 1 : -1;
            case INT, LONG ->
                value.isIntegralNumber()
                        ? branch.getLogicalType() == null ? 0 : 1
                        : value.isNumber() || value.isTextual()
                                ? branch.getLogicalType() != null && value.isTextual() ? 1 : 2
                                : -1;
            case FLOAT, DOUBLE ->
                value.isNumber()
                        ? isExact(value, branch.getType() == Schema.Type.FLOAT) ? value.isIntegralNumber() ? 1 : 0 : 2
                        : value.isTextual() ? 1 : -1;
            case UNION -> -1;
        };
    }

    private static boolean isExact(JsonNode number, boolean asFloat) {
        double real = asFloat ? number.floatValue() : number.doubleValue();
        return Double.isFinite(real)
                && new BigDecimal(asFloat ? Float.toString((float) real) : Double.toString(real))
                                .compareTo(number.decimalValue())
                        == 0;
    }

    private static boolean isNamed(Schema record, JsonNode type) {
        return record.getFullName().equals(type.textValue());
    }

    private static List<String> namesOf(Schema union) {
        return union.getTypes().stream().map(Schema::getFullName).toList();
    }

    /** A time is a string, or the number that Avro stores. */
    private static long number(Schema schema, JsonNode value) throws Misfit {
        String logical = AvroFormat.logicalName(schema);
        boolean isInt = schema.getType() == Schema.Type.INT;
        if (!value.isTextual() || !(logical.equals("date") || logical.contains("time"))) {
            return JsonInput.whole(value, isInt ? Integer.SIZE : Long.SIZE, true);
        } else if (logical.equals("date")) {
            return JsonInput.parsed(
                    value,
                    "a date such as 2027-01-31",
                    text -> Math.toIntExact(LocalDate.parse(text).toEpochDay()));
        }
        long unitNanos = logical.endsWith("millis") ? 1_000_000 : logical.endsWith("micros") ? 1_000 : 1;
        String unit =
                " in " + logical.substring(logical.lastIndexOf('-') + 1).replaceFirst("s$", "seconds") + ", such as ";
        if (logical.startsWith("time-")) {
            return JsonInput.parsed(
                    value,
                    "a time" + unit + "14:30:00",
                    text -> units(Instant.EPOCH.plusNanos(LocalTime.parse(text).toNanoOfDay()), unitNanos));
        }
        String zone = logical.startsWith("local-") ? "Z" : "";
        return JsonInput.parsed(
                value,
                "a time" + unit + "2027-01-31T14:30:00" + (zone.isEmpty() ? "Z" : ""),
                text -> units(Instant.parse(text + zone), unitNanos));
    }

    private static long units(Instant time, long unitNanos) {
        if (time.getNano() % unitNanos != 0) {
            throw new ArithmeticException("too many digits");
        }
        long perSecond = 1_000_000_000 / unitNanos;
        int carry = time.getEpochSecond() < 0 ? 1 : 0; // or the product could be below the lowest long
        return Math.addExact(
                Math.multiplyExact(time.getEpochSecond() + carry, perSecond),
                time.getNano() / unitNanos - carry * perSecond);
    }

    /** @param size of a fixed; negative for bytes */
    private static byte[] unscaled(LogicalTypes.Decimal type, int size, JsonNode value) throws Misfit {
        String what = "a decimal with at most " + (type.getPrecision() - type.getScale())
                + " digits before the point, and " + type.getScale() + " behind it";
        BigDecimal number = JsonInput.decimal(value, what).stripTrailingZeros();
        JsonInput.require(
                number.scale() <= type.getScale()
                        && (number.signum() == 0
                                || number.precision() - number.scale() <= type.getPrecision() - type.getScale()),
                what,
                value);
        byte[] shortest = number.setScale(type.getScale()).unscaledValue().toByteArray();
        byte[] padded = new byte[Math.max(size, shortest.length)];
        Arrays.fill(padded, (byte) (number.signum() < 0 ? -1 : 0));
        System.arraycopy(shortest, 0, padded, padded.length - shortest.length, shortest.length);
        return padded;
    }

    private static UUID uuid(JsonNode value) throws Misfit {
        UUID id = JsonInput.parsed(value, "a UUID", UUID::fromString);
        JsonInput.require(id.toString().equalsIgnoreCase(value.textValue()), "a UUID", value);
        return id;
    }

    private static byte[] duration(String text) {
        Matcher parts = DURATION.matcher(text);
        if (!parts.matches()) {
            throw new IllegalArgumentException("no duration");
        }
        return ByteBuffer.allocate(3 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(Integer.parseUnsignedInt(parts.group(1)))
                .putInt(Integer.parseUnsignedInt(parts.group(2)))
                .putInt(Integer.parseUnsignedInt(
                        new BigDecimal(parts.group(3)).movePointRight(3).toPlainString()))
                .array();
    }
}
