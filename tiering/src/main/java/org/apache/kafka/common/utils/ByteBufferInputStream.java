package org.apache.kafka.common.utils;

import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * A stream of a buffer's remaining bytes. Kafka had a class of this name before 4.4, and Aiven's plug-in for tiered storage
 * does not load without it.
 */
public final class ByteBufferInputStream extends InputStream {
    private final ByteBuffer source;

    /** Reading moves the buffer's position. */
    public ByteBufferInputStream(ByteBuffer source) {
        this.source = source;
    }

    @Override
    public int available() {
        return source.remaining();
    }

    @Override
    public int read() {
        return source.hasRemaining() ? Byte.toUnsignedInt(source.get()) : -1;
    }

    @Override
    public int read(byte[] into, int offset, int length) {
        int count = Math.min(length, available());
        source.get(into, offset, count);
        return count == 0 && length > 0 ? -1 : count;
    }
}
