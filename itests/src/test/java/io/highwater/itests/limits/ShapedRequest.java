package io.highwater.itests.limits;

import io.highwater.itests.limits.Shape.Fill;
import java.nio.ByteBuffer;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.NullableSchema;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ByteUtils;

/** Writes the frame of a {@link Shape} by walking its schema. */
final class ShapedRequest {
    /** Kafka's readers refuse longer arrays. */
    static final int MAX_ELEMENTS = 1_000_000;

    private static final int MAX_BYTES = 32 << 20;
    private static final int MAX_ELEMENT_BYTES = 1 << 20;
    private static final String LONG_TEXT = "x".repeat(Short.MAX_VALUE - 7);
    private static final int OUTSIDE = -1;

    /** Shared, so a frame is valid until the next one is written. */
    private static final ByteBuffer FRAME = ByteBuffer.allocate(MAX_BYTES + MAX_ELEMENT_BYTES);

    private final Shape shape;
    private final UsualValues usual;
    private final Map<String, Object> fixed;

    /** @param fixed values by the names of their fields */
    ShapedRequest(Shape shape, UsualValues usual, Map<String, Object> fixed) {
        this.shape = shape;
        this.usual = usual;
        this.fixed = fixed;
    }

    /** The number of elements in the largest frame. */
    int maxElements() {
        if (shape.array().isEmpty()) {
            return 1;
        }
        int elementBytes = (frame(11).remaining() - frame(1).remaining()) / 10;
        // Later numbers have more digits.
        return Math.min(MAX_ELEMENTS, (MAX_BYTES - MAX_ELEMENT_BYTES) / (elementBytes + elementBytes / 2 + 1));
    }

    ByteBuffer frame(int elements) {
        FRAME.clear()
                .putInt(0)
                .putShort(shape.api().id)
                .putShort(shape.version())
                .putInt(1);
        Type.STRING.write(FRAME, shape.hasLongIds() ? LONG_TEXT : "shaped");
        if (shape.api().requestHeaderVersion(shape.version()) >= 2) {
            FRAME.put((byte) 0);
        }
        write(shape.api().messageType.requestSchemas()[shape.version()], "", "", elements, OUTSIDE);
        return FRAME.putInt(0, FRAME.position() - Integer.BYTES).flip();
    }

    /** @param index of the element of the long array that this is part of */
    private void write(Type type, String name, String path, int elements, int index) {
        if (type instanceof TaggedFields) {
            FRAME.put((byte) 0);
        } else if (type.isArray()) {
            writeArray(type, name, path, elements, index);
        } else if (type instanceof Schema schema) {
            if (type instanceof NullableSchema) {
                boolean isNeeded = shape.array().startsWith(path) || name.equals("topology");
                FRAME.put((byte) (isNeeded ? 1 : -1));
                if (!isNeeded) {
                    return;
                }
            }
            for (BoundField field : schema.fields()) {
                write(
                        field.def.type,
                        field.def.name,
                        index == OUTSIDE ? path + "/" + field.def.name : "*",
                        elements,
                        index);
            }
        } else {
            type.write(FRAME, valueOf(type, name, index));
        }
    }

    private void writeArray(Type type, String name, String path, int elements, int index) {
        boolean isLong = path.equals(shape.array());
        int count = isLong ? elements : shape.array().startsWith(path + "/") || usual.hasElement(name) ? 1 : 0;
        if (type instanceof CompactArrayOf) {
            ByteUtils.writeUnsignedVarint(count + 1, FRAME);
        } else {
            FRAME.putInt(count);
        }
        int first = FRAME.position();
        int elementBytes = 0;
        for (int i = 0; i < count; i++) {
            if (i > 0 && shape.fill() == Fill.REPEATED) {
                FRAME.put(FRAME.array(), first, elementBytes);
            } else {
                write(type.arrayElementType().orElseThrow(), name, path, elements, isLong ? i : index);
                elementBytes = FRAME.position() - first;
            }
        }
    }

    private Object valueOf(Type type, String name, int index) {
        Object value = fixed.containsKey(name) ? fixed.get(name) : usual.of(shape.api(), type, name);
        boolean isText = value instanceof String
                || value instanceof ByteBuffer
                || (value == null && type.toString().endsWith("STRING"));
        boolean isLong = index == OUTSIDE
                ? shape.hasLongIds() && usual.isFree(shape.api(), name)
                : shape.fill() == Fill.LONG_NAMES;
        if (isText && isLong) {
            String text = (fixed.containsKey(name) ? value : Math.max(0, index)) + LONG_TEXT;
            return value instanceof ByteBuffer ? ByteBuffer.allocate(text.length()) : text;
        }
        if (index != OUTSIDE && shape.array().contains("forgotten") && value instanceof Integer) {
            return index + 1; // a fetch that forgets its only partition would not wait
        } else if (index <= 0) {
            return value;
        } else if (value instanceof String text) {
            return text + index;
        } else if (value instanceof Uuid id) {
            return new Uuid(id.getMostSignificantBits(), index);
        }
        return value instanceof Integer && usual.isIndex(name) ? (Object) index : value;
    }
}
