package io.highwater.console.schema;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.format.DateTimeFormatter;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.avro.LogicalTypes;
import org.apache.avro.NameValidator;
import org.apache.avro.Schema;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/** Writes Avro as JSON while it reads. It makes no objects of the schema's types, so no schema can name a class. */
final class AvroFormat implements PayloadFormat {
    /** Debezium's type for a decimal column without a fixed scale. */
    static final String VARIABLE_DECIMAL = "io.debezium.data.VariableScaleDecimal";

    /** A look at so many costs as much as a byte of JSON. */
    private static final int BRANCHES_PER_BYTE = 8;

    private final Schema root;
    private final boolean isOfApicurio;

    /**
     * @param references each after those that it needs
     * @param isOfApicurio whether the registry is that
     */
    AvroFormat(String text, Iterable<String> references, SchemaSize size, boolean isOfApicurio) throws IOException {
        this.isOfApicurio = isOfApicurio;
        // The registry has accepted it, and the reader of a record needs no defaults.
        Schema.Parser parser = new Schema.Parser(NameValidator.NO_VALIDATION).setValidateDefaults(false);
        for (String each : references) {
            parser.parse(measured(each, size));
        }
        root = parser.parse(measured(text, size));
    }

    private static String measured(String text, SchemaSize size) throws IOException {
        try (JsonParser json = JsonOutput.FACTORY.createParser(text).enable(JsonParser.Feature.ALLOW_COMMENTS)) {
            for (JsonToken token = json.nextToken(); token != null; token = json.nextToken()) {
                if (token == JsonToken.VALUE_STRING
                        && ("name".equals(json.currentName()) || "namespace".equals(json.currentName()))) {
                    SchemaSize.checkName(json.getTextLength());
                } else if (token.isStructStart()
                        || (token.isScalarValue() && json.getParsingContext().inArray())) {
                    size.addParts(1);
                }
            }
        }
        return text;
    }

    @Override
    public void write(SchemaFrame frame, JsonOutput out) throws IOException {
        ByteBuffer payload = frame.payload();
        if (hasLength(frame)) {
            write(root, payload.order(ByteOrder.LITTLE_ENDIAN), false, out);
        } else if (isOfApicurio && beginsWithLength(payload.duplicate())) {
            throw new UndecodableException("its first byte can be a length, which only some serializers write");
        } else {
            writeBytes(root, take(payload, payload.remaining()), out);
        }
    }

    @Override
    public Encoded encode(JsonNode value, @Nullable SchemaFrame stored) throws IOException {
        return new Encoded(
                stored == null ? new byte[0] : null,
                hasLength(stored) ? AvroEncoding.of(root, value) : AvroEncoding.bytesOf(root, value));
    }

    @Override
    public void checkEditable(JsonNode original, SchemaFrame stored) throws IOException {
        if (hasLength(stored) && AvroEncoding.takesOtherBranch(root, original, stored.payload())) {
            throw new IOException("it has a union whose branches look the same in JSON, and would get another branch."
                    + " To accept that, remove the stored bytes from the line, and keep its field \"decoded\"");
        }
    }

    /** Confluent's serializers write none if the whole schema is bytes, also with a logical type. */
    private boolean hasLength(@Nullable SchemaFrame frame) {
        return root.getType() != Schema.Type.BYTES || (frame != null && frame.isOfApicurio());
    }

    private static boolean beginsWithLength(ByteBuffer payload) {
        try {
            return ByteUtils.readVarlong(payload) == payload.remaining();
        } catch (IllegalArgumentException | BufferUnderflowException e) {
            return false;
        }
    }

    /** The fields alone may then not tell which record a value is. */
    static boolean hasSeveralRecords(Schema union) {
        int records = 0;
        for (Schema branch : union.getTypes()) {
            records += branch.getType() == Schema.Type.RECORD
                            && !branch.getFullName().equals(VARIABLE_DECIMAL)
                    ? 1
                    : 0;
        }
        return records > 1;
    }

    /** @param isNamed whether a record gets its name */
    private static void write(Schema schema, ByteBuffer in, boolean isNamed, JsonOutput out) throws IOException {
        JsonGenerator json = out.json;
        switch (schema.getType()) {
            case RECORD -> writeRecord(schema, in, isNamed, out);
            case ARRAY -> {
                json.writeStartArray();
                writeItems(schema.getElementType(), false, in, out);
                json.writeEndArray();
            }
            case MAP -> {
                json.writeStartObject();
                writeItems(schema.getValueType(), true, in, out);
                json.writeEndObject();
            }
            case UNION -> {
                Schema branch = schema.getTypes().get(ByteUtils.readVarint(in));
                boolean isRecord = branch.getType() == Schema.Type.RECORD;
                out.spend(isRecord ? schema.getTypes().size() / BRANCHES_PER_BYTE : 0);
                write(branch, in, isRecord && hasSeveralRecords(schema), out);
            }
            case ENUM -> json.writeString(schema.getEnumSymbols().get(ByteUtils.readVarint(in)));
            case STRING -> json.writeString(JsonOutput.text(bytes(in)));
            case BYTES -> writeBytes(schema, bytes(in), out);
            case FIXED -> writeBytes(schema, take(in, schema.getFixedSize()), out);
            case INT -> {
                int number = Math.toIntExact(ByteUtils.readVarlong(in));
                writeNumber(schema, number, json);
            }
            case LONG -> writeNumber(schema, ByteUtils.readVarlong(in), json);
            case FLOAT -> json.writeNumber(in.getFloat());
            case DOUBLE -> json.writeNumber(in.getDouble());
            case BOOLEAN -> json.writeBoolean(Objects.checkIndex(in.get(), 2) == 1);
            case NULL -> json.writeNull();
        }
    }

