package io.highwater.wire.frame;

import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.CompactArrayOf;
import org.apache.kafka.common.protocol.types.NullableSchema;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.utils.internals.ImplicitLinkedHashCollection;
import org.jspecify.annotations.Nullable;

/**
 * Looks through a request before it is decoded, and adds to its cost the work on the arrays that Kafka's readers put
 * into keyed collections ({@link HashCrowding}). Nothing could stop the reader once it has begun. Hot for
 * Produce. An object is for one request.
 */
final class KeyedArrays {
    private static final Map<Schema, Layout> LAYOUTS = new ConcurrentHashMap<>();

    private final ByteBuffer bytes;
    private final BoundedReadable in;
    private final RequestRoom room;
    private final short version;

    private interface Step {
        void skip(KeyedArrays request);
    }

    /** How to get past a value. */
    private record Layout(Step step, boolean hasKeys) {}

    private KeyedArrays(ByteBuffer bytes, RequestRoom room, short version) {
        this.bytes = bytes;
        this.in = new BoundedReadable(bytes, room);
        this.room = room;
        this.version = version;
    }

    /**
     * Checks the body that begins at the position, which stays as it is.
     *
     * @throws LimitException if it is refused
     * @throws RuntimeException if it is malformed
     */
    static void check(ByteBuffer body, RequestRoom room, ApiKeys api, short version) {
        Schema schema = api.messageType.requestSchemas()[version];
        Layout layout = LAYOUTS.get(schema);
        if (layout == null) {
            layout = layoutOf(schema, api.messageType.newRequest().getClass());
            LAYOUTS.put(schema, layout);
        }
        if (layout.hasKeys) {
            layout.step.skip(new KeyedArrays(body.duplicate(), room, version));
        }
    }

    /** @param javaType of the field into which the value is read */
    private static Layout layoutOf(Type type, java.lang.reflect.Type javaType) {
        if (type instanceof Schema schema) {
            return layoutOfStruct(schema, (Class<?>) javaType);
        } else if (type.isArray()) {
            return layoutOfArray(type, javaType);
        }
        return new Layout(type instanceof TaggedFields ? KeyedArrays::skipTaggedFields : stepOver(type), false);
    }

    private static Layout layoutOfStruct(Schema schema, Class<?> struct) {
        List<Layout> fields = new ArrayList<>();
        for (BoundField field : schema.fields()) {
            fields.add(layoutOf(field.def.type, javaTypeOf(struct, field.def.name)));
        }
        Step[] steps = fields.stream().map(Layout::step).toArray(Step[]::new);
        boolean isNullable = schema instanceof NullableSchema;
        Step all = request -> {
            if (!isNullable || request.in.readByte() >= 0) {
                for (Step step : steps) {
                    step.skip(request);
                }
            }
        };
        return new Layout(all, fields.stream().anyMatch(Layout::hasKeys));
    }

    private static Layout layoutOfArray(Type type, java.lang.reflect.Type javaType) {
        boolean isKeyed = javaType instanceof Class<?> own && ImplicitLinkedHashCollection.class.isAssignableFrom(own);
        var collection = (ParameterizedType) (isKeyed ? ((Class<?>) javaType).getGenericSuperclass() : javaType);
        Class<?> elementClass = (Class<?>) collection.getActualTypeArguments()[0];
        Layout element = layoutOf(type.arrayElementType().orElseThrow(), elementClass);
        Constructor<?> reader = isKeyed ? readerOf(elementClass) : null;
        boolean isCompact = type instanceof CompactArrayOf;
        return new Layout(
                request -> request.skipArray(
                        isCompact ? request.in.readUnsignedVarint() - 1 : request.in.readInt(), element.step, reader),
                isKeyed || element.hasKeys);
    }

    private static Step stepOver(Type type) {
        String name = type.toString();
        if (name.startsWith("COMPACT_")) {
            return request -> request.in.skip(request.in.readUnsignedVarint() - 1);
        } else if (name.endsWith("STRING")) {
            return request -> request.in.skip(request.in.readShort());
        } else if (name.endsWith("BYTES") || name.endsWith("RECORDS")) {
            return request -> request.in.skip(request.in.readInt());
        }
        int sizeBytes = type.sizeOf(0);
        return request -> request.in.skip(sizeBytes);
    }

    private static java.lang.reflect.Type javaTypeOf(Class<?> struct, String schemaName) {
        for (var field : struct.getDeclaredFields()) {
            if (field.getName().equalsIgnoreCase(schemaName.replace("_", ""))) {
                return field.getGenericType();
            }
        }
        return Object.class; // tagged fields
    }

    private static Constructor<?> readerOf(Class<?> struct) {
        try {
            return struct.getConstructor(Readable.class, short.class);
        } catch (NoSuchMethodException e) {
            throw new IllegalStateException(struct + " cannot be read", e);
        }
    }

    private void skipTaggedFields() {
        for (int count = in.readUnsignedVarint(); count > 0; count--) {
            var unused = in.readUnsignedVarint();
            in.skip(in.readUnsignedVarint());
        }
    }

    /** @param reader of the elements if they are keyed; inner arrays are checked before it meets them */
    private void skipArray(int length, Step element, @Nullable Constructor<?> reader) {
        int start = bytes.position();
        for (int i = 0; i < length; i++) {
            element.skip(this);
        }
        if (reader != null && length >= HashCrowding.MIN_CHECKED) {
            HashCrowding.ofRequest(hashCodes(bytes.duplicate().position(start), length, reader), in);
        }
    }

    private int[] hashCodes(ByteBuffer elements, int length, Constructor<?> reader) {
        Readable again = new BoundedReadable(elements, room);
        int[] hashCodes = new int[length];
        try {
            for (int i = 0; i < length; i++) {
                hashCodes[i] = reader.newInstance(again, version).hashCode();
            }
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : new IllegalStateException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return hashCodes;
    }
}
