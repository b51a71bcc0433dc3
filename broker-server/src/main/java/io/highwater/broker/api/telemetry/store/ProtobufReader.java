package io.highwater.broker.api.telemetry.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Walks over the fields of one Protocol Buffers message without keeping them. Generated classes would build the whole
 * tree first, which for a payload of empty messages takes many times its size. One thread.
 */
final class ProtobufReader {
    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int BYTES = 2;
    private static final int FIXED32 = 5;
    private static final int TYPE_BITS = 3;

    private final ByteBuffer rest;
    private long tag;

    /** Of the current field; of {@link #BYTES}, their length. They end at the position of {@link #rest}. */
    private long number;

    ProtobufReader(ByteBuffer message) {
        rest = message.slice().order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Moves to the next field; false at the end of the message. */
    boolean next() throws IOException {
        if (!rest.hasRemaining()) {
            return false;
        }
        tag = varint();
        if ((tag >> TYPE_BITS) <= 0) {
            throw new IOException("a field has no number");
        }
        int type = (int) tag & ((1 << TYPE_BITS) - 1);
        number = switch (type) {
            case VARINT, BYTES -> varint();
            case FIXED64 -> rest.getLong(skip(Long.BYTES));
            case FIXED32 -> rest.getInt(skip(Integer.BYTES));
            default -> throw new IOException("a field has the wire type " + type);
        };
        if (type == BYTES) {
            var unused = skip(number);
        }
        return true;
    }

    /** Moves to the next field with this number that has bytes; false if there is none. */
    boolean next(int field) throws IOException {
        while (next()) {
            if (is(field, BYTES)) {
                return true;
            }
        }
        return false;
    }

    boolean is(int field, int type) {
        return tag == ((field << TYPE_BITS) | type);
    }

    long number() {
        return number;
    }

    ProtobufReader message() {
        return new ProtobufReader(rest.slice(rest.position() - (int) number, (int) number));
    }

    String text() {
        byte[] bytes = new byte[(int) number];
        rest.get(rest.position() - bytes.length, bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }

    /** Goes back to before the first field: fields may come in any order. */
    void rewind() {
        rest.rewind();
    }

    /** Returns the position before. */
    private int skip(long bytes) throws IOException {
        if (bytes < 0 || bytes > rest.remaining()) {
            throw new IOException("a field is longer than its message");
        }
        int start = rest.position();
        rest.position(start + (int) bytes);
        return start;
    }

    private long varint() throws IOException {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE && rest.hasRemaining(); shift += 7) {
            byte part = rest.get();
            value |= (long) (part & 0x7f) << shift;
            if (part >= 0) {
                return value;
            }
        }
        throw new IOException("a number has no end");
    }
}
