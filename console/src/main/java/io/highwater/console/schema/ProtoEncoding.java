package io.highwater.console.schema;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.highwater.text.Phrases;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalTime;
import java.util.Map;
import org.apache.kafka.shaded.com.google.protobuf.ByteString;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.Descriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.EnumValueDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.Descriptors.FieldDescriptor;
import org.apache.kafka.shaded.com.google.protobuf.DynamicMessage;
import org.apache.kafka.shaded.com.google.protobuf.Message;

/** Makes messages of the JSON that {@link ProtobufFormat} writes. */
record ProtoEncoding(ProtoFiles files) {
    /** Only the outermost message has its name in a field. */
    Message root(Descriptor type, JsonNode value) throws Misfit {
        return value.isObject() ? ofFields(type, value, true) : message(type, value);
    }

    private Message message(Descriptor type, JsonNode value) throws Misfit {
        String file = type.getFile().getName();
        if (file.equals("google/protobuf/wrappers.proto") || file.equals("google/protobuf/struct.proto")) {
            DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
            set(
                    message,
                    type.getName().equals("Value") ? type.findFieldByName(kindOf(value)) : type.findFieldByNumber(1),
                    value);
            return message.build();
        } else if (file.equals("google/protobuf/any.proto") && value.has("value")) {
            String url = value.path("type_url").asText();
            Descriptor packed = files.message(url.substring(url.lastIndexOf('/') + 1));
            if (packed != null && value.size() == 2) {
                try {
                    return of(type, url, message(packed, value.get("value")).toByteString());
                } catch (Misfit e) {
                    throw e.in("value");
                }
            }
        }
        return value.isObject() ? ofFields(type, value, false) : ofScalar(type, value);
    }

    private static String kindOf(JsonNode value) {
        return switch (value.getNodeType()) {
            case OBJECT -> "struct_value";
            case ARRAY -> "list_value";
            case BOOLEAN -> "bool_value";
            case NUMBER -> "number_value";
            case STRING -> "string_value";
            default -> "null_value";
        };
    }

    /** The reverse of {@link ProtoScalars#writeAsOne}. */
    private static Message ofScalar(Descriptor type, JsonNode value) throws Misfit {
        return switch (type.getFullName()) {
            case "confluent.type.Decimal" -> {
                BigDecimal number = JsonInput.decimal(value, "a decimal");
                yield of(
                        type,
                        ByteString.copyFrom(number.unscaledValue().toByteArray()),
                        number.precision(),
                        number.scale());
            }
            case "google.protobuf.Timestamp" -> {
                Instant time = JsonInput.parsed(value, "a time such as 2027-01-31T14:30:00Z", Instant::parse);
                yield of(type, time.getEpochSecond(), time.getNano());
            }
            case "google.protobuf.Duration" -> {
                Duration time = JsonInput.parsed(value, "a duration such as PT1.5S", Duration::parse);
                int carry = time.isNegative() && time.getNano() > 0 ? 1 : 0; // both parts have the same sign
                yield of(type, time.getSeconds() + carry, time.getNano() - carry * 1_000_000_000);
            }
            case "google.type.Date" -> {
                LocalDate day = JsonInput.parsed(value, "a date such as 2027-01-31", LocalDate::parse);
                yield of(type, day.getYear(), day.getMonthValue(), day.getDayOfMonth());
            }
            case "google.type.TimeOfDay" -> {
                LocalTime time = JsonInput.parsed(value, "a time such as 14:30:00", LocalTime::parse);
                yield of(type, time.getHour(), time.getMinute(), time.getSecond(), time.getNano());
            }
            default -> throw Misfit.needs("an object", value);
        };
    }

    /** With these values in its fields from 1 on. */
    private static Message of(Descriptor type, Object... values) {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (int index = 0; index < values.length; index++) {
            message.setField(type.findFieldByNumber(index + 1), values[index]);
        }
        return message.build();
    }

