package io.highwater.broker.observe.telemetry;

import io.highwater.storage.codec.Codecs;
import io.highwater.storage.codec.SnappyFraming;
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
            byte[] bytes = in.readNBytes(maxBytes);
            return in.read() < 0 ? ByteBuffer.wrap(bytes) : null;
        }
    }
}
