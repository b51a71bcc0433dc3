package io.highwater.storage.codec;

import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/** One gzip member without optional fields, and nothing behind it (RFC 1952). Hot. */
@SuppressWarnings("ByteBufferBackingArray") // the source begins where its array does
final class GzipDecoder implements WholeDecoder {
    /** The magic number, the method "deflate", and no flags. */
    private static final int START = 0x00088b1f;

    private static final int HEADER_BYTES = 10;

    /** The checksum and the size of the content. */
    private static final int TRAILER_BYTES = 8;

    private final Inflater inflater = new Inflater(true);
    private final CRC32 checksum = new CRC32();

    @Override
    public int decode(ByteBuffer source, byte[] target) {
        int trailerAt = source.limit() - TRAILER_BYTES;
        if (trailerAt < HEADER_BYTES || source.getInt(0) != START) {
            return DECLINED;
        }
        int size = source.getInt(trailerAt + Integer.BYTES);
        if (size < 0 || size > target.length) {
            return DECLINED;
        }
        inflater.reset();
        // With the trailer, and all of the target: zlib is slower near the end of either.
        inflater.setInput(source.array(), HEADER_BYTES, source.limit() - HEADER_BYTES);
        try {
            if (inflater.inflate(target) != size || !inflater.finished() || inflater.getRemaining() != TRAILER_BYTES) {
                return DECLINED;
            }
        } catch (DataFormatException e) {
            return DECLINED;
        }
        checksum.reset();
        checksum.update(target, 0, size);
        return (int) checksum.getValue() == source.getInt(trailerAt) ? size : DECLINED;
    }
}
