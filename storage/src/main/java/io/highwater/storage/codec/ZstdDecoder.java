package io.highwater.storage.codec;

import com.github.luben.zstd.ZstdDecompressCtx;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;

/**
 * One zstd frame with one block that is not empty, no dictionary, and nothing behind it (RFC 8878). Hot.
 *
 * <p>In a single call, the library accepts more than its stream does: any window, blocks above the maximum, and matches
 * beyond the window. Consumers use the stream. So this limits the window itself, and gives room for one block only.
 *
 * <p>Calls only what zstd-jni 1.4.5 has, because the test kit uses the version of the application.
 */
@SuppressWarnings("ByteBufferBackingArray") // the source begins where its array does
final class ZstdDecoder implements WholeDecoder {
    private static final int MAGIC = 0xfd2fb528;
    private static final int DESCRIPTOR_AT = 4;
    private static final int SINGLE_SEGMENT = 0x20;
    private static final int HAS_CHECKSUM = 0x04;

    /** The unused bit, the reserved bit, and the size of a dictionary's id. */
    private static final int UNUSUAL = 0x1b;

    private static final int MIN_WINDOW_LOG = 10;

    /** The stream's limit. */
    private static final long MAX_WINDOW_BYTES = 1 << 27;

    private static final int MAX_BLOCK_BYTES = 128 << 10;
    private static final int BLOCK_HEADER_BYTES = 3;
    private static final int RAW_BLOCK = 0;
    private static final int RLE_BLOCK = 1;

    /** Of a frame with one byte for window or size, and one empty block. */
    private static final int MIN_FRAME_BYTES = DESCRIPTOR_AT + 2 + BLOCK_HEADER_BYTES;

    /** About 100 KiB outside of the heap. It does not grow, because it never streams. */
    private final ZstdDecompressCtx context = new ZstdDecompressCtx();

    @Override
    public int decode(ByteBuffer source, byte[] target) {
        if (source.limit() < MIN_FRAME_BYTES || source.getInt(0) != MAGIC) {
            return DECLINED;
        }
        int descriptor = source.get(DESCRIPTOR_AT) & 0xff;
        boolean isSingleSegment = (descriptor & SINGLE_SEGMENT) != 0;
        int sizeAt = DESCRIPTOR_AT + (isSingleSegment ? 1 : 2);
        int sizeBytes = (descriptor >> 6) == 0 && !isSingleSegment ? 0 : 1 << (descriptor >> 6);
        int end = source.limit() - ((descriptor & HAS_CHECKSUM) == 0 ? 0 : Integer.BYTES);
        if ((descriptor & UNUSUAL) != 0 || sizeAt + sizeBytes > end) {
            return DECLINED;
        }
        long window = isSingleSegment ? contentSize(source, sizeAt, sizeBytes) : window(source.get(DESCRIPTOR_AT + 1));
        if (window <= 0 || window > MAX_WINDOW_BYTES) {
            return DECLINED;
        }
        int blockBytes = (int) Math.min(window, Math.min(MAX_BLOCK_BYTES, target.length));
        if (!hasOneBlock(source, sizeAt + sizeBytes, end, blockBytes)) {
            return DECLINED;
        }
        try {
            return context.decompressByteArray(target, 0, blockBytes, source.array(), 0, source.limit());
        } catch (ZstdException e) {
            return DECLINED;
        }
    }

    private static long window(byte descriptor) {
        long base = 1L << (MIN_WINDOW_LOG + ((descriptor & 0xff) >> 3));
        return base + base / 8 * (descriptor & 7);
    }

    private static long contentSize(ByteBuffer source, int at, int bytes) {
        long size = unsigned(source, at, bytes);
        return bytes == Short.BYTES ? size + 256 : size;
    }

    /** Whether one block fills exactly this range. A writer that has flushed adds an empty one to end the frame. */
    private static boolean hasOneBlock(ByteBuffer source, int at, int end, int maxBytes) {
        if (end - at < BLOCK_HEADER_BYTES) {
            return false;
        }
        int header = (int) unsigned(source, at, BLOCK_HEADER_BYTES);
        int size = header >> 3;
        int left = end - at - BLOCK_HEADER_BYTES - ((header >> 1 & 3) == RLE_BLOCK ? 1 : size);
        if (size == 0 || size > maxBytes) {
            return false;
        }
        return (header & 1) == 1
                ? left == 0
                : left == BLOCK_HEADER_BYTES && unsigned(source, end - left, left) == (RAW_BLOCK << 1 | 1);
    }

    private static long unsigned(ByteBuffer source, int at, int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (source.get(at + i) & 0xffL) << (Byte.SIZE * i);
        }
        return value;
    }
}
