package io.highwater.broker.fuzz;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** Changes encoded inputs at random, without looking at coverage. The same seed gives the same changes. */
final class Mutator {
    /** For text: near the limits of int and long, also behind another digit. */
    static final List<String> NUMBERS =
            List.of("-1", "0000000", "2147483647", "00000000000000000", "9223372036854775807");

    private static final int MAX_CHANGES = 3;
    private static final int MAX_PIECE_BYTES = 32;
    private static final int[] EDGES = {0, 1, -1, 0x7f, 0x80, 0xffff, Integer.MAX_VALUE, Integer.MIN_VALUE};

    private final Random random;

    Mutator(long seed) {
        random = new Random(seed);
    }

    byte[] mutated(byte[] encoded) {
        byte[] bytes = encoded.clone();
        for (int left = 1 + random.nextInt(MAX_CHANGES); left > 0; left--) {
            bytes = changed(bytes);
        }
        return bytes;
    }

    private byte[] changed(byte[] bytes) {
        if (bytes.length == Input.HEADER_BYTES) {
            return bytes;
        }
        int at = random.nextInt(Input.HEADER_BYTES, bytes.length);
        int piece = 1 + random.nextInt(Math.min(MAX_PIECE_BYTES, bytes.length - at));
        return switch (random.nextInt(8)) {
            case 0 -> with(bytes, random.nextInt(1, Input.HEADER_BYTES), random.nextInt());
            case 1 -> with(bytes, at, random.nextInt());
            case 2 -> with(bytes, at, bytes[at] ^ (1 << random.nextInt(Byte.SIZE)));
            case 3 ->
                bytes.length - at < Integer.BYTES
                        ? bytes
                        : ByteBuffer.wrap(bytes)
                                .putInt(at, EDGES[random.nextInt(EDGES.length)])
                                .array();
            case 4 -> Arrays.copyOf(bytes, at);
            case 5 -> joined(bytes, at, at + piece);
            case 6 -> inserted(bytes, at, NUMBERS.get(random.nextInt(NUMBERS.size())));
            default -> joined(bytes, at + piece, at);
        };
    }

    private static byte[] with(byte[] bytes, int at, int value) {
        bytes[at] = (byte) value;
        return bytes;
    }

    private static byte[] inserted(byte[] bytes, int at, String text) {
        return ByteBuffer.allocate(bytes.length + text.length())
                .put(bytes, 0, at)
                .put(text.getBytes(StandardCharsets.US_ASCII))
                .put(bytes, at, bytes.length - at)
                .array();
    }

    /** The bytes before {@code end}, and then those from {@code start} on: a piece is left out or doubled. */
    private static byte[] joined(byte[] bytes, int end, int start) {
        return ByteBuffer.allocate(end + bytes.length - start)
                .put(bytes, 0, end)
                .put(bytes, start, bytes.length - start)
                .array();
    }
}