    private static void writeRecord(Schema schema, ByteBuffer in, boolean isNamed, JsonOutput out) throws IOException {
        if (schema.getFullName().equals(VARIABLE_DECIMAL)) {
            int scale = ByteUtils.readVarint(in);
            out.writeDecimal(bytes(in), scale);
            return;
        }
        out.json.writeStartObject();
        if (isNamed) {
            out.json.writeStringField(TYPE, schema.getFullName());
        }
        for (Schema.Field field : schema.getFields()) {
            out.json.writeFieldName(field.name());
            write(field.schema(), in, false, out);
        }
        out.json.writeEndObject();
    }

    /** Each item writes something, so the limit of the output ends any count. */
    private static void writeItems(Schema item, boolean hasKeys, ByteBuffer in, JsonOutput out) throws IOException {
        for (long count = ByteUtils.readVarlong(in); count != 0; count = ByteUtils.readVarlong(in)) {
            if (count < 0) {
                long unusedBlockBytes = ByteUtils.readVarlong(in);
            }
            for (long left = Math.absExact(count); left > 0; left--) {
                if (hasKeys) {
                    out.json.writeFieldName(JsonOutput.text(bytes(in)));
                }
                write(item, in, false, out);
            }
        }
    }

    private static void writeNumber(Schema schema, long number, JsonGenerator json) throws IOException {
        String time;
        try {
            time = switch (logicalName(schema)) {
                case "date" -> LocalDate.ofEpochDay(number).toString();
                case "time-millis" -> timeOfDay(TimeUnit.MILLISECONDS.toNanos(number));
                case "time-micros" -> timeOfDay(TimeUnit.MICROSECONDS.toNanos(number));
                case "timestamp-millis" -> Instant.ofEpochMilli(number).toString();
                case "timestamp-micros" -> ofMicros(number).toString();
                case "timestamp-nanos" -> Instant.EPOCH.plusNanos(number).toString();
                case "local-timestamp-millis" -> local(Instant.ofEpochMilli(number));
                case "local-timestamp-micros" -> local(ofMicros(number));
                case "local-timestamp-nanos" -> local(Instant.EPOCH.plusNanos(number));
                default -> null;
            };
        } catch (DateTimeException outOfRange) {
            time = null;
        }
        if (time == null) {
            json.writeNumber(number);
        } else {
            json.writeString(time);
        }
    }

    private static void writeBytes(Schema schema, byte[] bytes, JsonOutput out) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(bytes);
        switch (logicalName(schema)) {
            case "decimal" -> out.writeDecimal(bytes, ((LogicalTypes.Decimal) schema.getLogicalType()).getScale());
            case "big-decimal" -> out.writeDecimal(bytes(in), ByteUtils.readVarint(in));
            case "uuid" -> out.json.writeString(new UUID(in.getLong(), in.getLong()).toString());
            case "duration" ->
                out.json.writeString("P"
                        + Integer.toUnsignedString(
                                in.order(ByteOrder.LITTLE_ENDIAN).getInt()) + "M"
                        + Integer.toUnsignedString(in.getInt()) + "DT"
                        + BigDecimal.valueOf(Integer.toUnsignedLong(in.getInt()), 3) + "S");
            default -> out.json.writeBinary(bytes);
        }
    }

    static String logicalName(Schema schema) {
        return schema.getLogicalType() == null ? "" : schema.getLogicalType().getName();
    }

    private static Instant ofMicros(long micros) {
        return Instant.ofEpochSecond(micros / 1_000_000, micros % 1_000_000 * 1_000);
    }

    private static String timeOfDay(long nanos) {
        return DateTimeFormatter.ISO_LOCAL_TIME.format(LocalTime.ofNanoOfDay(nanos));
    }

    private static String local(Instant time) {
        return time.toString().replace("Z", "");
    }

    private static byte[] bytes(ByteBuffer in) {
        return take(in, ByteUtils.readVarlong(in));
    }

    private static byte[] take(ByteBuffer in, long length) {
        if (length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] bytes = new byte[Math.toIntExact(length)];
        in.get(bytes);
        return bytes;
    }
}
