package io.highwater.storage.codec;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.xerial.snappy.Snappy;

/** One raw snappy block, as librdkafka writes it, or one stream of snappy-java, which has a length before each. Hot. */
@SuppressWarnings("ByteBufferBackingArray") // the source begins where its array does
final class SnappyDecoder implements WholeDecoder {
    /** Version 1, which version 1 can read. */
    private static final long VERSIONS = Long.reverseBytes(0x1_0000_0001L);

    @Override
    public int decode(ByteBuffer source, byte[] target) {
        try {
            return SnappyFraming.startsWithMagic(source) ? decodeStream(source, target) : decodeRaw(source, target);
        } catch (IOException e) {
            return DECLINED;
        }
    }

    private static int decodeRaw(ByteBuffer source, byte[] target) throws IOException {
        return sizeIfItFits(source, 0, source.limit(), target.length) == DECLINED
                ? DECLINED
                : Snappy.uncompress(source.array(), 0, source.limit(), target, 0);
    }

    private static int decodeStream(ByteBuffer source, byte[] target) throws IOException {
        if (source.limit() < SnappyFraming.STREAM_HEADER_BYTES || source.getLong(Long.BYTES) != VERSIONS) {
            return DECLINED;
        }
        // The library does not look at the size of the target. It only keeps within the size that a block declares.
        int room = target.length;
        for (int at = SnappyFraming.STREAM_HEADER_BYTES; at < source.limit(); ) {
            if (source.limit() - at < Integer.BYTES) {
                return DECLINED;
            }
            int length = blockLength(source, at);
            int declared = sizeIfItFits(source, at + Integer.BYTES, length, room);
            if (declared == DECLINED) {
                return DECLINED;
            }
            room -= declared;
            at += Integer.BYTES + length;
        }
        int size = 0;
        for (int at = SnappyFraming.STREAM_HEADER_BYTES; at < source.limit(); ) {
            int length = blockLength(source, at);
            size += Snappy.uncompress(source.array(), at + Integer.BYTES, length, target, size);
            at += Integer.BYTES + length;
        }
        return size;
    }

    private static int blockLength(ByteBuffer source, int at) {
        return Integer.reverseBytes(source.getInt(at));
    }

    /** The size that the block declares, if the block lies within the source, is not empty, and has room. */
    private static int sizeIfItFits(ByteBuffer source, int at, int length, int room) throws IOException {
        if (length <= 0 || length > source.limit() - at) {
            return DECLINED;
        }
        long declared = SnappyFraming.declaredSize(source, at, length);
        return declared == 0 || declared > room ? DECLINED : (int) declared;
    }
}
