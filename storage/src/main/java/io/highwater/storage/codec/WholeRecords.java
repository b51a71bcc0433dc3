package io.highwater.storage.codec;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.apache.kafka.common.record.internal.CompressionType;
import org.jspecify.annotations.Nullable;

/**
 * The records of an ordinary batch, decompressed at once with arrays and codec contexts that are used again. For a small
 * batch, opening a stream costs more than decompressing. Any thread, one at a time. Hot.
 *
 * <p>The JVM has {@value #MAX_IN_USE} of these. Each gets its memory at its first use, so only as many have any as were
 * ever needed at the same time: 192 KiB of heap, and about 150 KiB for zstd and gzip outside of it.
 */
public final class WholeRecords implements AutoCloseable {
    static final int MAX_IN_USE = 16;
    static final int MAX_COMPRESSED_BYTES = 64 << 10;
    static final int MAX_BYTES = 128 << 10;

    private static final WholeRecords[] ALL =
            Stream.generate(WholeRecords::new).limit(MAX_IN_USE).toArray(WholeRecords[]::new);

    /** Guards all other fields. */
    private final AtomicBoolean inUse = new AtomicBoolean();

    private final Map<CompressionType, WholeDecoder> decoders = new EnumMap<>(CompressionType.class);
    private ByteBuffer source = ByteBuffer.allocate(0);
    private byte[] bytes = new byte[0];
    private int size;

    private WholeRecords() {}

    /**
     * Decompresses the remaining bytes of a buffer, and leaves the buffer as it is. The result must be closed exactly
     * once.
     *
     * @return exactly what Kafka's stream would give. Null if that has to be used: the records are large, unusual or
     *     damaged, their codec does not work, or all memory is in use
     */
    public static @Nullable WholeRecords decompress(ByteBuffer compressed, CompressionType codec) {
        if (compressed.remaining() > MAX_COMPRESSED_BYTES || !Codecs.works(codec)) {
            return null;
        }
        for (WholeRecords records : ALL) {
            if (!records.inUse.get() && records.inUse.compareAndSet(false, true)) {
                boolean isFilled = false;
                try {
                    isFilled = records.fill(compressed, codec);
                    return isFilled ? records : null;
                } finally {
                    if (!isFilled) {
                        records.close();
                    }
                }
            }
        }
        return null;
    }

    /** Valid until this is closed. Behind {@link #size} are the bytes of earlier batches. */
    public byte[] bytes() {
        return bytes;
    }

    /** The size of the records. */
    public int size() {
        return size;
    }

    @Override
    public void close() {
        inUse.setRelease(false);
    }

    @SuppressWarnings("ByteBufferBackingArray") // allocated here
    private boolean fill(ByteBuffer compressed, CompressionType codec) {
        if (bytes.length == 0) {
            source = ByteBuffer.allocate(MAX_COMPRESSED_BYTES).order(ByteOrder.LITTLE_ENDIAN);
            bytes = new byte[MAX_BYTES];
        }
        // One copy costs little, and all libraries in all their versions read arrays.
        compressed.get(compressed.position(), source.array(), 0, compressed.remaining());
        source.limit(compressed.remaining());
        size = decoders.computeIfAbsent(codec, WholeRecords::decoder).decode(source, bytes);
        return size != WholeDecoder.DECLINED;
    }

    /** The test kit uses the application's zstd-jni, which has only streams before 1.4.5. */
    private static WholeDecoder zstdDecoder() {
        try {
            return new ZstdDecoder();
        } catch (NoClassDefFoundError tooOld) {
            return (source, target) -> WholeDecoder.DECLINED;
        }
    }

    private static WholeDecoder decoder(CompressionType codec) {
        return switch (codec) {
            case GZIP -> new GzipDecoder();
            case SNAPPY -> new SnappyDecoder();
            case LZ4 -> new Lz4Decoder();
            case ZSTD -> zstdDecoder();
            case NONE -> throw new IllegalArgumentException("the records are not compressed");
        };
    }
}
