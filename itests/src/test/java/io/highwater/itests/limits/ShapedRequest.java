package io.highwater.itests.limits;

import io.highwater.itests.limits.Shape.Fill;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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

    /** Saves their search in each of a million elements. */
    private final Map<Type, Map<String, Optional<Object>>> usualValues = new HashMap<>();

    private Map<String, Object> fixed = Map.of();

    /** The longest array so far. A shorter one is a copy of its beginning. */
    private byte[] longest = new byte[0];

    /** By a number of elements: where they end in {@link #longest}. */
    private int[] ends = {0};

    ShapedRequest(Shape shape, UsualValues usual) {
        this.shape = shape;
        this.usual = usual;
    }

    /** The number of elements in the largest frame. */
    int maxElements() {
        if (shape.array().isEmpty()) {
            return 1;
        }
        int elementBytes = (frame(11, Map.of()).remaining() - frame(1, Map.of()).remaining()) / 10;
        // Later numbers have more digits.
        return Math.min(MAX_ELEMENTS, (MAX_BYTES - MAX_ELEMENT_BYTES) / (elementBytes + elementBytes / 2 + 1));
    }

    /** @param values by the names of their fields; those in the long array must be the same in each call */
    ByteBuffer frame(int elements, Map<String, Object> values) {
        fixed = values;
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
        Type element = type.arrayElementType().orElseThrow();
        if (isLong) {
            writeLongArray(element, name, path, elements);
        } else if (count > 0) {
            write(element, name, path, elements, index);
        }
    }

    private void writeLongArray(Type element, String name, String path, int elements) {
        if (elements < ends.length) {
            FRAME.put(longest, 0, ends[elements]);
            return;
        }
        int first = FRAME.position();
        ends = new int[elements + 1];
        for (int i = 0; i < elements; i++) {
            if (i > 0 && shape.fill() == Fill.REPEATED) {
                FRAME.put(FRAME.array(), first, ends[1]);
            } else {
                write(element, name, path, elements, i);
            }
            ends[i + 1] = FRAME.position() - first;
        }
        longest = Arrays.copyOfRange(FRAME.array(), first, FRAME.position());
    }

    private Object usualValueOf(Type type, String name) {
        Map<String, Optional<Object>> ofType = usualValues.computeIfAbsent(type, any -> new HashMap<>());
        Optional<Object> value = ofType.get(name);
        if (value == null) {
            value = Optional.ofNullable(usual.of(shape.api(), type, name));
            ofType.put(name, value);
        }
        return value.orElse(null);
    }

    private Object valueOf(Type type, String name, int index) {
        Object value = fixed.containsKey(name) ? fixed.get(name) : usualValueOf(type, name);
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
