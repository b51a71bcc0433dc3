package io.highwater.storage.codec;

import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import net.jpountz.lz4.LZ4SafeDecompressor;
import net.jpountz.xxhash.XXHash32;
import net.jpountz.xxhash.XXHashFactory;

/**
 * One LZ4 frame of independent blocks of up to 64 KiB without checksums, and nothing behind it. Like Kafka's stream,
 * this does not compare the content with its optional size or checksum. Hot.
 */
@SuppressWarnings("ByteBufferBackingArray") // the source begins where its array does
final class Lz4Decoder implements WholeDecoder {
    private static final int MAGIC = 0x184d2204;
    private static final int FLAGS_AT = 4;
    private static final int BLOCK_SIZE_AT = 5;

    /** Version 1, independent blocks. */
    private static final int FLAGS = 0x60;

    private static final int HAS_CONTENT_SIZE = 0x08;
    private static final int HAS_CONTENT_CHECKSUM = 0x04;
    private static final int BLOCKS_OF_64_KIB = 0x40;
    private static final int BLOCK_BYTES = 64 << 10;

    /** The highest bit of a block's length says that it is not compressed. */
    private static final int LENGTH_MASK = Integer.MAX_VALUE;

    private final LZ4SafeDecompressor decompressor =
            LZ4Factory.fastestInstance().safeDecompressor();

    /** For at most ten bytes, a native call would cost more than the work. */
    private final XXHash32 headerHash = XXHashFactory.safeInstance().hash32();

    @Override
    public int decode(ByteBuffer source, byte[] target) {
        if (source.limit() <= BLOCK_SIZE_AT || source.getInt(0) != MAGIC) {
            return DECLINED;
        }
        int flags = source.get(FLAGS_AT);
        if ((flags & ~(HAS_CONTENT_SIZE | HAS_CONTENT_CHECKSUM)) != FLAGS
                || source.get(BLOCK_SIZE_AT) != BLOCKS_OF_64_KIB) {
            return DECLINED;
        }
        int hashAt = BLOCK_SIZE_AT + 1 + ((flags & HAS_CONTENT_SIZE) == 0 ? 0 : Long.BYTES);
        int endMarkAt = source.limit() - Integer.BYTES - ((flags & HAS_CONTENT_CHECKSUM) == 0 ? 0 : Integer.BYTES);
        if (endMarkAt <= hashAt
                || source.getInt(endMarkAt) != 0
                || source.get(hashAt) != (byte) (headerHash.hash(source.array(), FLAGS_AT, hashAt - FLAGS_AT, 0) >> 8)
                || !hasBlocks(source, hashAt + 1, endMarkAt, target.length / BLOCK_BYTES)) {
            return DECLINED;
        }
        try {
            return decodeBlocks(source, hashAt + 1, endMarkAt, target);
        } catch (LZ4Exception e) {
            return DECLINED;
        }
    }

    /** Whether at most {@code maxBlocks} fill exactly this range. */
    private static boolean hasBlocks(ByteBuffer source, int from, int end, int maxBlocks) {
        int at = from;
        for (int blocks = 0; blocks < maxBlocks && at < end; blocks++) {
            int length = source.getInt(at) & LENGTH_MASK;
            if (length == 0 || length > BLOCK_BYTES) {
                return false;
            }
            at += Integer.BYTES + length;
        }
        return at == end;
    }

    private int decodeBlocks(ByteBuffer source, int from, int end, byte[] target) {
        int size = 0;
        for (int at = from; at < end; ) {
            int header = source.getInt(at);
            int length = header & LENGTH_MASK;
            at += Integer.BYTES;
            int decoded = length;
            if (header == length) {
                // The same room as Kafka gives it: what is legal at the end of a block depends on that.
                decoded = decompressor.decompress(source.array(), at, length, target, size, BLOCK_BYTES);
            } else {
                source.get(at, target, size, length);
            }
            if (decoded == 0) {
                return DECLINED;
            }
            size += decoded;
            at += length;
        }
        return size;
    }
}