    private Message ofFields(Descriptor type, JsonNode value, boolean isRoot) throws Misfit {
        DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
        for (Map.Entry<String, JsonNode> each : value.properties()) {
            String name = each.getKey();
            FieldDescriptor field = type.findFieldByName(name);
            if (field == null && isRoot && name.equals(PayloadFormat.TYPE)) {
                continue;
            } else if (field == null) {
                throw name.startsWith("#")
                        ? new Misfit(
                                        "has no type in the schema, and cannot be written; remove it, or name a newer schema")
                                .in(name)
                        : Misfit.unknown(name, type.getFields().stream().map(FieldDescriptor::getName));
            }
            try {
                if (!each.getValue().isNull() || takesNull(field)) {
                    set(message, field, each.getValue());
                }
            } catch (Misfit e) {
                throw e.in(name);
            }
        }
        if (!message.isInitialized()) {
            throw new Misfit("is missing, although it is required")
                    .in(message.findInitializationErrors().getFirst());
        }
        return message.buildPartial();
    }

    /** For all others, null means that the field is absent. */
    private static boolean takesNull(FieldDescriptor field) {
        return !field.isRepeated()
                && switch (field.getJavaType()) {
                    case MESSAGE -> field.getMessageType().getFullName().equals("google.protobuf.Value");
                    case ENUM -> field.getEnumType().getFullName().equals("google.protobuf.NullValue");
                    default -> false;
                };
    }

    private void set(DynamicMessage.Builder message, FieldDescriptor field, JsonNode value) throws Misfit {
        if (field.isMapField()) {
            Descriptor entry = field.getMessageType();
            FieldDescriptor ofKey = entry.findFieldByNumber(1);
            for (Map.Entry<String, JsonNode> each :
                    JsonInput.require(value.isObject(), "an object", value).properties()) {
                String key = each.getKey();
                JsonNode asValue = ofKey.getJavaType() == FieldDescriptor.JavaType.BOOLEAN && key.matches("true|false")
                        ? BooleanNode.valueOf(key.equals("true"))
                        : TextNode.valueOf(key);
                try {
                    message.addRepeatedField(
                            field, of(entry, one(ofKey, asValue), one(entry.findFieldByNumber(2), each.getValue())));
                } catch (Misfit e) {
                    throw e.in(key);
                }
            }
        } else if (field.isRepeated()) {
            JsonInput.require(value.isArray(), "a list", value);
            for (int index = 0; index < value.size(); index++) {
                try {
                    message.addRepeatedField(field, one(field, value.get(index)));
                } catch (Misfit e) {
                    throw e.at(index);
                }
            }
        } else if (field.getContainingOneof() != null && message.hasOneof(field.getContainingOneof())) {
            throw new Misfit("does not go with "
                    + message.getOneofFieldDescriptor(field.getContainingOneof())
                            .getName() + ", because they are in a oneof");
        } else {
            message.setField(field, one(field, value));
        }
    }

    private Object one(FieldDescriptor field, JsonNode value) throws Misfit {
        return switch (field.getType()) {
            case INT32, SINT32, SFIXED32 -> JsonInput.int32(value);
            case UINT32, FIXED32 -> (int) JsonInput.whole(value, Integer.SIZE, false);
            case INT64, SINT64, SFIXED64 -> JsonInput.whole(value, Long.SIZE, true);
            case UINT64, FIXED64 -> JsonInput.whole(value, Long.SIZE, false);
            case FLOAT -> (float) JsonInput.real(value, true);
            case DOUBLE -> JsonInput.real(value, false);
            case BOOL -> JsonInput.bool(value);
            case STRING -> JsonInput.text(value);
            case BYTES -> ByteString.copyFrom(JsonInput.bytes(value));
            case ENUM -> symbol(field, value);
            case MESSAGE, GROUP -> message(field.getMessageType(), value);
        };
    }

    /** A number that the schema lacks is written as it was read. */
    private static EnumValueDescriptor symbol(FieldDescriptor field, JsonNode value) throws Misfit {
        var type = field.getEnumType();
        EnumValueDescriptor symbol =
                value.isNumber() || (value.isNull() && type.getFullName().equals("google.protobuf.NullValue"))
                        ? type.findValueByNumberCreatingIfUnknown(value.isNull() ? 0 : JsonInput.int32(value))
                        : value.isTextual() ? type.findValueByName(value.textValue()) : null;
        if (symbol == null) {
            throw Misfit.needs(
                    "one of "
                            + Phrases.list(type.getValues().stream()
                                    .map(EnumValueDescriptor::getName)
                                    .toList()),
                    value);
        }
        return symbol;
    }
}
