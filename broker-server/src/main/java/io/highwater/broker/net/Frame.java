package io.highwater.broker.net;

import io.highwater.broker.limits.memory.MemoryPool.Holding;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one request.
 *
 * @param memory null if they do not count, see {@link FrameMemory}
 */
record Frame(ByteBuf bytes, @Nullable Holding memory) {
    private static final int MAX_READ_BYTES = 64 << 10;

    short apiKey() {
        return bytes.getShort(bytes.readerIndex());
    }

    /** A frame that has arrived whole keeps the buffer of that read. */
    int uncountedBytes() {
        return memory == null ? MAX_READ_BYTES : 0;
    }

    /** Once. Any thread. */
    void release() {
        bytes.release();
        if (memory != null) {
            memory.releaseAll();
        }
    }
}
