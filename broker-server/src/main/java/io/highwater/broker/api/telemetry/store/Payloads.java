package io.highwater.broker.api.telemetry.store;

import io.highwater.storage.codec.Codecs;
import io.highwater.storage.codec.SnappyFraming;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.utils.internals.BufferSupplier;
import org.jspecify.annotations.Nullable;

/** Decompresses the payloads of pushes. Not for event loops. */
final class Payloads {
    private static final int PIECE_BYTES = 8 << 10;

    private Payloads() {}

    static boolean isKnownCodec(byte id) {
        return id >= CompressionType.NONE.id && id <= CompressionType.ZSTD.id;
    }

    /**
     * Returns null if that gives more than {@code maxBytes}.
     *
     * @throws IOException or a runtime exception of the codec, if the payload is invalid
     */
    static @Nullable ByteBuffer inflate(ByteBuffer sent, byte codecId, int maxBytes) throws IOException {
        CompressionType codec = CompressionType.forId(codecId);
        if (codec == CompressionType.NONE) {
            return sent;
        }
        Codecs.require(codec);
        if (codec == CompressionType.SNAPPY) {
            SnappyFraming.check(sent.duplicate());
        }
        try (InputStream in = Compression.of(codec)
                .build()
                .wrapForInput(sent.duplicate(), RecordBatch.MAGIC_VALUE_V2, BufferSupplier.NO_CACHING)) {
            // Not readNBytes: it takes a new buffer for each read of no bytes, which an empty block of LZ4 gives.
            ByteArrayOutputStream inflated = new ByteArrayOutputStream();
            byte[] piece = new byte[PIECE_BYTES];
            for (int count = in.read(piece); count >= 0; count = in.read(piece)) {
                if (count > maxBytes - inflated.size()) {
                    return null;
                }
                inflated.write(piece, 0, count);
            }
            return ByteBuffer.wrap(inflated.toByteArray());
        }
    }
}
