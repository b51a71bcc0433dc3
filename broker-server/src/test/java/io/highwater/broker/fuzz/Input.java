package io.highwater.broker.fuzz;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/** What a parser gets: bytes, and a number from 0 to 255 that chooses among the ways to call it. */
public final class Input {
    /** The number of the parser, the variant, and length and position of a piece to repeat. */
    static final int HEADER_BYTES = 5;

    /** The most that a fuzzer makes. */
    static final int MAX_BYTES = 16 << 10;

    /** Shows costs that grow faster than the input, which a fuzzer's short inputs would hide. */
    private static final int REPEATED_BYTES = 128 << 10;

    /** A length above this means a piece of the difference. Most values mean none, because long inputs are slow. */
    private static final int NO_PIECE = 0xf0;

    private final int variant;
    private final byte[] bytes;

    public Input(int variant, byte[] bytes) {
        this.variant = variant;
        this.bytes = bytes.clone();
    }

    public Input(int variant, String text) {
        this(variant, text.getBytes(StandardCharsets.UTF_8));
    }

    static Input decode(byte[] encoded) {
        ByteBuffer header = ByteBuffer.wrap(encoded);
        byte[] bytes = Arrays.copyOfRange(encoded, HEADER_BYTES, encoded.length);
        int position = Short.toUnsignedInt(header.getShort(3)) % (bytes.length + 1);
        int length = Math.min(Byte.toUnsignedInt(header.get(2)) - NO_PIECE, bytes.length - position);
        return new Input(Byte.toUnsignedInt(header.get(1)), length > 0 ? repeated(bytes, position, length) : bytes);
    }

    byte[] encode(int parser) {
        return ByteBuffer.allocate(HEADER_BYTES + bytes.length)
                .put(0, (byte) parser)
                .put(1, (byte) variant)
                .put(HEADER_BYTES, bytes)
                .array();
    }

    public int variant() {
        return variant;
    }

    /** The one that the variant names. */
    public <T> T among(List<T> choices) {
        return choices.get(variant % choices.size());
    }

    /** A copy, which the parser may change. */
    public byte[] bytes() {
        return bytes.clone();
    }

    /** The bytes as UTF-8. */
    public String text() {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    int sizeBytes() {
        return bytes.length;
    }

    private static byte[] repeated(byte[] bytes, int position, int length) {
        ByteBuffer longer = ByteBuffer.allocate(bytes.length + REPEATED_BYTES / length * length);
        longer.put(bytes, 0, position);
        for (int i = 0; i < REPEATED_BYTES / length; i++) {
            longer.put(bytes, position, length);
        }
        return longer.put(bytes, position, bytes.length - position).array();
    }
}
