package io.highwater.storage.codec;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Checks the lengths in a snappy stream before it is decompressed. The decompressor allocates memory for every length
 * that it reads. Snappy cannot compress data to less than 1/{@value #INFLATION_MAX} of its size, so a frame that claims
 * more is corrupt.
 */
public final class SnappyFraming {
    static final int INFLATION_MAX = 32;
    static final int STREAM_HEADER_BYTES = 16;

    private static final int MAX_SIZE_BYTES = 5;
    private static final byte[] MAGIC = {(byte) 0x82, 'S', 'N', 'A', 'P', 'P', 'Y', 0};

    private SnappyFraming() {}

    /**
     * Reads all frame lengths.
     *
     * @throws IOException if one is longer than the stream, or claims an impossible size after decompression
     */
    public static void check(ByteBuffer stream) throws IOException {
        if (!startsWithMagic(stream)) {
            checkBlock(stream, stream.remaining());
            return;
        }
        while (stream.hasRemaining()) {
            if (startsWithMagic(stream)) {
                // Streams may be concatenated: a header can follow any frame.
                if (stream.remaining() < STREAM_HEADER_BYTES) {
                    throw new IOException("a snappy stream header is incomplete");
                }
                stream.position(stream.position() + STREAM_HEADER_BYTES);
                continue;
            }
            if (stream.remaining() < Integer.BYTES) {
                throw new IOException("a snappy frame length is incomplete");
            }
            int frameBytes = stream.getInt();
            if (frameBytes < 0 || frameBytes > stream.remaining()) {
                throw new IOException("a snappy frame of " + frameBytes + " bytes exceeds the " + stream.remaining()
                        + " that are there");
            }
            checkBlock(stream, frameBytes);
            stream.position(stream.position() + frameBytes);
        }
    }

    static boolean startsWithMagic(ByteBuffer stream) {
        if (stream.remaining() < MAGIC.length) {
            return false;
        }
        for (int i = 0; i < MAGIC.length; i++) {
            if (stream.get(stream.position() + i) != MAGIC[i]) {
                return false;
            }
        }
        return true;
    }

    private static void checkBlock(ByteBuffer stream, int blockBytes) throws IOException {
        long inflated = declaredSize(stream, stream.position(), blockBytes);
        if (inflated > (long) blockBytes * INFLATION_MAX) {
            throw new IOException("a snappy block of " + blockBytes + " bytes claims to inflate to " + inflated);
        }
    }

    /** The size after decompression, with which a block begins. */
    static long declaredSize(ByteBuffer stream, int blockAt, int blockBytes) throws IOException {
        long inflated = 0;
        for (int i = 0; i < Math.min(blockBytes, MAX_SIZE_BYTES); i++) {
            int part = stream.get(blockAt + i) & 0xff;
            inflated |= (long) (part & 0x7f) << (7 * i);
            if (part < 0x80) {
                return inflated;
            }
        }
        throw new IOException("a snappy block has no length");
    }
}
